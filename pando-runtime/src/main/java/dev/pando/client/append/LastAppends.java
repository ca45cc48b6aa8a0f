package dev.pando.client.append;

import dev.pando.internal.loop.EventLoop;
import java.util.concurrent.TimeUnit;

/**
 * Waits for the responses to the appends that a closing client has already sent, so that their callers learn the
 * outcome. It gives up when the responses stop arriving. Runs on the client's event loop.
 */
public final class LastAppends {
    public static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** How long the client waits for the next response, including any failover. */
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final EventLoop loop;
    private final ClientAppender appender;
    private final Runnable then;
    private final long startNanos;

    /** The number of awaited appends at the last poll. The next field is when that number last changed. */
    private int awaited;

    private long progressNanos;

    /** @param then runs when the wait has ended */
    public LastAppends(EventLoop loop, ClientAppender appender, Runnable then) {
        this.loop = loop;
        this.appender = appender;
        this.then = then;
        this.startNanos = loop.nanoTime();
    }

    public void await() {
        long nowNanos = loop.nanoTime();
        int count = appender.awaitedInFlight();
        if (count != awaited) {
            awaited = count;
            progressNanos = nowNanos;
        }
        if (count == 0 || nowNanos - progressNanos >= STALL_NANOS || nowNanos - startNanos >= TIMEOUT_NANOS) {
            then.run();
        } else {
            loop.schedule(POLL_NANOS, this::await);
        }
    }
}
