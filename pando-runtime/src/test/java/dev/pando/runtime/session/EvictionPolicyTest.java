package dev.pando.runtime.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Tag;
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

    /** Opens sessions in a full table, as a leader does. */
    private void flood(long first, int count, LongConsumer afterOpening) {
        for (long session = first; session < first + count; session++) {
            apply(SessionTable.closing(Objects.requireNonNull(EvictionPolicy.victim(table, timeMs, id -> false))
                    .id()));
            apply(SessionTable.opening(session, null, TTL_MS));
            afterOpening.accept(session);
        }
    }

    /** Returns the victim's id, or 0 for none. A table restored from a snapshot has the same victim. */
    private long victim() {
        Session victim = EvictionPolicy.victim(SessionTable.of(table.copy().sorted()), timeMs, id -> false);
        return victim == null ? 0 : victim.id();
    }

    @Test
    @Tag("slow")
    void aUsedSessionOutlivesAllOlderAbandonedOnes() {
        fill(this::use);
        flood(5000, 1, this::use);
        flood(6000, 4095, this::use);
        assertThat(table.get(5000)).isNotNull();
        assertThat(victim()).isEqualTo(5000);
    }

    @Test
    void aFloodOfUsedSessionsSparesOneThatIsKeptAlive() {
        fill(session -> {
            use(session);
            if (session == 1) {
                apply(SessionTable.renewal(1));
            }
        });
        assertThat(victim()).isEqualTo(2);
    }

    @Test
    void anOverdueSessionDoesNotGoBeforeAnOlderOne() {
        apply(SessionTable.opening(9000, null, 10 * TTL_MS));
        use(9000);
        fill(this::use);
        timeMs = TTL_MS / 2;
        assertThat(victim()).isEqualTo(9000);
    }

    @Test
    void theOldestUnusedSessionGoesFirst() {
        fill(session -> {});
        assertThat(victim()).isEqualTo(1);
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
