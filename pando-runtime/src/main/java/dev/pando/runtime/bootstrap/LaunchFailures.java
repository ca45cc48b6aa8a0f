package dev.pando.runtime.bootstrap;

import dev.pando.InvalidDataException;
import dev.pando.RaftException;
import dev.pando.internal.FailureCause;
import dev.pando.runtime.repair.StartupRepair;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.UnknownFormatException;

/** How a failed start ends, both for a single member and for a host's replica. Stateless. */
public final class LaunchFailures {
    private static final int ABANDON_ELECTION_TIMEOUTS = 6;

    private static final String LAST_RESORT = " If the other members are permanently gone or need a repair too, so that"
            + " no leader can be elected, run `pando recover` on each remaining member to see its plan."
            + " Recover the one with the highest last term and, among those, the highest last index.";

    private LaunchFailures() {}

    /** Bounds the cleanup after a failed join, which cannot finish without a quorum. */
    public static long abandonTimeoutMs(int electionTimeoutMs) {
        return (long) ABANDON_ELECTION_TIMEOUTS * electionTimeoutMs;
    }

    /** Returns the error for a corrupt log whose repair could not start. */
    public static RaftException repairNotStarted(InvalidDataException corruption, Throwable failure) {
        if (failure instanceof RaftException tooNew && tooNew.getCause() instanceof UnknownFormatException) {
            tooNew.addSuppressed(corruption); // the version that wrote the log can repair it
            return tooNew;
        }
        corruption.addSuppressed(failure);
        return corruption;
    }

    /** Returns the error for a repair that has made no progress for this long. */
    public static InvalidDataException repairTimeout(
            InvalidDataException corruption, StartupRepair repair, long timeoutMs) {
        String what = corruption.getCause() instanceof CorruptLogException corrupt
                ? corrupt.damage()
                : corruption.getMessage();
        return new InvalidDataException(
                what + repairTimeoutMessage(repair, timeoutMs) + LAST_RESORT,
                new FailureCause(FailureCause.Kind.REPAIR_TIMEOUT, "The repair timed out."));
    }

    private static String repairTimeoutMessage(StartupRepair repair, long timeoutMs) {
        String awaited = repair.awaited();
        return awaited.isEmpty()
                ? " The repair from other members made no progress for " + timeoutMs
                        + " ms. The data fetched so far is kept. Start this member again when more members are"
                        + " running, or put the data back if it was only moved or is not mounted."
                : " Before this member can vote again, it must hear from a quorum that excludes itself or,"
                        + " with two voters, from the other voter and all replicas. These members did not respond"
                        + " within " + timeoutMs + " ms: " + awaited
                        + ". Start this member again when they are running.";
    }
}
