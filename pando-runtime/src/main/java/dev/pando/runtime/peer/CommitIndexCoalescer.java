package dev.pando.runtime.peer;

import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message.AppendRequest;
import dev.pando.core.message.Message.Synced;
import dev.pando.internal.loop.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Delays the leader's append requests that only advance a follower's commit index, unless a client is known to be
 * waiting on that follower: the next request with entries usually carries the update anyway. The delay is short, so
 * that listeners on the follower stay current. Messages that need a response, or that the core sent for another reason,
 * are never delayed.
 *
 * <p>To the Raft core, this looks like a slow message or one that a later message superseded. Runs on the node's loop.
 */
final class CommitIndexCoalescer {
    /** The longest delay, except on a busy host: about one message and one fsync on slow hardware. */
    private static final long MAX_DELAY_NANOS = 2_000_000;

    /** Bounds the delay on a busy host, where it also applies to heartbeats. */
    private static final int BUSY_DELAYS_PER_ELECTION_TIMEOUT = 10;

    private final EventLoop loop;
    private final long maxBusyDelayNanos;
    private final Consumer<AppendRequest> send;
    private final Map<MemberId, Follower> followers = new TreeMap<>();

    /** How many followers have a delayed message. */
    private int delayedCount;

    private boolean isScheduled;

    /** The last message sent to one follower. */
    private static final class Follower {
        private long term;
        private long round;
        private long lastIndex;
        private long commitIndex;

        /** The last index that was announced as durable, up to which the follower commits by itself. */
        private long announcedIndex;

        private @Nullable AppendRequest delayed;
        private long dueNanos;
    }

    CommitIndexCoalescer(EventLoop loop, long electionTimeoutNanos, Consumer<AppendRequest> send) {
        this.maxBusyDelayNanos = Math.max(MAX_DELAY_NANOS, electionTimeoutNanos / BUSY_DELAYS_PER_ELECTION_TIMEOUT);
        this.loop = loop;
        this.send = send;
    }

    /** Notes an announcement, after which the follower's clients do not depend on the commit index for those entries. */
    void announced(Synced announcement) {
        Follower follower = followers.get(announcement.to());
        if (follower != null) {
            follower.announcedIndex = announcement.index();
        }
    }

    /**
     * Sends the request now, or later unless a newer request supersedes it.
     *
     * @param isAwaited whether a client may be waiting for this commit index
     */
    void sendOrDelay(AppendRequest request, boolean isAwaited) {
        Follower follower = followers.computeIfAbsent(request.to(), id -> new Follower());
        boolean isCommitUpdateOnly = request.entries().isEmpty()
                && request.term() == follower.term
                && request.round() == follower.round
                && request.previousIndex() == follower.lastIndex;
        boolean isAnnounced =
                request.commitIndex() > follower.commitIndex && request.commitIndex() <= follower.announcedIndex;
        follower.commitIndex = request.commitIndex();
        if (isCommitUpdateOnly && (isAnnounced || !isAwaited)) {
            enqueue(follower, request);
            return;
        }
        follower.term = request.term();
        follower.round = request.round();
        follower.lastIndex = request.lastIndex();
        drop(follower); // the new request supersedes the delayed one
        send.accept(request);
    }

    private void enqueue(Follower follower, AppendRequest request) {
        if (follower.delayed == null) {
            delayedCount++;
            long delayNanos = Math.min(loop.batchingDelayNanos(MAX_DELAY_NANOS), maxBusyDelayNanos);
            follower.dueNanos = loop.nanoTime() + delayNanos;
            schedule(delayNanos);
        }
        follower.delayed = request;
    }

    private void drop(Follower follower) {
        if (follower.delayed != null) {
            follower.delayed = null;
            delayedCount--;
        }
    }

    /** Uses one timer for all followers: a timer per message would cost more than the delay saves. */
    private void schedule(long delayNanos) {
        if (!isScheduled) {
            isScheduled = true;
            loop.schedule(delayNanos, this::sendDue);
        }
    }

    private void sendDue() {
        isScheduled = false;
        if (delayedCount == 0) {
            return;
        }
        long now = loop.nanoTime();
        long nextDelayNanos = Long.MAX_VALUE;
        List<AppendRequest> due = new ArrayList<>();
        for (Follower follower : followers.values()) {
            AppendRequest request = follower.delayed;
            long remainingNanos = request == null ? Long.MAX_VALUE : follower.dueNanos - now;
            if (request != null && remainingNanos <= 0) {
                due.add(request);
                drop(follower);
            } else {
                nextDelayNanos = Math.min(nextDelayNanos, remainingNanos);
            }
        }
        due.forEach(send);
        if (delayedCount > 0) {
            schedule(nextDelayNanos);
        }
    }

    /** Sends all delayed messages now, because a client is waiting. */
    void release() {
        if (delayedCount == 0) {
            return;
        }
        List<AppendRequest> released = new ArrayList<>();
        for (Follower follower : followers.values()) {
            if (follower.delayed != null) {
                released.add(follower.delayed);
                drop(follower);
            }
        }
        released.forEach(send);
    }

    void clear() {
        followers.clear();
        delayedCount = 0;
    }
}
