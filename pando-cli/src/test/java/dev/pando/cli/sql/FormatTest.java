package dev.pando.cli.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.cli.output.Json;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FormatTest {
    /** Prints each value in a row of its own, before a dot. */
    private static String print(Format format, String column, Object... values) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ResultPrinter printer = format.printerOn(new PrintStream(out, true, UTF_8));
        printer.begin(List.of(column, "."));
        Stream.of(values)
                .map(value -> value instanceof JsonNode cell ? cell : Cells.of(value))
                .forEach(cell -> printer.row(List.of(cell, Cells.of("."))));
        printer.end(/* hasMore= */ false);
        return out.toString(UTF_8).replace(System.lineSeparator(), "\n");
    }

    @Test
    void csvHasNoFormulaAndKeepsNumbers() {
        String csv = print(
                Format.CSV,
                "=h",
                "=1+1",
                "+1",
                "-1+1",
                "@a",
                " =a",
                "\ta",
                "'=a",
                "\uff1da",
                "a;=b",
                -5,
                -1.5e-9,
                "-12.50",
                "007");

        assertThat(csv.replace(",\".\"\n", "|"))
                .isEqualTo(
                        "\"'=h\"|\"'=1+1\"|\"'+1\"|\"'-1+1\"|\"'@a\"|\"' =a\"|\"'\ta\"|\"''=a\"|\"'\uff1da\"|\"a;=b\"|-5|-1.5E-9|\"-12.50\"|\"007\"|");
    }

    @Test
    void csvTellsNullFromText() {
        assertThat(print(Format.CSV, "v", null, "", "null", "a\"b\nc", new byte[] {1, -1}))
                .isEqualTo("""
                "v","."
                ,"."
                "","."
                "null","."
                "a""b
                c","."
                "x'01ff'","."
                """);
    }

    @Test
    void tableEscapesControlsAndTellsNullFromText() {
        assertThat(print(Format.TABLE, "\u001b", "\u001b[2J", "a\nb", "\u202e", null, "NULL", "", "a  b "))
                .isEqualTo("""
                \\u001b     .
                \\u001b[2J  .
                a\\u000ab   .
                \\u202e     .
                NULL       .
                'NULL'     .
                ''         .
                'a  b '    .
                """);
    }

    @Test
    void tableKeepsJoinersAndAlignsWideCharacters() {
        String family = "\ud83d\udc69\u200d\ud83d\udc67";
        String persian = "\u0645\u06cc\u200c\u0631\u0648\u0645";

        assertThat(print(Format.TABLE, "v", family, persian, "\u8336"))
                .isEqualTo("v      .\n" + family + "     .\n" + persian + "  .\n\u8336     .\n");
    }

    @Test
    void longValueIsWholeAndPadsNoOtherRow() {
        String text = "x".repeat(40_000);

        assertThat(print(Format.TABLE, "v", text, "a")).isEqualTo("v  .\n" + text + "  .\na  .\n");
    }

    @Test
    void valueThatAServiceHasTruncatedSaysSo() {
        JsonNode text = Json.parse("{\"truncated\":\"ab\",\"length\":9}");
        JsonNode blob = Json.parse("{\"base64\":\"AQ==\",\"length\":9}");

        assertThat(Stream.of(text, blob).map(Cells::textOf))
                .containsExactly("ab... (truncated from 9 characters)", "x'01'... (truncated from 9 bytes)");
    }
}
