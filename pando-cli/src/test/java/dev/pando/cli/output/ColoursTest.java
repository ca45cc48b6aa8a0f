package dev.pando.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.PandoFacade;
import dev.pando.cli.support.TerminalStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ColoursTest {

    @Test
    void wordsAreColouredOnlyIfColoursAreOn() {
        assertThat(Colours.OFF.state("ok")).isEqualTo("ok");
        assertThat(Colours.ON.state("ok")).isEqualTo("\u001b[32mok\u001b[0m");
        assertThat(Colours.ON.state("unreachable")).isEqualTo("\u001b[31munreachable\u001b[0m");
        assertThat(Colours.ON.role("voter")).isEqualTo("voter");
    }

    @Test
    void columnWidthIgnoresColourCodes() {
        TextTable table = new TextTable(List.of("state", "lag"));
        table.row(List.of(Colours.ON.state("ok"), "0"));
        table.row(List.of("probing", "1"));

        assertThat(table.toString().lines())
                .containsExactly("state    lag", "\u001b[32mok\u001b[0m       0", "probing  1");
    }

    @Test
    void onlyTheReportsOwnColoursReachTheTerminal() {
        ByteArrayOutputStream shown = new ByteArrayOutputStream();
        PrintStream out = new TerminalStream(new PrintStream(shown, false, StandardCharsets.UTF_8));
        CliContext environment = new CliContext(PandoFacade.PANDO, InputStream.nullInputStream(), out, out, true);

        Colours.ON.write(environment, "\u001b[8m" + Colours.ON.error("\u001b[32mok") + "\u0007\n");

        assertThat(shown.toString(StandardCharsets.UTF_8))
                .isEqualTo("\\u001b[8m\u001b[31m\\u001b[32mok\u001b[0m\\u0007\n");
    }
}
