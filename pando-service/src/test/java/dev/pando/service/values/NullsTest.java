package dev.pando.service.values;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A request may hold a null only where it says so. */
final class NullsTest {
    @SuppressWarnings("ArrayRecordComponent")
    record Line(String item, @Nullable String note, byte @Nullable [] image) {}

    record Order(Optional<Map<String, List<Line>>> lines) {}

    private static Order orderOf(Line line) {
        return new Order(Optional.of(Map.of("a", Collections.singletonList(line))));
    }

    @Test
    void onlyAMarkedComponentMayBeNull() {
        Nulls.check(orderOf(new Line("tea", null, null)));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Nulls.check(orderOf(new Line(null, null, null))))
                .withMessageContaining("Line.item");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Nulls.check(orderOf(null)))
                .withMessageContaining("Order.lines");
    }
}
