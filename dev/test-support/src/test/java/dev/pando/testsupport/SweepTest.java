package dev.pando.testsupport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SweepTest {
    @Test
    void windowsOfSuccessiveOffsetsCoverEverySeed() {
        int firstOffset = 1_234;

        int[] tried = IntStream.range(firstOffset, firstOffset + 7)
                .flatMap(offset -> Arrays.stream(Sweep.window(20, 3, offset)))
                .distinct()
                .sorted()
                .toArray();

        assertThat(tried).isEqualTo(IntStream.range(0, 20).toArray());
    }

    @Test
    void windowContinuesAtZeroAfterTheLastSeed() {
        assertThat(Sweep.window(20, 3, 6)).containsExactly(18, 19, 0);
    }

    @Test
    void windowOfAHugeOrNegativeOffsetStaysInRange() {
        assertThat(Sweep.window(20, 3, Integer.MAX_VALUE)).containsExactly(1, 2, 3);
        assertThat(Sweep.window(20, 3, -1)).containsExactly(17, 18, 19);
    }

    @Test
    void sampledBuildTriesEverySeventhCaseFromItsOffset() throws Exception {
        assertThat(printedBy("-Dpando.quick=true", "-Dpando.sampleOffset=9"))
                .containsExactly("first 20, step 70", "[2, 9]", "[3, 4]");
    }

    @Test
    void fullBuildTriesEveryCaseWhateverTheOffset() throws Exception {
        assertThat(printedBy("-Dpando.quick=false", "-Dpando.sampleOffset=9"))
                .containsExactly("first 0, step 10", "[0, 1, 2, 3, 4, 5, 6, 7, 8, 9]", "[0, 1, 2, 3, 4]");
    }

    private static List<String> printedBy(String... properties) throws Exception {
        try (ChildJvm child = ChildJvm.start(List.of(properties), PrintSamples.class)) {
            return child.remainingOutput().lines().toList();
        }
    }

    static final class PrintSamples {
        private PrintSamples() {}

        public static void main(String[] args) {
            System.out.println("first " + Sweep.first(10) + ", step " + Sweep.step(10));
            System.out.println(Arrays.toString(Sweep.seeds(10)));
            System.out.println(Arrays.toString(Sweep.seeds(5, 2)));
        }
    }
}
