package dev.pando.transport.tcp;

import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory that the incomplete frames of one listener's clients hold together. At the limit, connections that
 * need more stop reading and wait in line. One of them at a time may exceed the limit to complete its frame, so that
 * they cannot deadlock. Thread-safe.
 */
final class FrameMemory {
    /** A connection may always hold this much, so that small requests never wait. */
    static final int FREE_BYTES = 1 << 10;

    private static final long MIN_LIMIT_BYTES = 32 << 20;

    private final long limitBytes;

    /** Changed only under the monitor. */
    private volatile long usedBytes;

    // The fields below are guarded by the monitor. A connection is represented by the action that resumes it.
    private final Set<Runnable> waiting = new LinkedHashSet<>();
    private @Nullable Runnable exceeding;

    FrameMemory(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** Returns a limit that a single client cannot reach. */
    static long limitFor(int maxFrameBytes) {
        return Math.max(Math.min(MIN_LIMIT_BYTES, Runtime.getRuntime().maxMemory() / 8), 2L * maxFrameBytes);
    }

    long usedBytes() {
        return usedBytes;
    }

    boolean isExhausted() {
        return usedBytes >= limitBytes;
    }

    boolean isHalfFree() {
        return usedBytes < limitBytes / 2;
    }

    /** Records a change in the memory that a connection holds. */
    synchronized void add(long bytes) {
        usedBytes = usedBytes + bytes;
        if (!waiting.isEmpty() && usedBytes <= limitBytes / 4 * 3) {
            waiting.forEach(Runnable::run);
            waiting.clear();
        }
    }

    /**
     * Asks to exceed the limit for one frame. Must be followed by {@link #leave}, whatever the result.
     *
     * @param resume run when the connection should try again, if the result is false; must not block
     */
    synchronized boolean tryExceed(Runnable resume) {
        if (exceeding == null) {
            exceeding = resume;
        }
        if (resume.equals(exceeding) || !isExhausted()) {
            return true;
        }
        waiting.add(resume);
        return false;
    }

    /** Returns whether other connections are waiting for this one to complete its frame. */
    synchronized boolean isAwaited(Runnable resume) {
        return resume.equals(exceeding) && !waiting.isEmpty();
    }

    /** Reports that a connection has completed its frame or has closed. */
    synchronized void leave(Runnable resume) {
        waiting.remove(resume);
        if (resume.equals(exceeding)) {
            Runnable next = waiting.isEmpty() ? null : waiting.iterator().next();
            exceeding = next;
            if (next != null) {
                waiting.remove(next);
                next.run();
            }
        }
    }
}
