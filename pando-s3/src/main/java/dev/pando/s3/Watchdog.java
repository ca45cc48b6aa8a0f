package dev.pando.s3;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs one blocking task, and ends it if it makes no progress or if the caller is interrupted.
 *
 * <p>A socket has no timeout for writes, and ignores the interrupt of a platform thread. Interrupting a virtual thread
 * closes the socket on which it is blocked. The task therefore runs on a virtual thread, while the caller waits.
 */
final class Watchdog {
    /** Work that blocks. */
    interface Task<T> {
        T run() throws IOException;
    }

    private final Duration timeout;
    private volatile long lastProgressNs;

    Watchdog(Duration timeout) {
        this.timeout = timeout;
    }

    /** Returns a stream whose reads count as progress. */
    InputStream watch(InputStream stream) {
        return new FilterInputStream(stream) {
            @Override
            public int read() throws IOException {
                int value = in.read();
                lastProgressNs = System.nanoTime();
                return value;
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                int count = in.read(bytes, offset, length);
                lastProgressNs = System.nanoTime();
                return count;
            }
        };
    }

    /**
     * Returns the task's result.
     *
     * @throws SocketTimeoutException if the task made no progress for the timeout
     * @throws InterruptedIOException if the caller is interrupted, which it then remains
     */
    <T> T run(Task<T> task) throws IOException {
        if (Thread.currentThread().isInterrupted()) {
            throw interrupted();
        }
        FutureTask<T> result = new FutureTask<>(task::run);
        lastProgressNs = System.nanoTime();
        Thread.ofVirtual().name("pando-s3").start(result);
        try {
            return await(result);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw interrupted();
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case IOException cause -> throw cause;
                case UncheckedIOException cause -> throw Objects.requireNonNull(cause.getCause());
                case RuntimeException cause -> throw cause;
                case Error cause -> throw cause;
                case null, default -> throw new IOException(e);
            }
        } finally {
            result.cancel(true);
        }
    }

    private <T> T await(FutureTask<T> result) throws InterruptedException, ExecutionException, SocketTimeoutException {
        while (true) {
            try {
                return result.get(remainingNs(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                if (remainingNs() <= 0) {
                    throw new SocketTimeoutException("No progress for " + timeout.toMillis() + " ms");
                }
            }
        }
    }

    private long remainingNs() {
        return timeout.toNanos() - (System.nanoTime() - lastProgressNs);
    }

    private static InterruptedIOException interrupted() {
        return new InterruptedIOException("The thread was interrupted while it waited for S3.");
    }
}
