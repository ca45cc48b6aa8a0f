package dev.pando.runtime.env;

import dev.pando.core.membership.MemberId;
import dev.pando.storage.store.Notices;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Writes a member's diagnostic messages to the SLF4J logger {@code dev.pando.Member}. Each line ends with
 * {@code member=… group=… term=…}, whatever the logging format, so that the lines of several members can be told apart
 * and compared. The CLI's JSON log format takes its fields from that suffix. Thread-safe.
 *
 * <p>An error means that something has stopped or diverged, a warning needs an operator's attention, and the other
 * lines record cluster events.
 */
public final class MemberLogger implements Notices {
    private static final Logger LOG = LoggerFactory.getLogger("dev.pando.Member");

    /** The placeholder until the member's data has been read. */
    public static final String NOT_KNOWN = "?";

    public static final String SUFFIX = " member={} group={} term={}";

    /** The group's number, or its name on a host. */
    private final Object group;

    private final boolean isSilent;
    /** Null unless the member is a host's replica. */
    private final @Nullable ReplicaLogLimiter limiter;

    private final LogWriter writer;

    private volatile String member = NOT_KNOWN;
    private volatile String term = NOT_KNOWN;

    public MemberLogger(long group) {
        this(group, false);
    }

    /** @param isSilent whether to discard every message */
    public MemberLogger(Object group, boolean isSilent) {
        this(group, isSilent, null, failure -> {});
    }

    private MemberLogger(
            Object group, boolean isSilent, @Nullable ReplicaLogLimiter limiter, Consumer<Throwable> onFailure) {
        this.writer = new LogWriter(LOG, onFailure);
        this.limiter = limiter;
        this.group = group;
        this.isSilent = isSilent;
    }

    /** Returns the logger for a member in this environment, which may name its group or discard every message. */
    public static MemberLogger of(long group, Environment environment) {
        String name = environment.groupName();
        return new MemberLogger(
                name != null ? name : group, environment.isSilent(), environment.logLimiter(), environment::failStart);
    }

    public void setMember(MemberId id) {
        member = id.brief();
    }

    public void setTerm(long newTerm) {
        term = Long.toString(newTerm);
    }

    @Override
    public void info(String message, @Nullable Object... arguments) {
        log(Level.INFO, null, message, arguments);
    }

    @Override
    public void warn(String message, @Nullable Object... arguments) {
        log(Level.WARN, null, message, arguments);
    }

    public void log(Level level, @Nullable Throwable cause, String message, @Nullable Object... arguments) {
        write(message, level, cause, message, arguments);
    }

    /** Logs a text that is already formatted. Texts of one kind count as similar when a host limits its log. */
    public void logText(Enum<?> kind, Level level, @Nullable Throwable cause, String text) {
        write(kind, level, cause, "{}", text);
    }

    private void write(
            Object kind, Level wanted, @Nullable Throwable cause, String message, @Nullable Object... arguments) {
        if (isSilent || !writer.isEnabled(wanted)) {
            return;
        }
        Level level = limiter == null
                ? wanted
                : limiter.admit(wanted, kind, () -> LogWriter.format(message, arguments) + " group=" + group);
        if (writer.isEnabled(level)) {
            writer.write(level, cause, message + SUFFIX, arguments, member, group, term);
        }
    }
}
