package dev.pando.runtime.append;

import dev.pando.transport.Packet;
import java.util.HashMap;
import java.util.Map;

/**
 * Remembers the appends that a follower has just forwarded, so that their retries do not queue up behind them on a slow
 * link to the leader. Runs on the node's loop.
 */
final class ForwardedAppends {
    private final int keepTicks;
    private final Map<Long, Forwarded> bySession = new HashMap<>();

    /** A run of sequence numbers that was sent without a gap. */
    private static final class Forwarded {
        private long firstSequence;
        private long nextSequence;
        private int idleTicks;
    }

    /** @param keepTicks how long an append is remembered while the link is not busy */
    ForwardedAppends(int keepTicks) {
        this.keepTicks = keepTicks;
    }

    void add(Packet.Append append) {
        if (append.payloads().isEmpty()) {
            return;
        }
        Forwarded forwarded = bySession.computeIfAbsent(append.session(), session -> new Forwarded());
        if (append.firstSequence() != forwarded.nextSequence) {
            forwarded.firstSequence = append.firstSequence();
        }
        forwarded.nextSequence = append.firstSequence() + append.payloads().size();
        forwarded.idleTicks = 0;
    }

    boolean contains(Packet.Append append) {
        Forwarded forwarded = bySession.get(append.session());
        return forwarded != null
                && !append.payloads().isEmpty()
                && append.firstSequence() >= forwarded.firstSequence
                && append.firstSequence() + append.payloads().size() <= forwarded.nextSequence;
    }

    void tick(boolean isLinkBusy) {
        if (!isLinkBusy) {
            bySession.values().removeIf(forwarded -> ++forwarded.idleTicks > keepTicks);
        }
    }

    /** Forgets a session's appends, because the leader rejected them. */
    void remove(long session) {
        bySession.remove(session);
    }

    /** Forgets all appends, because they may be lost. */
    void clear() {
        bySession.clear();
    }
}
