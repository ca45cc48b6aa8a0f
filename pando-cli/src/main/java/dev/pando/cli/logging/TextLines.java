package dev.pando.cli.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import dev.pando.access.AuditLog;
import dev.pando.cli.support.TerminalText;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/**
 * The text log format. Messages quote users and peers, so control characters are escaped and stack traces are indented:
 * only the first line of an event starts in the first column.
 */
final class TextLines {
    private static final DateTimeFormatter TIMESTAMP =
            DateTimeFormatter.ofPattern(LogFormat.TIMESTAMP, Locale.ROOT).withZone(ZoneId.systemDefault());
    private static final String INDENT = "    ";

    private TextLines() {}

    static String of(ILoggingEvent event) {
        String logger = event.getLoggerName();
        if (logger.equals(AuditLog.LOGGER)) { // a JSON object with its own timestamp
            return TerminalText.escapeControls(event.getFormattedMessage()) + System.lineSeparator();
        }
        StringBuilder text = new StringBuilder(TIMESTAMP.format(event.getInstant()))
                .append(" [")
                .append(event.getLevel())
                .append("] ")
                .append(logger.substring(logger.lastIndexOf('.') + 1))
                .append(" - ")
                .append(TerminalText.escapeControls(String.valueOf(event.getFormattedMessage())))
                .append(System.lineSeparator());
        IThrowableProxy cause = event.getThrowableProxy();
        if (cause != null) {
            ThrowableProxyUtil.asString(cause)
                    .lines()
                    .forEach(line -> text.append(INDENT)
                            .append(TerminalText.escapeControls(line.replace("\t", INDENT)))
                            .append(System.lineSeparator()));
        }
        return text.toString();
    }
}
