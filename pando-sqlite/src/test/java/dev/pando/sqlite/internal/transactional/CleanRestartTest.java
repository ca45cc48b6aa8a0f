package dev.pando.sqlite.internal.transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.MachineHaltedException;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.service.Command;
import dev.pando.service.Query;
import dev.pando.service.Service;
import dev.pando.sqlite.Sqlite;
import dev.pando.sqlite.TestStore;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restarts a member on real files, and counts how many writes it repeats. */
@Tag("extended")
@Tag("real-clock")
final class CleanRestartTest {
    record Add(String value) implements Command<Long> {}

    record Values() implements Query<String> {}

    private static final Service SERVICE =
            Service.named("app").command("add", Add.class).query("values", Values.class);

    private final AtomicInteger calls = new AtomicInteger();
    private final Sqlite database = Sqlite.schema("CREATE TABLE t (v)")
            .deterministicFunction("counted", SqlFunctions.ofText(value -> {
                calls.incrementAndGet();
                return value;
            }));

    @TempDir
    Path dir;

    private Member member;

    private RaftOptions options(Sqlite release, Path data) {
        return SERVICE.transactional(release)
                .onCommand(
                        Add.class,
                        (db, add) -> Long.valueOf(TestStore.rows(
                                db, "INSERT INTO t VALUES (counted('" + add.value() + "')) RETURNING rowid")))
                .onQuery(Values.class, (db, values) -> TestStore.rows(db, "SELECT v FROM t"))
                .register(Raft.options().segmentBytes(256 << 10).appendTimeout(RealClock.TIMEOUT))
                .dataDir(data);
    }

    @BeforeEach
    void start() {
        member = options(database, dir.resolve("data")).start("127.0.0.1:0");
        SERVICE.of(member).submit(new Add("a"));
        SERVICE.of(member).submit(new Add("b"));
    }

    @AfterEach
    void close() {
        member.close();
    }

    /** Returns the number of writes that the restart has repeated. */
    private int resume(String folder, String expectedValues) {
        calls.set(0);
        member = options(database, dir.resolve(folder)).resume("127.0.0.1:0");
        assertThat(SERVICE.of(member).read(new Values())).isEqualTo(expectedValues);
        return calls.get();
    }

    private Path find(String name) throws IOException {
        try (Stream<Path> files = Files.walk(dir.resolve("data"))) {
            return files.filter(file -> file.endsWith(name)).findAny().orElseThrow();
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        }
    }

    @Test
    void cleanRestartRepeatsNoWrite() {
        member.close();
        assertThat(resume("data", "a b")).isZero();
        assertThat(SERVICE.of(member).submit(new Add("c"))).isEqualTo(3);
        member.close();
        assertThat(resume("data", "a b c")).isZero();
    }

    @Test
    void checkpointDirectlyAfterACleanRestartIsExact() throws IOException {
        member.close();
        member = options(database, dir.resolve("data")).resume("127.0.0.1:0");
        member.compactAsync().join();
        SERVICE.of(member).submit(new Add("c"));
        member.close();
        Files.delete(find("pando-clean-stop"));

        assertThat(resume("data", "a b c")).isEqualTo(1);
    }

    @Test
    void logThatNeedsTwoReleasesIsReplayedWithAGracefulStopInBetween() throws IOException {
        Sqlite second = Sqlite.schema("CREATE TABLE t (v)")
                .deterministicFunction("counted", SqlFunctions.ofText(value -> value + "!"));
        member.close();
        member = options(second, dir.resolve("data")).resume("127.0.0.1:0");
        SERVICE.of(member).submit(new Add("c"));
        member.close();
        Files.delete(find("pando-clean-stop"));

        for (Sqlite release : List.of(second, database)) {
            member = options(release, dir.resolve("data")).resume("127.0.0.1:0");
            assertThatThrownBy(() -> SERVICE.of(member).read(new Values())).isInstanceOf(MachineHaltedException.class);
            member.close();
        }
        member = options(second, dir.resolve("data")).resume("127.0.0.1:0");

        assertThat(SERVICE.of(member).read(new Values())).isEqualTo("a b c!");
    }

    @Test
    void crashAfterACleanRestartStartsFromTheCheckpoint() throws IOException {
        member.close();
        resume("data", "a b");
        assertThat(find("data.db").resolveSibling("pando-clean-stop")).doesNotExist();
        SERVICE.of(member).submit(new Add("c"));
        copy(dir.resolve("data"), dir.resolve("crashed"));
        member.close();

        assertThat(resume("crashed", "a b c")).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"data.db", "pando-clean-stop"})
    void flippedBitMakesTheStartUseTheCheckpoint(String name) throws IOException {
        member.close();
        Path file = find(name);
        FileTime modified = Files.getLastModifiedTime(file);
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length - 2] ^= 1;
        Files.write(file, bytes);
        Files.setLastModifiedTime(file, modified);

        assertThat(resume("data", "a b")).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 9})
    void filesOfAnotherHistoryAreIgnored(int ownWrites) throws IOException {
        member.close();
        copy(dir.resolve("data"), dir.resolve("fork"));
        resume("data", "a b");
        member.close();
        resume("data", "a b"); // the two histories now have different terms
        SERVICE.of(member).submit(new Add("other"));
        member.close();
        resume("fork", "a b");
        for (int i = 0; i < ownWrites; i++) {
            SERVICE.of(member).submit(new Add("c"));
        }
        member.close();
        Files.move(dir.resolve("fork/state-machines"), dir.resolve("unused"));
        Files.move(dir.resolve("data/state-machines"), dir.resolve("fork/state-machines"));

        assertThat(resume("fork", "a b" + " c".repeat(ownWrites))).isEqualTo(2 + ownWrites);
    }
}
