package dev.pando.testsupport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SweepTest {
    @Test
    void sampledBuildTriesEverySeventhCase() throws Exception {
        assertThat(printedBy("-Dpando.quick=true")).containsExactly("step 70", "[0, 7]", "[0, 1]");
    }

    @Test
    void fullBuildTriesEveryCase() throws Exception {
        assertThat(printedBy("-Dpando.quick=false"))
                .containsExactly("step 10", "[0, 1, 2, 3, 4, 5, 6, 7, 8, 9]", "[0, 1, 2, 3, 4]");
    }

    /** Runs {@link PrintSamples} in a new JVM, because {@link Sweep} reads its properties only once. */
    private static List<String> printedBy(String... properties) throws Exception {
        try (ChildJvm child = ChildJvm.start(List.of(properties), PrintSamples.class)) {
            return child.remainingOutput().lines().toList();
        }
    }

    static final class PrintSamples {
        private PrintSamples() {}

        public static void main(String[] args) {
            System.out.println("step " + Sweep.step(10));
            System.out.println(Arrays.toString(Sweep.seeds(10)));
            System.out.println(Arrays.toString(Sweep.seeds(5, 2)));
        }
    }
}
