package dev.pando.cli.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.cli.sql.InputSplitter.Input;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class InputSplitterTest {
    private final InputSplitter splitter = new InputSplitter();

    private List<Input> add(String text) {
        return text.lines().flatMap(line -> splitter.add(line).stream()).toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT 1",
                "SELECT ';",
                "SELECT 1 -- ;",
                "SELECT 1; /* ;",
                "SELECT\n.5",
                "CREATE TRIGGER t AFTER INSERT ON a BEGIN\nSELECT CASE 1 WHEN 1 THEN 1 END;"
            })
    void incompleteStatementWaits(String text) {
        assertThat(add(text)).isEmpty();
        assertThat(splitter.isPending()).isTrue();
    }

    @Test
    void statementsAndCommandsKeepTheirTextAndLine() {
        assertThat(add("/* a\nb */\n .tables \n\nSELECT ';\n.quit'; SELECT\n2; -- done\n;\nSELECT 3"))
                .containsExactly(
                        new Input(3, ".tables"), new Input(5, "SELECT ';\n.quit';"), new Input(6, "SELECT\n2;"));
        assertThat(splitter.finish()).containsExactly(new Input(9, "SELECT 3"));
    }

    @Test
    void commandAfterAStatementWithoutASemicolonRunsNeither() {
        assertThatThrownBy(() -> add("DELETE FROM t\n.quit"))
                .hasMessage("line 1: The statement has no semicolon, so it was not run.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"exit", "QUIT;", "\\q"})
    void wordsOfOtherShellsExit(String word) {
        assertThat(add(word)).containsExactly(new Input(1, ".quit"));
    }
}
