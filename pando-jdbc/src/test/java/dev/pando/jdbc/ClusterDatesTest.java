package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.testsupport.RealClock;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a cluster keeps one format for dates, although its members' URLs may ask for different ones. */
@Tag("real-clock")
@Tag("extended")
final class ClusterDatesTest {
    private static final String ELECTION_TIMEOUT = "&election-timeout=" + RealClock.ELECTION_TIMEOUT.toMillis() + "ms";

    @TempDir
    Path dir;

    private final List<String> urls = new ArrayList<>();

    @AfterEach
    void stop() {
        urls.forEach(PandoDriver::stop);
    }

    private String url(String name, String parameters) {
        String url = "jdbc:pando:" + dir.resolve(name) + "?" + parameters;
        urls.add(url);
        return url;
    }

    /** Starts a cluster, and returns the options with which another member joins it. */
    private String bootstrap(String parameters) {
        String url = url("first", "listen=127.0.0.1:0&found=true&" + parameters + ELECTION_TIMEOUT);
        Member first = PandoDriver.start(url, Raft.options());
        return "listen=127.0.0.1:0&join=" + first.self().address() + ELECTION_TIMEOUT;
    }

    /** Stores a date, and returns the types of all stored ones. */
    private static String store(Connection db) throws SQLException {
        rows(db, "CREATE TABLE IF NOT EXISTS t (v)");
        try (PreparedStatement insert = db.prepareStatement("INSERT INTO t VALUES (?)")) {
            insert.setTimestamp(1, new Timestamp(0));
            insert.execute();
        }
        return rows(db, "SELECT typeof(v) FROM t");
    }

    private static String store(String url) throws SQLException {
        try (Connection db = DriverManager.getConnection(url)) {
            return store(db);
        }
    }

    private String storeAndStop(String parameters) throws SQLException {
        String url = url("data", parameters);
        try {
            return store(url);
        } finally {
            PandoDriver.stop(url);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "date_class=TEXT, '', 'with date_class=TEXT, but this process has date_class=INTEGER'",
        "'', date_precision=seconds, 'with date_precision=MILLISECONDS, but this process has date_precision=SECONDS'",
        "date_class=TEXT, date_class=TEXT&date_string_format=yyyy, but this process has date_string_format=yyyy"
    })
    void restartWithOtherPropertiesIsRejected(String first, String second, String message) throws SQLException {
        String type = storeAndStop(first);

        assertThatThrownBy(() -> DriverManager.getConnection(url("data", second)))
                .hasMessageContainingAll(message, "date_revision=1");

        assertThat(store(url("data", first))).isEqualTo(type + " " + type);
    }

    @Test
    void memberWithOtherPropertiesJoinsOnlyOnceTheyAreCorrected() throws SQLException {
        String join = bootstrap("date_class=TEXT") + "&join-timeout=60m";

        assertThatThrownBy(() -> DriverManager.getConnection(url("second", join)))
                .hasMessageContaining("date_class=TEXT");

        assertThat(store(url("second", join + "&date_class=TEXT"))).isEqualTo("text");
    }

    @Test
    void higherRevisionReplacesThePropertiesOnce() throws SQLException {
        storeAndStop("");

        assertThat(storeAndStop("date_class=TEXT&date_revision=1")).isEqualTo("integer text");

        assertThatThrownBy(() -> storeAndStop("")).hasMessageContaining("date_revision=2");
        assertThatThrownBy(() -> storeAndStop("date_class=REAL&date_revision=1"))
                .hasMessageContaining("date_revision=2");
        assertThat(storeAndStop("date_class=TEXT")).isEqualTo("integer text text");
    }

    @Test
    void higherRevisionOfAFollowerWaitsForTheLeader() {
        String second = url("second", bootstrap("") + "&date_class=TEXT&date_revision=1");

        assertThatThrownBy(() -> DriverManager.getConnection(second)).hasMessageContaining("once the leader has it");
    }

    @Test
    void openConnectionStoresNothingOnceANewLeaderHasRecordedOtherProperties() throws SQLException {
        String url = url("second", bootstrap(""));
        String revised = url + "&date_class=TEXT&date_revision=1";
        Member second = PandoDriver.start(url, SqlService.options(revised));
        try (Connection db = DriverManager.getConnection(urls.get(0));
                PreparedStatement create = db.prepareStatement("CREATE TABLE t AS SELECT 1")) {
            second.transferLeadership(second.self().id());

            assertThatThrownBy(create::execute).hasMessageContaining("date_class=TEXT");
        }
        assertThat(SqlService.SERVICE.of(second).read(new SqlService.Read("PRAGMA table_info(t)")))
                .isEmpty();
    }

    @Test
    void level6RecordsNothingAndLevel7AdoptsTheLeadersProperties() throws SQLException {
        storeAndStop("max-protocol-level=6");
        assertThat(storeAndStop("max-protocol-level=6&date_class=TEXT")).isEqualTo("integer text");

        assertThat(storeAndStop("date_class=TEXT")).isEqualTo("integer text text");

        assertThatThrownBy(() -> storeAndStop("")).hasMessageContaining("date_class=TEXT");
    }
}
