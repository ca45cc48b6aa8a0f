package dev.pando.testkit.machine;

import static dev.pando.testkit.machine.DecodedValues.conflict;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

final class DecodedValuesTest {
    private record Old(Object value, String removed) {}

    private record New(String added, Object value) {}

    private enum OldColour {
        RED
    }

    private enum NewColour {
        GREEN,
        RED
    }

    private sealed interface Outcome {
        record Paid(long amount) implements Outcome {}

        record Declined(long amount) implements Outcome {}
    }

    private static boolean fieldsConflict(Object one, Object other) {
        return conflict(new Old(one, "x"), new New("y", other));
    }

    @Test
    void fieldThatBothHaveDecidesInEveryContainer() {
        List<Function<Object, Object>> containers =
                List.of(value -> value, List::of, Set::of, Optional::of, value -> Map.of("k", value), value ->
                        new Object[] {value});
        for (Function<Object, Object> in : containers) {
            assertThat(conflict(in.apply(new Old(1L, "x")), in.apply(new New("y", 1))))
                    .isFalse();
            assertThat(conflict(in.apply(new Old(1L, "x")), in.apply(new New("y", 2))))
                    .isTrue();
        }
    }

    @Test
    void changedValuesConflict() {
        assertThat(List.of(
                        fieldsConflict("a", "b"),
                        fieldsConflict("a", null),
                        fieldsConflict(1.0, Double.NaN),
                        fieldsConflict(new byte[] {1}, new byte[] {2}),
                        fieldsConflict(List.of(1), List.of(1, 2)),
                        fieldsConflict(Map.of("a", 1), Map.of("b", 1)),
                        fieldsConflict(OldColour.RED, NewColour.GREEN),
                        fieldsConflict(new Outcome.Paid(1), new Outcome.Declined(1))))
                .doesNotContain(false);
    }

    @Test
    void equalValuesAndOtherFormsDoNotConflict() {
        assertThat(List.of(
                        fieldsConflict(1L, 1.0),
                        fieldsConflict(0.1f, 0.1),
                        fieldsConflict(OldColour.RED, NewColour.RED),
                        fieldsConflict(5L, "5 EUR"),
                        fieldsConflict(5L, new Outcome.Paid(5))))
                .doesNotContain(true);
    }
}
