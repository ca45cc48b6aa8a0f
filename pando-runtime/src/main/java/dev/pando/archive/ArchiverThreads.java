package dev.pando.archive;

import static java.util.Objects.requireNonNull;

import dev.pando.ArchiveStore;
import dev.pando.Member;
import dev.pando.internal.Failures;
import dev.pando.internal.argument.Timeouts;
import dev.pando.internal.call.Interrupts;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a member's {@link Archiver} on the real clock: one thread for the runs, and one for bases. Thread-safe. */
public final class ArchiverThreads {
    private static final Logger log = LoggerFactory.getLogger(Member.class);

    /** With the closing snapshot, this stays within Docker's grace period of 10 s. */
    private static final Duration LAST_UPLOAD_TIMEOUT = Duration.ofSeconds(4);

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);

    private final ArchiveStore store;
    private final ScheduledThreadPoolExecutor steps;
    private final ExecutorService bases;
    private final Archiver archiver;
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private final AtomicBoolean isWakeQueued = new AtomicBoolean();

    /** @param store closed by {@link #stop} */
    public ArchiverThreads(ArchivedLog member, ArchiveStore store, Duration retention, ThreadFactory threads) {
        this.store = store;
        this.steps = new ScheduledThreadPoolExecutor(
                1, named(threads, "pando-archive"), new ThreadPoolExecutor.DiscardPolicy());
        this.bases = Executors.newSingleThreadExecutor(named(threads, "pando-archive-base"));
        this.archiver = new Archiver(member, store, Upkeep.of(retention), ArchiverThreads::await, bases);
    }

    private static ThreadFactory named(ThreadFactory threads, String name) {
        return task -> {
            Thread thread = threads.newThread(task);
            thread.setName(name);
            return thread;
        };
    }

    private static <T> T await(CompletableFuture<T> future) throws IOException {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw new IOException(Failures.messageOf(requireNonNull(e.getCause())), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("The member has stopped.");
        }
    }

    public void start(Duration interval) {
        Future<?> _ =
                steps.scheduleWithFixedDelay(archiver::step, 0, Timeouts.toMillis(interval), TimeUnit.MILLISECONDS);
    }

    /** Runs a step soon. Does not block. */
    public void wake() {
        boolean wasQueued = isWakeQueued.getAndSet(true);
        if (!wasQueued) {
            steps.execute(() -> {
                isWakeQueued.set(false);
                archiver.step();
            });
        }
    }

    /** Uploads the last entries, and waits for that and for the threads' end, even if the caller is interrupted. */
    public synchronized void finish() {
        if (steps.isShutdown()) {
            return;
        }
        CompletableFuture<Boolean> lastUpload = CompletableFuture.supplyAsync(this::lastStep, steps);
        CompletableFuture<?> _ = stopped.thenRun(() -> lastUpload.complete(true));
        boolean hasEnded = lastUpload
                .completeOnTimeout(false, LAST_UPLOAD_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        if (!hasEnded) {
            log.warn("The archive did not take the last entries within {} s.", LAST_UPLOAD_TIMEOUT.toSeconds());
        }
        interrupt();
        Interrupts.runUninterruptibly(() -> awaitEnd(steps));
        Interrupts.runUninterruptibly(() -> awaitEnd(bases));
    }

    private boolean lastStep() {
        archiver.lastStep();
        return true;
    }

    private static void awaitEnd(ExecutorService executor) throws InterruptedException {
        boolean _ = executor.awaitTermination(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void interrupt() {
        steps.shutdownNow();
        bases.shutdownNow();
    }

    /** Interrupts the threads, and closes the store. Does not wait. */
    public void stop() {
        stopped.complete(null);
        interrupt();
        try {
            store.close();
        } catch (IOException e) {
            log.warn("Could not close the archive's store: {}", e.toString());
        }
    }
}
