package dev.pando.compatibility.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TranscriptsTest {
    private static final List<String> ACKNOWLEDGED = List.of("a", "b", "c");

    @Test
    void acceptsTheSameItemsInTheSameOrder() {
        assertThat(Transcripts.difference(ACKNOWLEDGED, List.of("a", "b", "c"))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"a c, 2", "a b, 3", "a b b c, 3", "a b c c, 4", "b a c, 1", "a x c, 2"})
    void findsALostDuplicatedReorderedOrChangedItem(String read, int position) {
        assertThat(Transcripts.difference(ACKNOWLEDGED, List.of(read.split(" "))))
                .hasValueSatisfying(difference -> assertThat(difference).startsWith("item " + position + " "));
    }

    @Test
    void rejectsAComparisonOfNothing() {
        assertThat(Transcripts.difference(List.of(), List.of())).contains("nothing was acknowledged");
    }
}
