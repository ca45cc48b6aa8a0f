package dev.pando.runtime.session;

import static dev.pando.runtime.session.SessionTable.MAX_CLIENT_SESSIONS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A session table that comes from a snapshot evicts and expires the same sessions as one built from the log. */
final class SessionTableInstallTest {
    private static final long TTL_MS = 10_000;

    /** Opens each client session at the log index that equals its id, at time 0. */
    private static SessionTable open(SessionTable table, long firstId, long lastId) {
        for (long id = firstId; id <= lastId; id++) {
            table.open(id, SessionTable.opening(id, null, TTL_MS).payloads().get(0), id, 0);
        }
        return table;
    }

    private static List<Long> ids(long first, long last) {
        return LongStream.rangeClosed(first, last).boxed().toList();
    }

    private static void assertEvictsExactlyAtTheLimit(SessionTable table) {
        open(table, table.size() + 1L, MAX_CLIENT_SESSIONS);
        assertThat(table.sorted()).extracting(Session::id).isEqualTo(ids(1, MAX_CLIENT_SESSIONS));

        open(table, MAX_CLIENT_SESSIONS + 1L, MAX_CLIENT_SESSIONS + 1L);
        assertThat(table.sorted()).extracting(Session::id).isEqualTo(ids(2, MAX_CLIENT_SESSIONS + 1L));
    }

    /** With 0 sessions before the install, the member is one that restarts from its snapshot. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3_000})
    void theLimitCountsOnlyTheSessionsOfTheSnapshot(int sessionsBefore) {
        SessionTable table = open(new SessionTable(), 1, sessionsBefore);

        table.replaceWith(SessionTable.of(open(new SessionTable(), 1, 3_000).sorted()));

        assertEvictsExactlyAtTheLimit(table);
    }

    @Test
    void theLimitAppliesToTheCopyThatANewLeaderMakes() {
        assertEvictsExactlyAtTheLimit(open(new SessionTable(), 1, 3_000).copy());
    }

    @Test
    void installedSessionsExpire() {
        SessionTable table = new SessionTable();
        table.replaceWith(open(new SessionTable(), 1, 2));

        table.expire(TTL_MS - 1);
        assertThat(table.size()).isEqualTo(2);

        table.expire(TTL_MS);
        assertThat(table.size()).isZero();
    }
}
