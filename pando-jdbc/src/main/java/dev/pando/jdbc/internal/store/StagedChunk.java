package dev.pando.jdbc.internal.store;

import dev.pando.sqlite.internal.changes.DriverChanges;
import java.util.Optional;

/**
 * A chunk of a {@link StagedCommit}, for a reader of the log.
 *
 * @param isFirst whether it begins the commit's statements
 * @param totalBytes the size of all the commit's chunks
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record StagedChunk(byte[] bytes, boolean isFirst, long totalBytes) {
    /** Returns empty for any other changes of an effect. */
    public static Optional<StagedChunk> in(byte[] changes) {
        if (changes.length <= 1 || changes[0] != DriverChanges.STAGED) {
            return Optional.empty();
        }
        StagedCommit.Step step = StagedCommit.Step.decode(changes);
        StagedCommit staged = step.staged();
        if (staged == null || step.chunk().length == 0) {
            return Optional.empty();
        }
        return Optional.of(new StagedChunk(step.chunk(), staged.chunks() == 1, staged.totalBytes()));
    }
}
