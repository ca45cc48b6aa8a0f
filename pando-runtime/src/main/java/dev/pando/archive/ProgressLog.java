package dev.pando.archive;

import dev.pando.Archive;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the progress of a restore every few seconds, so that a long one does not look stuck. Not thread-safe. */
public final class ProgressLog implements Archive.Progress {
    private static final Logger log = LoggerFactory.getLogger(ProgressLog.class);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long MB = 1_000_000;

    private long loggedNanos = System.nanoTime();

    @Override
    public void update(String step, long doneBytes, long totalBytes) {
        long nowNanos = System.nanoTime();
        if (nowNanos - loggedNanos >= INTERVAL_NANOS) {
            loggedNanos = nowNanos;
            log.info("Restoring: {}, {} of {} MB.", step, doneBytes / MB, totalBytes / MB);
        }
    }
}
