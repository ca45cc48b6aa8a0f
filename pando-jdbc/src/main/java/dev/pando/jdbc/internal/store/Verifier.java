package dev.pando.jdbc.internal.store;

import dev.pando.CommandRejectedException;
import dev.pando.NotDoneException;
import dev.pando.internal.service.Attendance;
import dev.pando.internal.service.EffectMismatchException;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides on the leader when a {@link StagedCommit} may be published. The leader's own {@link Preparation} must have
 * succeeded. Any member that lacks one would stop serving reads while it runs the changes, so the leader also waits for
 * the other responsive members, but only for as long as it has needed itself. Nothing here is replicated, because a new
 * leader can simply wait again. Times are replicated. Used on the state machine thread.
 */
final class Verifier {
    private static final long MIN_WAIT_MS = 1_000;
    private static final long NOT_YET = -1;

    /** The addresses of the members whose preparation has ended. */
    private final Set<String> reported = new HashSet<>();

    /** The commit that the other fields are about. */
    private long tag;

    private long firstRequestMs = NOT_YET;
    private long readySinceMs = NOT_YET;

    void noteReport(StagedCommit staged, String member, Attendance members) {
        turnTo(staged);
        if (members.at(member) != Attendance.Presence.GONE) {
            reported.add(member);
        }
    }

    private void turnTo(StagedCommit staged) {
        if (staged.tag() != tag) {
            tag = staged.tag();
            reported.clear();
            firstRequestMs = NOT_YET;
            readySinceMs = NOT_YET;
        }
    }

    /**
     * @param own null if the leader has not begun to prepare any commit
     * @throws CommandRejectedException if the changes give other results on the leader
     * @throws NotDoneException if the leader cannot run them, as when its disk is full
     */
    boolean mayPublish(StagedCommit staged, @Nullable Preparation own, Attendance members, long nowMs) {
        turnTo(staged);
        if (firstRequestMs == NOT_YET) {
            firstRequestMs = nowMs;
        }
        Preparation.State state = own == null || own.staged.tag() != tag ? Preparation.State.RUNNING : own.state();
        if (state == Preparation.State.FAILED) {
            throw rejection(Objects.requireNonNull(Objects.requireNonNull(own).failure()));
        }
        if (state != Preparation.State.READY) {
            return false;
        }
        if (readySinceMs == NOT_YET) {
            readySinceMs = nowMs;
        }
        long waitMs = Math.max(MIN_WAIT_MS, readySinceMs - firstRequestMs);
        return reported.containsAll(members.responsiveFullMembers()) || nowMs - readySinceMs >= waitMs;
    }

    private static RuntimeException rejection(Throwable failure) {
        if (failure instanceof EffectMismatchException || failure instanceof CommandRejectedException) {
            return new CommandRejectedException("The leader cannot reproduce the transaction. " + failure.getMessage());
        }
        if (failure instanceof OutOfMemoryError) { // a retry would fail too
            return new CommandRejectedException("The leader's heap is too small for a value, so nothing was changed."
                    + " Raise -Xmx on all members, or store the value in parts.");
        }
        return new NotDoneException("The leader could not run the transaction, so nothing was changed: " + failure);
    }
}
