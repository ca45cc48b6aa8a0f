package dev.pando.mutants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PartTest {
    @Test
    void partTakesEveryNthElement() {
        List<String> all = List.of("a", "b", "c", "d", "e", "f", "g");

        assertThat(Part.parse("1/3").of(all)).containsExactly("a", "d", "g");
        assertThat(Part.parse("3/3").of(all)).containsExactly("c", "f");
        assertThat(Part.parse("8/8").of(all)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 7, 1_000})
    void partsTogetherHaveEachMutantOnce(int count) {
        List<String> names = Catalogue.ALL.stream().map(Mutant::name).toList();
        List<String> covered = new ArrayList<>();
        for (int number = 1; number <= count; number++) {
            covered.addAll(new Part(number, count).of(names));
        }

        assertThat(covered).containsExactlyInAnyOrderElementsOf(names);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0/3", "4/3", "1/0", "-1/3", "2", "1/2/3", "a/b", "1/99999999999"})
    void invalidPartIsRejectedWithItsText(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> Part.parse(text)).withMessageEndingWith(text + ".");
    }
}
