package dev.pando.host.runtime;

import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.LogWriter;
import dev.pando.runtime.env.ReplicaLogLimiter;
import dev.pando.storage.store.Notices;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Writes a host's messages to the SLF4J logger {@code dev.pando.Host}, each ending with its address. Thread-safe. */
final class HostLogger implements Notices {
    private static final Logger LOG = LoggerFactory.getLogger("dev.pando.Host");

    private static final long SUMMARY_INTERVAL_NANOS = 10_000_000_000L;

    private final ReplicaLogLimiter replicaLimiter = new ReplicaLogLimiter();
    private final Set<String> reportedAddresses = new ConcurrentSkipListSet<>();
    private final boolean isSilent;
    private final LogWriter writer;
    private volatile String address = "?";

    HostLogger(Environment environment) {
        this.isSilent = environment.isSilent();
        this.writer = new LogWriter(LOG, environment::failStart);
    }

    void setAddress(String advertised) {
        address = advertised;
    }

    /** Warns if a replica last ran at another address, once for all replicas that did. */
    void reportIfMovedFrom(String former) {
        if (!former.equals(address) && reportedAddresses.add(former)) {
            warn(
                    "This host's address has changed from {} to {}, and its groups will record the new one. If that is"
                            + " a mistake, restart the host with its former address.",
                    former,
                    address);
        }
    }

    /** Logs a message that many replicas may cause at once. Beyond the first few, it is only summarized. */
    void logLimited(Level level, String message, @Nullable Object... arguments) {
        if (!isSilent && writer.isEnabled(level)) {
            Level admitted = replicaLimiter.admit(level, message, () -> LogWriter.format(message, arguments));
            log(admitted, null, message, arguments);
        }
    }

    ReplicaLogLimiter replicaLimiter() {
        return replicaLimiter;
    }

    /** Calls {@link #summarize} periodically, until the loop is closed. */
    void scheduleSummaries(EventLoop loop) {
        loop.schedule(SUMMARY_INTERVAL_NANOS, () -> {
            summarize();
            scheduleSummaries(loop);
        });
    }

    /** Logs one line for each kind of message that the replicas have logged too often since the last call. */
    void summarize() {
        for (ReplicaLogLimiter.Summary summary : replicaLimiter.endPeriod()) {
            log(
                    summary.level(),
                    null,
                    "Similar messages were logged at debug level only: {} like \"{}\".",
                    summary.count(),
                    summary.first());
        }
    }

    @Override
    public void info(String message, @Nullable Object... arguments) {
        log(Level.INFO, null, message, arguments);
    }

    @Override
    public void warn(String message, @Nullable Object... arguments) {
        log(Level.WARN, null, message, arguments);
    }

    void log(Level level, @Nullable Throwable cause, String message, @Nullable Object... arguments) {
        if (!isSilent && writer.isEnabled(level)) {
            writer.write(level, cause, message + " host={}", arguments, address);
        }
    }
}
