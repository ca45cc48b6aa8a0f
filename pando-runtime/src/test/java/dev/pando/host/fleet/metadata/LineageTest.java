package dev.pando.host.fleet.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.ClusterId;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LineageTest {
    @Test
    void fleetDecidesOnlyForItselfAndTheFleetsThatItHasSucceeded() {
        ClusterId own = new ClusterId(1, 1);
        ClusterId merged = new ClusterId(2, 2);
        ClusterId rebuilt = new ClusterId(3, 3);
        ClusterId unrelated = new ClusterId(4, 4);
        Lineage lineage =
                new Lineage(own, /* isDeclared= */ false, ClusterId.UNKNOWN, List.of(merged), List.of(rebuilt));

        assertThat(List.of(own, merged, rebuilt, unrelated))
                .filteredOn(lineage::decidesFor)
                .containsExactly(own, merged, rebuilt);
    }
}
