package dev.pando.archive;

import dev.pando.Archive;
import java.util.List;
import java.util.function.LongConsumer;

/** Adds up the bytes of one step of a restore, and passes the sum on. Not thread-safe. */
final class StepProgress implements LongConsumer {
    private final Archive.Progress progress;
    private final String step;
    private final long totalBytes;
    private long doneBytes;

    StepProgress(Archive.Progress progress, String step, long totalBytes) {
        this.progress = progress;
        this.step = step;
        this.totalBytes = totalBytes;
    }

    static StepProgress ofReading(Archive.Progress progress, String step, List<Piece> pieces) {
        return new StepProgress(
                progress, step, pieces.stream().mapToLong(Piece::bytes).sum());
    }

    @Override
    public void accept(long bytes) {
        doneBytes += bytes;
        progress.update(step, Math.min(doneBytes, totalBytes), totalBytes);
    }
}
