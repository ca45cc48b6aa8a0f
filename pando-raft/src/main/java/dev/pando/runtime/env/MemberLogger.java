package dev.pando.runtime.env;

import dev.pando.core.membership.MemberId;
import dev.pando.storage.Notices;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * What a member has to say to those who run it. Each line ends with who says it, {@code member=… group=… term=…}, whatever the
 * format of the log is, so that the lines of several members can be told apart and put side by side. All come from one logger,
 * {@code dev.pando.Member}. Any thread.
 *
 * <p>An error has stopped something; a warning asks somebody to look at it; the rest is what has happened to the cluster.
 */
public final class MemberLogger implements Notices {
    private static final Logger LOG = LoggerFactory.getLogger("dev.pando.Member");

    /** Until its data has been read. */
    private static final String NOT_KNOWN = "?";

    private final long group;
    private volatile String member = NOT_KNOWN;
    private volatile String term = NOT_KNOWN;

    public MemberLogger(long group) {
        this.group = group;
    }

    public void isOf(MemberId id) {
        member = id.brief();
    }

    public void isIn(long newTerm) {
        term = Long.toString(newTerm);
    }

    @Override
    public void info(String message, @Nullable Object... arguments) {
        say(Level.INFO, null, message, arguments);
    }

    @Override
    public void warn(String message, @Nullable Object... arguments) {
        say(Level.WARN, null, message, arguments);
    }

    public void say(Level level, @Nullable Throwable cause, String message, @Nullable Object... arguments) {
        if (!LOG.isEnabledForLevel(level)) {
            return;
        }
        LoggingEventBuilder line =
                LOG.makeLoggingEventBuilder(level).setMessage(message + " member={} group={} term={}");
        for (@Nullable Object argument : arguments) {
            line = line.addArgument(argument);
        }
        line.addArgument(member)
                .addArgument(group)
                .addArgument(term)
                .setCause(cause)
                .log();
    }
}
