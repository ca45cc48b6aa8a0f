package dev.pando.runtime.peer;

import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message.AppendRequest;
import dev.pando.internal.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Delays messages that only advance a follower's commit index, unless a client is known to be waiting there: the next
 * entries usually carry the update for free. The delay is short, so that listeners on the follower stay current.
 * Messages that need a response, or that the core sent for another reason, are never delayed.
 *
 * <p>To the Raft core, this looks like a slow message or one that a later message superseded. Runs on the node's loop.
 */
final class CommitIndexCoalescer {
    /** The longest delay: about one message and one fsync on slow hardware. */
    private static final long HOLD_NANOS = 2_000_000;

    private final EventLoop loop;
    private final Consumer<AppendRequest> send;
    private final Map<MemberId, Follower> followers = new TreeMap<>();

    /** How many followers have a delayed message. */
    private int held;

    private boolean isScheduled;

    /** The last message sent to one follower. */
    private static final class Follower {
        private long term;
        private long round;
        private long lastIndex;
        private @Nullable AppendRequest held;
        private long heldSinceNanos;
    }

    CommitIndexCoalescer(EventLoop loop, Consumer<AppendRequest> send) {
        this.loop = loop;
        this.send = send;
    }

    /**
     * Returns true if the request is delayed. It is then sent later, unless a newer request supersedes it.
     *
     * @param isAwaited whether a client may be waiting for this commit index
     */
    boolean holds(AppendRequest request, boolean isAwaited) {
        Follower follower = followers.computeIfAbsent(request.to(), id -> new Follower());
        boolean isNews = request.entries().isEmpty()
                && request.term() == follower.term
                && request.round() == follower.round
                && request.previousIndex() == follower.lastIndex;
        if (isNews && !isAwaited) {
            hold(follower, request);
            return true;
        }
        follower.term = request.term();
        follower.round = request.round();
        follower.lastIndex = request.lastIndex();
        drop(follower); // the new request supersedes the delayed one
        return false;
    }

    private void hold(Follower follower, AppendRequest request) {
        if (follower.held == null) {
            held++;
            follower.heldSinceNanos = loop.nanoTime();
        }
        follower.held = request;
        schedule(HOLD_NANOS);
    }

    private void drop(Follower follower) {
        if (follower.held != null) {
            follower.held = null;
            held--;
        }
    }

    /** Uses one timer for all followers: a timer per message would cost more than the delay saves. */
    private void schedule(long delayNanos) {
        if (!isScheduled) {
            isScheduled = true;
            loop.schedule(delayNanos, this::due);
        }
    }

    private void due() {
        isScheduled = false;
        if (held == 0) {
            return;
        }
        long now = loop.nanoTime();
        long wait = HOLD_NANOS;
        List<AppendRequest> due = new ArrayList<>();
        for (Follower follower : followers.values()) {
            AppendRequest request = follower.held;
            long left = request == null ? HOLD_NANOS : HOLD_NANOS - (now - follower.heldSinceNanos);
            if (request != null && left <= 0) {
                due.add(request);
                drop(follower);
            } else {
                wait = Math.min(wait, left);
            }
        }
        due.forEach(send);
        if (held > 0) {
            schedule(wait);
        }
    }

    /** Sends all delayed messages now, because a client is waiting. */
    void release() {
        if (held == 0) {
            return;
        }
        List<AppendRequest> released = new ArrayList<>();
        for (Follower follower : followers.values()) {
            if (follower.held != null) {
                released.add(follower.held);
                drop(follower);
            }
        }
        released.forEach(send);
    }

    /** Drops all delayed messages. */
    void clear() {
        followers.clear();
        held = 0;
    }
}
