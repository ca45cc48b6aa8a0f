package dev.pando.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.cli.support.ExitCode;
import dev.pando.internal.limit.HeapLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the generated reference pages match the code. */
@Tag("extended")
final class ReferencesTest {

    @Test
    void generatedPagesAreUpToDate() throws IOException {
        List<String> stale = new ArrayList<>();
        for (Map.Entry<String, String> page :
                References.generate(Documentation.ROOT).entrySet()) {
            Path file = Documentation.ROOT.resolve(page.getKey());
            if (!Files.exists(file) || !Files.readString(file).equals(page.getValue())) {
                stale.add(page.getKey());
            }
        }
        assertThat(stale)
                .as("outdated pages: run dev/doc-tests/references and commit the result")
                .isEmpty();
    }

    @Test
    void theCliPageHasEveryExitCode() throws IOException {
        List<String> rows = Stream.of(ExitCode.values())
                .map(code -> "| " + code.code() + " | " + code.meaning() + " |")
                .toList();

        assertThat(Files.readAllLines(Documentation.ROOT.resolve(CommandsReference.PAGE)))
                .filteredOn(line -> line.matches("\\| \\d+ \\|.*"))
                .isEqualTo(rows);
    }

    @Test
    void theSiteAddsTheDescriptionsOfOptionsAndCommands() throws IOException {
        Map<String, String> lists = References.lists(Documentation.ROOT);

        assertThat(lists.get(LimitsReference.PAGE)).contains("| `dataDir(Path directory)` | Sets the directory");
        assertThat(lists.get(CommandsReference.PAGE)).contains("## pando groups create");
    }

    @Test
    void anOptionOfManyCommandsIsDescribedOnceAndLinked() {
        assertThat(CommandsReference.write())
                .containsOnlyOnce("| `--timeout TIME` |")
                .containsOnlyOnce("| `--queue NAME` | The queue's name.")
                .contains("[`--via`](#client-options) (required)", "[`--queue`](#other-options)");
    }

    @Test
    void anOptionOfFewCommandsIsDescribedAtTheFirstAndLinked() {
        assertThat(CommandsReference.write())
                .containsOnlyOnce("| `--conflict-exit-code N` |")
                .contains("[`--conflict-exit-code`](#pando-lock)");
    }

    @Test
    void theSizingFormulaHoldsTheStateAndFullWriteBuffers() {
        for (long stateBytes : new long[] {0, 32 << 20, 8L << 30}) {
            for (int replicas : new int[] {1, 1_000, 10_000}) {
                long heapBytes = HeapLimit.neededBytes(stateBytes, replicas);
                long fixedBytes = HeapLimit.BASE_BYTES + stateBytes + replicas * HeapLimit.REPLICA_BYTES;

                assertThat(fixedBytes + LimitsReference.writePathBytes(heapBytes))
                        .isLessThan(heapBytes * 9 / 10);
            }
        }
        assertThat(HeapLimit.neededBytes(0, 1_000)).isLessThan(256 << 20);
    }
}
