package dev.pando.runtime.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import java.util.List;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;

final class EvictionPolicyTest {
    private static final long TTL_MS = 10_000;

    private final SessionTable table = new SessionTable();
    private long lastIndex;
    private long timeMs;

    private void apply(Proposal proposal) {
        table.apply(Entries.runsOf(List.of(LogEntry.encode(0, ++lastIndex, 7, timeMs, proposal)))[0]);
    }

    private void use(long session) {
        apply(new Proposal(EntryKind.DATA, session, 1, 0, new byte[1]));
    }

    /** Opens sessions 1 to 4,096. */
    private void fill(LongConsumer afterOpening) {
        for (long session = 1; !table.isFull(); session++) {
            apply(SessionTable.opening(session, null, TTL_MS));
            afterOpening.accept(session);
        }
    }

    /** Returns the victim's id, or 0 for none. A table restored from a snapshot has the same victim. */
    private long victim() {
        Session victim = EvictionPolicy.victim(SessionTable.of(table.copy().sorted()), timeMs);
        return victim == null ? 0 : victim.id();
    }

    @Test
    void aFloodEvictsItsOwnYoungestSessionThatIsNotRecent() {
        fill(this::use);
        assertThat(victim()).isEqualTo(3072);
    }

    @Test
    void anUnusedSessionGoesBeforeAUsedOne() {
        fill(session -> {
            if (session != 5) {
                use(session);
            }
        });
        assertThat(victim()).isEqualTo(5);
    }

    @Test
    void anOverdueSessionGoesFirst() {
        fill(session -> timeMs = TTL_MS / 2);
        assertThat(victim()).isEqualTo(1);
    }

    @Test
    void renewedSessionsAreNotEvicted() {
        fill(session -> apply(SessionTable.renewal(session)));
        assertThat(victim()).isZero();
    }

    @Test
    void aClosedSessionFreesItsPlace() {
        fill(this::use);
        apply(SessionTable.closing(9));
        apply(SessionTable.opening(5000, null, TTL_MS));

        assertThat(table.get(9)).isNull();
        assertThat(table.get(1)).isNotNull();
        assertThat(table.isFull()).isTrue();
    }
}
