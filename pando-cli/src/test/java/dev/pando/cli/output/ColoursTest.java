package dev.pando.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class ColoursTest {

    @Test
    void wordsHaveColoursOnlyWhereTheyAreOn() {
        assertThat(Colours.OFF.state("ok")).isEqualTo("ok");
        assertThat(Colours.ON.state("ok")).isEqualTo("\u001b[32mok\u001b[0m");
        assertThat(Colours.ON.state("unreachable")).isEqualTo("\u001b[31munreachable\u001b[0m");
        assertThat(Colours.ON.role("voter")).isEqualTo("voter");
    }

    @Test
    void columnsAreAsWideAsWhatIsSeen() {
        TextTable table = new TextTable(List.of("state", "lag"));
        table.row(List.of(Colours.ON.state("ok"), "0"));
        table.row(List.of("probing", "1"));

        assertThat(table.toString().lines())
                .containsExactly("state    lag", "\u001b[32mok\u001b[0m       0", "probing  1");
    }
}
