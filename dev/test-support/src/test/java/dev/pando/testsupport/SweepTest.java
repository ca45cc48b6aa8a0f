package dev.pando.testsupport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SweepTest {
    private static final int SEEDS = 20;
    private static final int WINDOW_SIZE = 3;
    private static final int WINDOWS_TO_COVER_ALL = 7;

    @Test
    void windowsOfSuccessiveOffsetsCoverEverySeed() {
        int firstOffset = 1_234;

        int[] tried = IntStream.range(firstOffset, firstOffset + WINDOWS_TO_COVER_ALL)
                .flatMap(offset -> Arrays.stream(Sweep.window(SEEDS, WINDOW_SIZE, offset)))
                .distinct()
                .sorted()
                .toArray();

        assertThat(tried).isEqualTo(IntStream.range(0, SEEDS).toArray());
    }

    @Test
    void windowContinuesAtZeroAfterTheLastSeed() {
        assertThat(Sweep.window(SEEDS, WINDOW_SIZE, 6)).containsExactly(18, 19, 0);
    }

    @Test
    void windowOfAHugeOrNegativeOffsetStaysInRange() {
        assertThat(Sweep.window(SEEDS, WINDOW_SIZE, Integer.MAX_VALUE)).containsExactly(1, 2, 3);
        assertThat(Sweep.window(SEEDS, WINDOW_SIZE, -1)).containsExactly(17, 18, 19);
    }

    /** Offset 9 starts at case 9 mod 7 = 2. Its window of 2 among 5 seeds starts at 9 * 2 mod 5 = 3. */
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

    /** Runs {@link PrintSamples} in a new JVM, because {@link Sweep} reads its properties only once. */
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
