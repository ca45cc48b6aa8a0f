package dev.pando.transport.tcp;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A rate-limited logger for events that remote peers can cause, so that flooding the port cannot flood the
 * application's log output. A topic is logged once per 10 s, and that interval doubles up to an hour. Thread-safe.
 */
final class RateLimitedLog {
    private static final Logger LOG = LoggerFactory.getLogger(TcpTransport.class);
    private static final long MIN_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long MAX_INTERVAL_NANOS = Duration.ofHours(1).toNanos();

    private final Map<Topic, Logged> logged = new ConcurrentHashMap<>();
    private final Map<Topic, Integer> suppressed = new ConcurrentHashMap<>();

    /** When a topic was last logged, and the interval before it may be logged again. */
    private record Logged(long nanos, long intervalNanos) {
        boolean isOver(long now) {
            return now - nanos >= intervalNanos;
        }

        /** Doubles the interval if the events have continued, and resets it otherwise. */
        Logged next(long now) {
            boolean hasEnded = now - nanos >= 4 * intervalNanos;
            return new Logged(now, hasEnded ? MIN_INTERVAL_NANOS : Math.min(2 * intervalNanos, MAX_INTERVAL_NANOS));
        }
    }

    /** A category of messages that share a rate limit. */
    enum Topic {
        /** A peer used another protocol or sent an invalid handshake. */
        FOREIGN_PROTOCOL,
        /** A handshake timed out or was evicted by newer ones. */
        INCOMPLETE_HANDSHAKE,
        /** A certificate was missing or untrusted. */
        UNTRUSTED,
        /** A handshake was rejected. */
        REJECTED,
        /** An open connection broke the protocol. */
        PROTOCOL,
        /** A client was disconnected because too much data was queued for all clients. */
        SLOW_CLIENT,
        /** A connection could not be accepted. */
        ACCEPT
    }

    /** Logs at info level at growing intervals, with the number of suppressed messages. Those go to debug level. */
    void info(Topic topic, String message) {
        if (!isDue(topic, System.nanoTime())) {
            suppressed.merge(topic, 1, Integer::sum);
            LOG.debug("{}", message);
            return;
        }
        Integer count = suppressed.remove(topic);
        if (count == null) {
            LOG.info("{}", message);
        } else {
            LOG.info("{} ({} similar messages were suppressed.)", message, count);
        }
    }

    /** Returns whether the topic may be logged now and, if so, records that it was. */
    boolean isDue(Topic topic, long now) {
        Logged next = logged.compute(topic, (t, last) -> {
            if (last == null) {
                return new Logged(now, MIN_INTERVAL_NANOS);
            }
            return last.isOver(now) ? last.next(now) : last;
        });
        return next.nanos == now;
    }

    void debug(String message) {
        LOG.debug("{}", message);
    }
}
