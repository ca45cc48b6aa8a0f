package dev.pando.transport.tcp;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the signs that data is crossing a slow link: part of a frame arrives, a full socket buffer drains, or the peer
 * reports that part of a frame has arrived there. The last covers data that is still in the network's buffers.
 *
 * <p>The peer reports with keepalives in quick succession. An idle peer's keepalives are at least half the keepalive
 * interval apart, and do not count. Thread-safe, except where noted.
 */
final class TransferProgress {
    private final AtomicLong count = new AtomicLong();
    private final long maxReportGapNanos;
    private long lastKeepaliveNanos;
    private volatile long lastReportNanos;

    TransferProgress(Duration keepaliveInterval, long nowNanos) {
        this.maxReportGapNanos = keepaliveInterval.toNanos() / 4;
        this.lastKeepaliveNanos = nowNanos;
        this.lastReportNanos = nowNanos;
    }

    long count() {
        return count.get();
    }

    void advance() {
        count.incrementAndGet();
    }

    /** Returns the time since the peer last reported progress, or else since the connection was created. */
    long nanosSinceReport(long nowNanos) {
        return nowNanos - lastReportNanos;
    }

    /** Called only by the reader thread. */
    void onKeepalive(long nowNanos) {
        if (nowNanos - lastKeepaliveNanos < maxReportGapNanos) {
            lastReportNanos = nowNanos;
            advance();
        }
        lastKeepaliveNanos = nowNanos;
    }
}
