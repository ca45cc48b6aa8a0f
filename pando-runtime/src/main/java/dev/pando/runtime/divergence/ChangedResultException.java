package dev.pando.runtime.divergence;

import java.nio.file.Path;

/** Thrown when a replayed command returns a result that differs from the recorded one. The message names remedies. */
public final class ChangedResultException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ChangedResultException(Mismatch mismatch, Path file) {
        super("Its replay has changed " + mismatch.describe() + ", which a caller may have received. No command is"
                + " lost. Restart the member with the release of your application that ran before. Then raise the new"
                + " release's version, and keep the old behaviour while context.version() is lower; or run"
                + " `pando compact` before you upgrade, so that nothing is replayed. If the release is unchanged, the"
                + " state machine is not deterministic. To accept the changed results, stop the member and delete "
                + file + ".");
    }
}
