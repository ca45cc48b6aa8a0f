package dev.pando.archive;

import dev.pando.core.membership.ClusterId;
import dev.pando.transport.Packet;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** What the {@link Archiver} needs from its member. Any thread may call it. */
public interface ArchivedLog {
    /** What a member does for the archive. */
    enum Duty {
        /** Nothing, because the member has applied no entry yet, or is about to learn its duty. */
        NONE,
        /** The leader uploads, and this member checks that it could take over. */
        CHECK,
        /** This member is the leader, is closing, or has no leader that archives. */
        UPLOAD
    }

    /**
     * The member's state at one moment.
     *
     * @param leadersLastIndex the end of the log if the member is the leader; otherwise {@code Long.MAX_VALUE}
     * @param archivedIndex the last index that this member knows to be archived; 0 if it does not know
     * @param suspectIndex the last index at which a member's state was in doubt, or an operator skipped a command. A
     *     base from before may have a state that the cluster has since given up. 0 if there is none
     * @param isSuspect whether that doubt still lasts
     */
    record State(
            ClusterId cluster,
            Duty duty,
            long term,
            long appliedIndex,
            long appliedTimeMs,
            long leadersLastIndex,
            long archivedIndex,
            long suspectIndex,
            boolean isSuspect,
            boolean isPolicyEnforced,
            long nowNanos) {}

    /** Reads the log as a client's backup does. Until it is closed, the member keeps what it will read next. */
    interface Export extends AutoCloseable {
        /** Takes a request's id, and completes with the response. Only one call may be in flight. */
        CompletableFuture<Packet> call(LongFunction<Packet> request);

        @Override
        void close();
    }

    /** Fails if the member has stopped. */
    CompletableFuture<State> state();

    EntryDates dates();

    Export export();

    /** Reports the piece up to which the archive can be restored. */
    void onArchived(Piece end);

    /** @param failure null if the latest attempt has succeeded */
    void onOutcome(@Nullable Throwable failure);
}
