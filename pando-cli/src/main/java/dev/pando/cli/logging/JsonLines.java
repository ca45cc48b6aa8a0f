package dev.pando.cli.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import dev.pando.access.AuditLog;
import dev.pando.cli.support.TerminalText;
import dev.pando.runtime.env.MemberLogger;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import net.logstash.logback.composite.AbstractJsonProvider;
import net.logstash.logback.encoder.LogstashEncoder;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * The JSON log format: one object per line, with Logstash's field names. Each line has {@code @timestamp}, level,
 * message, logger_name and thread_name. Some add member, group, groupName, term or stack_trace. Thread-safe.
 */
final class JsonLines {
    /** The logger of the lines that commands print themselves. */
    private static final String CLI_LOGGER = "dev.pando.cli";

    /** Separate from SLF4J's context, because a command's own messages are printed at every log level. */
    private static final LoggerContext CONTEXT = new LoggerContext();

    private static final LogstashEncoder ENCODER = encoder();

    private JsonLines() {}

    /** Loads Jackson now. That takes long enough to delay an election if a member's first message has to do it. */
    static void warmUp() {
        var unused = ofMessage(org.slf4j.event.Level.INFO, "", null);
    }

    static String of(ILoggingEvent event) {
        String json = new String(ENCODER.encode(event), StandardCharsets.UTF_8).strip();
        return TerminalText.escapeControls(json) + System.lineSeparator();
    }

    /** Formats a line that a command prints to standard error. */
    static String ofMessage(org.slf4j.event.Level level, String message, @Nullable Throwable cause) {
        LoggingEvent event = new LoggingEvent(
                CLI_LOGGER, CONTEXT.getLogger(CLI_LOGGER), Level.convertAnSLF4JLevel(level), message, cause, null);
        event.setMDCPropertyMap(Map.of());
        return of(event);
    }

    private static LogstashEncoder encoder() {
        LogstashEncoder encoder = new LogstashEncoder();
        encoder.setContext(CONTEXT);
        encoder.setTimestampPattern(LogFormat.TIMESTAMP);
        encoder.setFindAndRegisterJacksonModules(false);
        encoder.getFieldNames().setVersion("[ignore]");
        encoder.getFieldNames().setLevelValue("[ignore]");
        encoder.addProvider(new MemberFields());
        encoder.addProvider(new AuditFields());
        encoder.start();
        return encoder;
    }

    /** Adds the fields of an audit line, so that one filter reads them in both log formats. */
    private static final class AuditFields extends AbstractJsonProvider<ILoggingEvent> {
        private final JsonFactory parsers = new JsonFactory();

        @Override
        public void writeTo(JsonGenerator json, ILoggingEvent event) {
            if (!event.getLoggerName().equals(AuditLog.LOGGER)) {
                return;
            }
            try (JsonParser line = parsers.createParser(ObjectReadContext.empty(), event.getFormattedMessage())) {
                line.nextToken(); // the opening brace
                for (JsonToken next = line.nextToken(); next == JsonToken.PROPERTY_NAME; next = line.nextToken()) {
                    json.copyCurrentStructure(line);
                }
            }
        }
    }

    /** Adds the member, group and term that end a member's messages as fields, each once it is known. */
    private static final class MemberFields extends AbstractJsonProvider<ILoggingEvent> {
        /** Matches the suffix against the message's template, so no quoted text can pose as these fields. */
        @Override
        public void writeTo(JsonGenerator json, ILoggingEvent event) {
            Object[] arguments = event.getArgumentArray();
            if (arguments == null
                    || arguments.length < 3
                    || !String.valueOf(event.getMessage()).endsWith(MemberLogger.SUFFIX)) {
                return;
            }
            String member = String.valueOf(arguments[arguments.length - 3]);
            if (!member.equals(MemberLogger.NOT_KNOWN)) {
                json.writeStringProperty("member", member);
            }
            if (arguments[arguments.length - 2] instanceof String name) {
                json.writeStringProperty("groupName", name); // "group" stays a number
            } else {
                writeNumber(json, "group", String.valueOf(arguments[arguments.length - 2]));
            }
            writeNumber(json, "term", String.valueOf(arguments[arguments.length - 1]));
        }

        private static void writeNumber(JsonGenerator json, String field, String value) {
            if (!value.equals(MemberLogger.NOT_KNOWN)) {
                json.writeNumberProperty(field, Long.parseLong(value));
            }
        }
    }
}
