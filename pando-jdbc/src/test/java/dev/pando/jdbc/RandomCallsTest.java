package dev.pando.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.jdbc.internal.store.DeclaredExtensions;
import dev.pando.testsupport.Sweep;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.sqlite.Collation;
import org.sqlite.Function;

/**
 * Checks that Pando's driver behaves like plain sqlite-jdbc, by making the same {@link RandomCalls} on both. They may
 * differ only by an {@link AcceptedDifference}.
 */
@Tag("extended")
@Tag("real-clock")
final class RandomCallsTest {
    private static final int ROUNDS = 24;
    private static final int CONTEXT_CALLS = 20;

    @TempDir
    Path dir;

    /** Where a seed's database is. */
    private enum Location {
        DISK,
        /** Both connections have the same database. */
        SHARED_MEMORY,
        /** Each connection has its own database. */
        PRIVATE_MEMORY,
        /** On the disk of a member, which the connections reach as clients. */
        MEMBER;

        static Location of(int seed) {
            return switch (seed % 5) {
                case 1 -> SHARED_MEMORY;
                case 3 -> PRIVATE_MEMORY;
                default -> DISK;
            };
        }

        /** Returns what follows the driver's prefix in a URL, up to further parameters. */
        String in(Path directory, int seed) {
            return switch (this) {
                case DISK, MEMBER -> directory.resolve("data") + "?journal_mode=WAL&";
                case SHARED_MEMORY -> "file:random" + seed + "?mode=memory&cache=shared&";
                case PRIVATE_MEMORY -> ":memory:?";
            };
        }
    }

    @BeforeAll
    static void declareOwnCode() {
        DeclaredExtensions.OF_PROCESS.reset();
        OwnCode.declare();
    }

    @AfterAll
    static void forgetOwnCode() {
        DeclaredExtensions.OF_PROCESS.reset();
    }

    static int[] seeds() {
        return Sweep.seeds(Integer.getInteger("pando.seeds", 20), /* sampledCount= */ 2);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void resultsMetadataAndErrorsEqualThoseOfThePlainDriver(int seed) throws SQLException, IOException {
        Location location = Location.of(seed);

        assertEqual(outcomesOf("pando", seed, location, true), outcomesOf("sqlite", seed, location, true));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void resultsMetadataAndErrorsOfAClientEqualThoseOfThePlainDriver(int seed) throws SQLException, IOException {
        assertEqual(
                outcomesOf("pando", seed, Location.MEMBER, false), outcomesOf("sqlite", seed, Location.DISK, false));
    }

    private static void assertEqual(List<String> actual, List<String> expected) {
        for (int i = 0; i < expected.size(); i++) {
            assertThat(actual.get(i))
                    .as("after%n%s%n", String.join("\n", expected.subList(Math.max(0, i - CONTEXT_CALLS), i)))
                    .isEqualTo(expected.get(i));
        }
    }

    private List<String> outcomesOf(String driver, int seed, Location location, boolean copies)
            throws SQLException, IOException {
        Path directory = Files.createDirectory(dir.resolve(driver));
        String ownUrl = "jdbc:" + driver + ":" + location.in(directory, seed) + "busy_timeout=30000";
        ownUrl += seed % 2 == 0 ? "&foreign_keys=true&date_class=TEXT" : "&foreign_keys=false";
        String url = ownUrl;
        if (location == Location.MEMBER) {
            Member member = PandoDriver.start(ownUrl + "&listen=127.0.0.1:0&found=true", Raft.options());
            url = "jdbc:pando://" + member.self().address() + "?busy_timeout=30000"; // it inherits the other settings
        }
        url += seed % 4 < 2 ? "&transaction_mode=DEFERRED" : "";
        boolean isOnDisk = location == Location.DISK || location == Location.MEMBER;
        RandomCalls calls = new RandomCalls(seed, copies ? directory : null);
        try (Connection first = connect(url);
                Connection second = connect(url)) {
            first.createStatement().executeUpdate(RandomSql.SCHEMA);
            if (location == Location.PRIVATE_MEMORY) {
                second.createStatement().executeUpdate(RandomSql.SCHEMA);
            }
            if (isOnDisk) {
                playOnDisk(calls, first, second, url);
            } else {
                playInMemory(calls, first, second);
            }
        } finally {
            if (driver.equals("pando") && isOnDisk) {
                PandoDriver.stop(ownUrl);
            }
        }
        return calls.outcomes;
    }

    private static void playOnDisk(RandomCalls calls, Connection first, Connection second, String url)
            throws SQLException {
        try (Connection readOnly = connect(url + "&open_mode=1")) {
            for (int round = 1; round <= ROUNDS; round++) {
                calls.playRound(List.of(first, first, second, second, readOnly));
                if (round % 4 == 0) {
                    calls.readBesideWriter(first, second);
                    calls.watchDataVersion(second, first);
                }
            }
        }
    }

    /** In memory, the plain driver has no snapshots, so a writer cannot work beside a reader. */
    private static void playInMemory(RandomCalls calls, Connection first, Connection second) throws SQLException {
        for (int round = 0; round < ROUNDS; round++) {
            calls.playRound(List.of(first, second));
            AcceptedDifference.equalizeCacheSizes(first, second);
        }
        calls.watchDataVersion(second, first);
    }

    private static Connection connect(String url) throws SQLException {
        Connection db = DriverManager.getConnection(url);
        if (url.startsWith("jdbc:sqlite:")) {
            Function.create(db, "regexp", new OwnCode.Regexp(), Function.FLAG_DETERMINISTIC);
            Function.create(db, "fold", new OwnCode.Fold(), Function.FLAG_DETERMINISTIC);
            Function.create(db, "own_sum", new OwnCode.Sum());
            Collation.create(db, "reverse", new OwnCode.Reverse());
        }
        return db;
    }
}
