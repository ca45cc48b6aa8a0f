package dev.pando.cli.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.status.NopStatusListener;
import dev.pando.access.AuditLog;
import dev.pando.cli.support.ErrorStream;
import java.io.PrintStream;
import org.slf4j.LoggerFactory;

/** Configures Logback to write to standard error. Logback loads it as a service, and then looks for no XML file. */
public final class LogbackSetup extends ContextAwareBase implements Configurator {
    private static volatile LogFormat format = LogFormat.TEXT;

    @Override
    public ExecutionStatus configure(LoggerContext logback) {
        logback.getStatusManager().add(new NopStatusListener()); // or Logback reports on itself to standard output
        StandardErrorAppender appender = new StandardErrorAppender();
        appender.setContext(logback);
        appender.start();
        logback.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(appender);
        setLevel(logback, LogSettings.defaults("").level());
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /** Applies the settings. Starts SLF4J on this thread, because it warns if several threads race to start it. */
    static void apply(LogSettings settings) {
        if (settings.format() == LogFormat.JSON) {
            JsonLines.warmUp();
        }
        format = settings.format();
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext logback) {
            setLevel(logback, settings.level());
        }
    }

    /** Writes the audit log at every level. */
    static void enableAudit() {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext logback) {
            logback.getLogger(AuditLog.LOGGER).setLevel(Level.INFO);
        }
    }

    /** Limits other libraries to warnings. Jetty's debug output has every request header, including the token. */
    private static void setLevel(LoggerContext logback, LogLevel level) {
        logback.getLogger("dev.pando").setLevel(Level.toLevel(level.name()));
        logback.getLogger(Logger.ROOT_LOGGER_NAME)
                .setLevel(Level.toLevel(level.atMost(LogLevel.WARN).name()));
    }

    /** Prints each event with one call, so that the lines of different threads do not mix. */
    private static final class StandardErrorAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
        @Override
        protected void append(ILoggingEvent event) {
            String text = format == LogFormat.JSON ? JsonLines.of(event) : TextLines.of(event);
            PrintStream err = System.err;
            synchronized (err) { // println holds this lock between a line and its ending
                ErrorStream.unformatted(err).print(text);
                err.flush();
            }
        }
    }
}
