package dev.pando.runtime.append;

import dev.pando.core.membership.MemberId;
import dev.pando.transport.Packet.Append;
import dev.pando.transport.Packet.AppendRefused;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An append that the leader has received, with its sender's callbacks. A retry of the append is another instance. Used
 * on the node's loop.
 */
final class ReceivedAppend {
    private final Append append;
    private final @Nullable MemberId sender;
    private final Consumer<AppendRefused> onRejected;
    private final Runnable onAppended;

    /** The sequence number after the last payload that the {@link EvaluationQueue} has appended; 0 if there is none. */
    private long acceptedEnd;

    private final long arrivedNanos;

    /** Created when it is first needed, because only a transactional service's commands do. */
    private @Nullable CallerDeadlines deadlines;

    /** Whether the append has an urgent command. Set only if it waits behind its session's other commands. */
    boolean isUrgent;

    /** @param onAppended runs after payloads have entered the log from the {@link EvaluationQueue} */
    ReceivedAppend(
            Append append,
            long arrivedNanos,
            @Nullable MemberId sender,
            Consumer<AppendRefused> onRejected,
            Runnable onAppended) {
        this.arrivedNanos = arrivedNanos;
        this.append = append;
        this.sender = sender;
        this.onRejected = onRejected;
        this.onAppended = onAppended;
    }

    Append append() {
        return append;
    }

    /** Returns the member whose own session the append is in; null for a client. */
    @Nullable MemberId sender() {
        return sender;
    }

    CallerDeadlines deadlines() {
        if (deadlines == null) {
            deadlines = new CallerDeadlines(append, arrivedNanos);
        }
        return deadlines;
    }

    Runnable onAppended() {
        return onAppended;
    }

    /** Returns the sequence number after the last payload. */
    long endSequence() {
        return append.firstSequence() + append.payloads().size();
    }

    void acceptBefore(long sequence) {
        acceptedEnd = sequence;
    }

    /** Rejects only the payloads that were not accepted, because a client retries rejected ones in its next session. */
    void reject(AppendRefused rejection) {
        long expected = Math.max(rejection.expected(), acceptedEnd);
        onRejected.accept(AppendAdmission.rejection(append, rejection.refusal(), expected));
    }
}
