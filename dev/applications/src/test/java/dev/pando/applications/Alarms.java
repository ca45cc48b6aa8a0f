package dev.pando.applications;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.pando.MemberEvent;
import dev.pando.MemberEvent.Kind;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.LoggerFactory;

/**
 * Collects what would alert the operator of a healthy cluster. It sees the whole JVM's log, so only one test may run in
 * a JVM at a time. Thread-safe.
 */
final class Alarms implements AutoCloseable {
    private static final Set<Kind> ALARMING_EVENTS =
            Set.of(Kind.FAILURE, Kind.DIVERGED, Kind.DAMAGED, Kind.FULL_DISK, Kind.UNAVAILABLE);

    private static final String STUCK = "unhealthy while its state machines are stuck";

    /** The first detail of each alarm, because a condition that lasts is raised many times. */
    private final Map<String, String> details = new ConcurrentSkipListMap<>();

    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final AppenderBase<ILoggingEvent> errors = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent line) {
            // A member that logs that it is stuck also reports that as an event, which tells the servers apart.
            if (line.getLevel().isGreaterOrEqual(Level.ERROR)
                    && !line.getFormattedMessage().contains(STUCK)) {
                raise(line.getLoggerName() + " logged an error", line.getFormattedMessage());
            }
        }
    };

    Alarms() {
        errors.start();
        root.addAppender(errors);
    }

    void raise(String alarm, String detail) {
        details.putIfAbsent(alarm, detail);
    }

    void onEvent(Server server, MemberEvent event) {
        boolean hasCause = event.detail().contains(STUCK) && server.mayBeStuck();
        if (ALARMING_EVENTS.contains(event.kind()) && !hasCause) {
            raise(server + " reported " + event.kind(), event.detail());
        }
    }

    List<String> raised() {
        return details.entrySet().stream()
                .map(alarm -> alarm.getKey() + ": " + alarm.getValue())
                .toList();
    }

    @Override
    public void close() {
        root.detachAppender(errors);
    }
}
