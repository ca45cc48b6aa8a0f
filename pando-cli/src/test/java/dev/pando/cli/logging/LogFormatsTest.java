package dev.pando.cli.logging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.PandoFacade;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class LogFormatsTest {
    private static final Instant TIME = Instant.parse("2026-03-01T08:30:00.040Z");
    private static final String QUOTED = "a\n2026-03-01T08:30:00.040Z [ERROR] b\r\u001b[2J\u009b\u2028";

    @Test
    void textHasAFullTimestampAndKeepsAMessageOnOneLine() {
        String[] line = TextLines.of(event(null, "From {}.", QUOTED)).split(" ", 2);

        assertThat(OffsetDateTime.parse(line[0]).toInstant()).isEqualTo(TIME);
        assertThat(line[1])
                .isEqualTo("[WARN] Member - From a\\u000a2026-03-01T08:30:00.040Z [ERROR]"
                        + " b\\u000d\\u001b[2J\\u009b\\u2028." + System.lineSeparator());
    }

    @Test
    void textIndentsEveryLineOfAStackTrace() {
        String text = TextLines.of(event(new IllegalStateException("x", new RuntimeException(QUOTED)), "Failed."));

        assertThat(text).contains("IllegalStateException: x", "Caused by: ").doesNotContain("\u001b", "\u2028");
        assertThat(text.lines().skip(1)).allMatch(line -> line.startsWith("    "));
    }

    @Test
    void jsonKeepsTheMessageAndAddsTheContextThatIsKnown() {
        String text = JsonLines.of(event(null, "{} member={} group={} term={}", QUOTED, "12345678", 0L, "?"));

        assertThat(text).hasLineCount(1).doesNotContain("\u001b", "\u009b", "\u2028");
        JsonNode line = Json.parse(text);
        assertThat(line.fieldNames())
                .toIterable()
                .containsExactly("@timestamp", "message", "logger_name", "thread_name", "level", "member", "group");
        assertThat(line.path("message").asText()).isEqualTo(QUOTED + " member=12345678 group=0 term=?");
        assertThat(line.path("member").textValue()).isEqualTo("12345678");
    }

    @Test
    void jsonNamesAHostedGroupEvenIfItsNameIsANumber() {
        JsonNode line = Json.parse(JsonLines.of(event(null, "x member={} group={} term={}", "12345678", "7", "2")));

        assertThat(line.path("groupName").textValue()).isEqualTo("7");
        assertThat(line.has("group")).isFalse();
    }

    @Test
    void inJsonACommandsLinesBecomeRecordsAndThereIsNoProgressBar() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(bytes, true, UTF_8);
        CliContext context = new CliContext(PandoFacade.PANDO, InputStream.nullInputStream(), stream, stream, true);
        context.errorStream().setFormat(JsonLines::ofMessage);

        context.err().print("waiting ");
        context.err().println("for grün {}\r\n\nready");

        assertThat(context.terminal()).isFalse();
        assertThat(bytes.toString(UTF_8).lines().map(Json::parse))
                .extracting(line ->
                        line.path("level").asText() + " " + line.path("message").asText())
                .containsExactly("INFO waiting for grün {}", "INFO ready");
    }

    @Test
    void auditLineHasItsFieldsAtTheTopLevelInBothFormats() {
        LoggingEvent event = event(null, "{\"principal\":\"cert:{}\\u000a\\\"\",\"count\":3}");
        event.setLoggerName("dev.pando.audit");

        for (String line : List.of(TextLines.of(event), JsonLines.of(event))) {
            assertThat(line).hasLineCount(1);
            assertThat(Json.parse(line).path("principal").textValue()).isEqualTo("cert:{}\n\"");
            assertThat(Json.parse(line).path("count").intValue()).isEqualTo(3);
        }
    }

    private static LoggingEvent event(@Nullable Throwable cause, String message, Object... arguments) {
        LoggingEvent event = new LoggingEvent(
                "", new LoggerContext().getLogger("dev.pando.Member"), Level.WARN, message, cause, arguments);
        event.setInstant(TIME);
        event.setMDCPropertyMap(Map.of());
        return event;
    }
}
