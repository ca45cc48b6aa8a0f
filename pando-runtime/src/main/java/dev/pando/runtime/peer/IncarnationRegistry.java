package dev.pando.runtime.peer;

import dev.pando.core.membership.MemberId;
import dev.pando.runtime.context.IncarnationListener;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the incarnation (a random id generated at each start) of each other member, to detect a data directory that is
 * in use twice, directly or as a copy. Two processes with one member id would both vote, and each would acknowledge
 * entries that the other lacks. The process that responds at the member's address is the real member. That address is
 * redialled (probed) for each conflict, because the earlier process may have ended.
 *
 * <p>The node's loop writes; any thread reads.
 *
 * <p>A lease would depend on clocks and delay every restart, and a start counter would be copied with the directory.
 * The cost of probing is that a member that returns quickly after a power loss may be rejected once.
 */
public final class IncarnationRegistry {
    /** The incarnation that responded at each member's address, while the connection to it is open. */
    private final Map<MemberId, Long> current = new ConcurrentHashMap<>();

    /** Incarnations that connected while another one was known, pending a probe of the member's address. */
    private final Map<MemberId, Long> suspected = new ConcurrentHashMap<>();

    /** Incarnations confirmed as copies: another one still responds at the member's address. */
    private final Map<MemberId, Long> copies = new ConcurrentHashMap<>();

    private IncarnationListener listener = (member, incarnation) -> {};

    /** The response to a process that connects as a member. */
    public enum Answer {
        WELCOME,
        /** Another process ran this member a moment ago; retry after the probe. */
        RETRY,
        COPY
    }

    /** Sets the listener for each incarnation that responds at a member's address. Called before the node starts. */
    public void onConnected(IncarnationListener listener) {
        this.listener = listener;
    }

    public Answer check(MemberId member, long incarnation) {
        Long known = current.get(member);
        if (known == null || known == incarnation) {
            return Answer.WELCOME;
        }
        Long copy = copies.get(member);
        return copy != null && copy == incarnation ? Answer.COPY : Answer.RETRY;
    }

    /** Whether a different incarnation is known to run this member. */
    public boolean isAnother(MemberId member, long incarnation) {
        Long known = current.get(member);
        return known != null && known != incarnation;
    }

    /**
     * Records that a process connected as this member, so the member's address must be probed.
     *
     * @return false if a probe is already running or the answer is known
     */
    boolean suspect(MemberId member, long incarnation) {
        return check(member, incarnation) == Answer.RETRY && suspected.putIfAbsent(member, incarnation) == null;
    }

    /** Records the incarnation that responded to a connection opened after the suspected process had connected. */
    void connected(MemberId member, long incarnation) {
        Long other = suspected.remove(member);
        if (other != null && other != incarnation) {
            copies.put(member, other);
        }
        current.put(member, incarnation);
        listener.onIncarnation(member, incarnation);
    }

    /** Records that no process is known at the member's address. */
    void disconnected(MemberId member) {
        current.remove(member);
        suspected.remove(member);
        copies.remove(member);
    }
}
