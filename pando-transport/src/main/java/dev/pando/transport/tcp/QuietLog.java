package dev.pando.transport.tcp;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A rate-limited log for events that remote peers can cause, so that flooding the port cannot flood the log. */
final class QuietLog {
    private static final Logger LOG = LoggerFactory.getLogger(TcpTransport.class);
    private static final long FIRST_PAUSE_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long LONGEST_PAUSE_NANOS = Duration.ofHours(1).toNanos();

    private final Map<Topic, Said> said = new ConcurrentHashMap<>();
    private final Map<Topic, Integer> kept = new ConcurrentHashMap<>();

    /** When a topic was last logged, and the interval before it may be logged again. */
    private record Said(long nanos, long pauseNanos) {
        boolean isOver(long now) {
            return now - nanos >= pauseNanos;
        }

        /** Doubles the interval if the events have continued, and resets it otherwise. */
        Said again(long now) {
            boolean hasEnded = now - nanos >= 4 * pauseNanos;
            return new Said(now, hasEnded ? FIRST_PAUSE_NANOS : Math.min(2 * pauseNanos, LONGEST_PAUSE_NANOS));
        }
    }

    /** A category of messages that share a rate limit. */
    enum Topic {
        /** A peer used another protocol or sent an invalid handshake. */
        STRANGER,
        /** A handshake timed out or was evicted by newer ones. */
        SILENT,
        /** A certificate was missing or untrusted. */
        DISTRUSTED,
        /** A handshake was rejected. */
        REFUSED,
        /** An open connection broke the protocol. */
        PROTOCOL,
        /** A connection could not be accepted. */
        ACCEPT
    }

    /** Logs at info level at growing intervals, with the number of suppressed messages. Those go to debug level. */
    void info(Topic topic, String message) {
        if (!isDue(topic, System.nanoTime())) {
            kept.merge(topic, 1, Integer::sum);
            LOG.debug("{}", message);
            return;
        }
        Integer left = kept.remove(topic);
        if (left == null) {
            LOG.info("{}", message);
        } else {
            LOG.info("{} ({} similar messages were suppressed.)", message, left);
        }
    }

    /** Returns whether the topic may be logged now and, if so, records that it was. */
    boolean isDue(Topic topic, long now) {
        Said next = said.compute(topic, (t, last) -> {
            if (last == null) {
                return new Said(now, FIRST_PAUSE_NANOS);
            }
            return last.isOver(now) ? last.again(now) : last;
        });
        return next.nanos == now;
    }
}
