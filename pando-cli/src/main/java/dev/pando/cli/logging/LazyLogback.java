package dev.pando.cli.logging;

import ch.qos.logback.classic.spi.LogbackServiceProvider;
import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.BasicMarkerFactory;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.NOPMDCAdapter;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

/**
 * Starting Logback takes time, and a short command such as {@code pando get} usually logs nothing. Such commands use
 * this SLF4J provider at the default log level. It discards messages below WARN, and starts Logback only for the first
 * warning or error. Thread-safe.
 */
public final class LazyLogback implements SLF4JServiceProvider {
    private static @Nullable SLF4JServiceProvider logback;

    /** Starts SLF4J with this provider, unless it has started. */
    static void install() {
        System.setProperty("slf4j.provider", LazyLogback.class.getName());
        System.setProperty("slf4j.internal.verbosity", "WARN"); // or SLF4J announces the provider
        var unused = LoggerFactory.getILoggerFactory();
    }

    private static synchronized ILoggerFactory logback() {
        if (logback == null) {
            logback = new LogbackServiceProvider();
            logback.initialize();
        }
        return logback.getLoggerFactory();
    }

    @Override
    public ILoggerFactory getLoggerFactory() {
        return Warnings::new;
    }

    @Override
    public IMarkerFactory getMarkerFactory() {
        return new BasicMarkerFactory();
    }

    @Override
    public MDCAdapter getMDCAdapter() {
        return new NOPMDCAdapter();
    }

    @Override
    public String getRequestedApiVersion() {
        return "2.0";
    }

    @Override
    public void initialize() {
        // Deferred to the first warning.
    }

    private static final class Warnings extends LegacyAbstractLogger {
        private static final long serialVersionUID = 1L;

        Warnings(String name) {
            this.name = name;
        }

        @Override
        public boolean isTraceEnabled() {
            return false;
        }

        @Override
        public boolean isDebugEnabled() {
            return false;
        }

        @Override
        public boolean isInfoEnabled() {
            return false;
        }

        @Override
        public boolean isWarnEnabled() {
            return true;
        }

        @Override
        public boolean isErrorEnabled() {
            return true;
        }

        @Override
        protected String getFullyQualifiedCallerName() {
            return Warnings.class.getName();
        }

        @Override
        protected void handleNormalizedLoggingCall(
                Level level,
                @Nullable Marker marker,
                String message,
                Object @Nullable [] arguments,
                @Nullable Throwable cause) {
            logback()
                    .getLogger(name)
                    .atLevel(level)
                    .setCause(cause)
                    .log(message, arguments == null ? new Object[0] : arguments);
        }
    }
}
