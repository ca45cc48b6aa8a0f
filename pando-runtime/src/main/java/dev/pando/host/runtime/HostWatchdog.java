package dev.pando.host.runtime;

import dev.pando.StorageFailedException;
import dev.pando.internal.Failures;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.LoopKind;
import dev.pando.storage.StorageException;
import dev.pando.storage.host.HostDirectory;
import java.util.function.Consumer;

/**
 * Probes a host's disk periodically. It stops the host if the data directory has been deleted, moved or replaced, and
 * reports a stall if a probe has to wait for the threads that write the logs, or a write for the journal.
 * Thread-safe.
 */
final class HostWatchdog {
    private static final long INTERVAL_NANOS = 500_000_000L;

    private final EventLoop timer;
    private final EventLoop disk;
    private final HostDirectory directory;
    private final HostJournal journal;
    private final boolean checksFiles;
    private final long stallNanos;
    private final Consumer<Throwable> fail;

    /** When the probe in flight began; valid only while {@link #isProbing}. */
    private volatile long probeStartNanos;

    private volatile boolean isProbing;

    /** Guarded by this, so that no probe renews the directory's lock after the host has released it. */
    private boolean isClosed;

    HostWatchdog(
            Environment environment,
            HostDirectory directory,
            HostJournal journal,
            int electionTimeoutMs,
            Consumer<Throwable> fail) {
        this.timer = environment.loop(LoopKind.RAFT, "pando-host-watchdog", fail);
        this.disk = environment.loop(LoopKind.LOG_WRITER, "pando-host-watchdog-writer", fail);
        this.directory = directory;
        this.journal = journal;
        this.checksFiles = environment.watchesDataDirectory();
        this.stallNanos = electionTimeoutMs * 1_000_000L / 2;
        this.fail = fail;
    }

    /** @param checkReplicas checks a few replicas; runs with each probe */
    void start(Runnable checkReplicas) {
        disk.execute(() -> probe(checkReplicas));
    }

    boolean isDiskStalled() {
        return (isProbing && timer.nanoTime() - probeStartNanos > stallNanos) || journal.waitingNanos() > stallNanos;
    }

    private synchronized void probe(Runnable checkReplicas) {
        if (isClosed) {
            return;
        }
        if (checksFiles) {
            try {
                directory.checkInPlace();
                journal.checkInPlace();
            } catch (StorageException e) {
                fail.accept(new StorageFailedException("The host has stopped. " + Failures.messageOf(e), e));
                return;
            }
        }
        checkReplicas.run();
        isProbing = false;
        timer.schedule(INTERVAL_NANOS, () -> {
            probeStartNanos = timer.nanoTime();
            isProbing = true;
            disk.execute(() -> probe(checkReplicas));
        });
    }

    synchronized void close() {
        isClosed = true;
        timer.close();
        disk.close();
    }
}
