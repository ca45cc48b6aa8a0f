package dev.pando.runtime.snapshot;

import dev.pando.core.FollowerStatus;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.loop.LogThrottle;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.PeerLinks;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Decides when a leader postpones compaction for a member that is fetching a snapshot or the entries after it. Without
 * that, a transfer that outlasts two of the leader's snapshots would be outdated before it ends, every time. Runs on
 * the node's event loop.
 *
 * <p>The wait ends when the member's log reaches the leader's latest snapshot, when the member is removed or stays
 * unresponsive, when the leader's disk is nearly full, or when its log exceeds {@code RaftOptions.catchUpLogBytes}.
 */
final class CatchUpRetention {
    /** The log kept for an absent member is released by the next snapshot, or after this many election timeouts. */
    private static final int UNRESPONSIVE_ELECTION_TIMEOUTS = 10;

    private final NodeContext node;
    private final LongSupplier logBytes;
    private final PeerLinks peers;
    private final long maxLogBytes;
    private final LogThrottle throttle;

    /** The members that are catching up, each with the index that it is assumed to reach without the older log. */
    private final Map<MemberId, Long> catchingUp = new TreeMap<>();

    /** The followers at the last tick. */
    private List<FollowerStatus> previous = List.of();

    private boolean isDiskFull;

    CatchUpRetention(NodeContext node, LongSupplier logBytes, PeerLinks peers) {
        this.peers = peers;
        this.node = node;
        this.logBytes = logBytes;
        this.maxLogBytes = node.config().options().catchUpLogBytes();
        this.throttle = new LogThrottle(node.loop());
    }

    /** @param snapshotIndex the index of this member's current snapshot */
    void tick(long snapshotIndex, boolean isFull) {
        isDiskFull = isFull;
        List<FollowerStatus> followers = node.core().followers();
        if (catchingUp.isEmpty() && followers.isEmpty()) {
            return;
        }
        catchingUp
                .keySet()
                .removeIf(member -> followers.stream()
                        .noneMatch(follower ->
                                follower.member().equals(member) && isStillBehind(follower, snapshotIndex)));
        for (FollowerStatus follower : followers) {
            if (follower.state() == FollowerStatus.State.SNAPSHOT
                    && isPresent(follower)
                    && hasJustResponded(follower)) {
                catchingUp.putIfAbsent(follower.member(), snapshotIndex);
            } else if (catchingUp.containsKey(follower.member())) {
                catchingUp.merge(follower.member(), follower.matchIndex(), Math::max);
            }
        }
        previous = followers;
    }

    private boolean isPresent(FollowerStatus follower) {
        return follower.hasAnswered()
                && follower.silentTicks() < node.config().electionTicks()
                && peers.isOpen(follower.member());
    }

    /** A member that has just gone down may need a snapshot before it counts as unresponsive. */
    private boolean hasJustResponded(FollowerStatus follower) {
        return previous.stream()
                .anyMatch(before ->
                        before.member().equals(follower.member()) && follower.silentTicks() <= before.silentTicks());
    }

    /** Stops waiting for the members that are down. Called with each new snapshot. */
    void releaseAbsent() {
        node.core().followers().stream()
                .filter(follower -> !isPresent(follower))
                .forEach(follower -> catchingUp.remove(follower.member()));
    }

    private boolean isStillBehind(FollowerStatus follower, long snapshotIndex) {
        return follower.state() != FollowerStatus.State.REMOVED
                && follower.matchIndex() < snapshotIndex
                && follower.silentTicks()
                        < UNRESPONSIVE_ELECTION_TIMEOUTS * node.config().electionTicks();
    }

    /** Whether compaction must wait. */
    boolean isHolding() {
        return !catchingUp.isEmpty() && !isDiskFull && !isOverLimit();
    }

    boolean isOverLimit() {
        return logBytes.getAsLong() > maxLogBytes;
    }

    /** Warns of members whose progress a compaction has overtaken. They start over with a newer snapshot. */
    void compacted(long baseIndex, boolean wasOverLimit) {
        List<MemberId> overtaken = catchingUp.entrySet().stream()
                .filter(member -> member.getValue() < baseIndex)
                .map(Map.Entry::getKey)
                .toList();
        overtaken.forEach(catchingUp::remove);
        if (!overtaken.isEmpty() && throttle.isDue()) {
            node.log()
                    .warn(
                            "Member {} cannot catch up: {}, so the log was compacted past its progress, and it starts"
                                    + " over with a newer snapshot. {}",
                            String.join(
                                    ", ",
                                    overtaken.stream().map(MemberId::brief).toList()),
                            wasOverLimit
                                    ? "the log grew beyond " + maxLogBytes + " bytes"
                                    : "this leader's disk is full or nearly so",
                            wasOverLimit
                                    ? "Raise catchUpLogBytes (--catch-up-log), raise the snapshot rate or the link's"
                                            + " bandwidth, or write less."
                                    : "Free disk space.");
        }
    }
}
