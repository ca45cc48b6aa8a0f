package dev.pando.runtime.append;

import dev.pando.core.entry.Proposal;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.Rejections;
import dev.pando.runtime.session.EvictionPolicy;
import dev.pando.runtime.session.Session;
import dev.pando.runtime.session.SessionTable;
import dev.pando.transport.Packet.Refusal;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Proposes the entries that close client sessions, at a client's request or to make space for a new session. The tables
 * passed to it are those at the end of this leader's log. Runs on the node's loop.
 */
final class SessionCloser {
    static final Refusal UNSUPPORTED =
            Rejections.busy("The cluster cannot close sessions below protocol level 2; the session will expire.");

    private static final Refusal ALL_LIVE = Rejections.invalid("The cluster has reached its limit of 4,096 client"
            + " sessions, and all are in use. Close unused clients and sessions, or share them, then retry.");

    private static final long CLOCK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final NodeContext node;

    /** When an entry was last proposed to advance replicated time; null before the first. */
    private @Nullable Long clockAdvancedNanos;

    SessionCloser(NodeContext node) {
        this.node = node;
    }

    private boolean isSupported() {
        return node.configuration().level() >= FeatureLevel.SESSION_CLOSE;
    }

    /** Returns why the session was not closed, or null if the entry was proposed. */
    @Nullable Refusal close(SessionTable table, Session session) {
        if (!isSupported()) {
            return UNSUPPORTED;
        }
        if (node.propose(SessionTable.closing(session.id())) == 0) {
            return AppendAdmission.OVERLOADED;
        }
        table.close(session.id());
        return null;
    }

    /**
     * Evicts a client session if the table is full. Returns why no further one may be opened, or null. At protocol
     * level 1, the table itself evicts the least recently used session.
     */
    @Nullable Refusal makeSpace(SessionTable table, LongPredicate isWaiting) {
        if (!table.isFull() || !isSupported()) {
            return null;
        }
        Session victim = EvictionPolicy.victim(table, node.core().lastTimeMs(), isWaiting);
        if (victim == null && advanceClock()) {
            table.expire(node.core().lastTimeMs());
            return makeSpace(table, isWaiting);
        }
        return victim == null ? ALL_LIVE : close(table, victim);
    }

    /** Proposes an empty entry, since sessions do not age in an idle log. Returns false if it did so recently. */
    private boolean advanceClock() {
        long nowNanos = node.loop().nanoTime();
        if (clockAdvancedNanos != null && nowNanos - clockAdvancedNanos < CLOCK_INTERVAL_NANOS) {
            return false;
        }
        clockAdvancedNanos = nowNanos;
        return node.propose(Proposal.noop()) != 0;
    }
}
