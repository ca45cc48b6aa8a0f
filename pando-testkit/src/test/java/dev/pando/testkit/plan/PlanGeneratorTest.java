package dev.pando.testkit.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testkit.FaultKind;
import dev.pando.testkit.LogUse;
import dev.pando.testkit.SimulationOptions;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
final class PlanGeneratorTest {
    private static final SimulationOptions DEFAULT = SimulationOptions.DEFAULT;

    @Test
    void frequentKindsMakeUpMostFaults() {
        assertThat(shareOfTheMembership(DEFAULT)).isBetween(0.20, 0.30);
        assertThat(shareOfTheMembership(DEFAULT.often(FaultKind.MEMBERSHIP))).isBetween(0.60, 0.70);
    }

    @Test
    void otherKindsStillOccurBesideFrequentOnes() {
        EnumSet<FaultKind> ofOtherModes = EnumSet.range(FaultKind.CRASH_IN_REPLAY, FaultKind.TORN_JOURNAL);
        ofOtherModes.addAll(EnumSet.of(FaultKind.DISASTER, FaultKind.OPERATOR_ACTION));
        assertThat(EnumSet.copyOf(kinds(DEFAULT.often(FaultKind.MEMBERSHIP))))
                .isEqualTo(EnumSet.complementOf(ofOtherModes));
    }

    @Test
    void logUseIsRandomUnlessSpecified() {
        assertThat(seedsWithMachines(DEFAULT)).isBetween(90L, 150L);
        assertThat(seedsWithMachines(DEFAULT.logUse(LogUse.MACHINES))).isEqualTo(300);
        assertThat(seedsWithMachines(DEFAULT.logUse(LogUse.RAW))).isZero();
    }

    @Test
    void mistakesAreAddedToTheOtherFaultsWithoutChangingThem() {
        SimulationOptions without = DEFAULT.faults(EnumSet.complementOf(EnumSet.copyOf(FaultKind.MISTAKES)));
        assertThat(kinds(DEFAULT).stream().filter(kind -> !FaultKind.MISTAKES.contains(kind)))
                .containsExactlyElementsOf(kinds(without));
    }

    @Test
    void aRawLogGetsOnlyTheMistakesThatNeedNoStateMachines() {
        assertThat(EnumSet.copyOf(kinds(DEFAULT.logUse(LogUse.RAW).faults(FaultKind.MISTAKES))))
                .containsExactly(FaultKind.MISMATCHED_RESUME, FaultKind.MISMATCHED_JOIN);
    }

    private static long seedsWithMachines(SimulationOptions options) {
        return LongStream.rangeClosed(1, 300)
                .filter(seed -> PlanGenerator.generate(options, seed).workload().hasMachines())
                .count();
    }

    private static double shareOfTheMembership(SimulationOptions options) {
        return kinds(options).stream()
                .filter(kind -> !FaultKind.MISTAKES.contains(kind))
                .mapToInt(kind -> FaultKind.MEMBERSHIP.contains(kind) ? 1 : 0)
                .average()
                .orElseThrow();
    }

    private static List<FaultKind> kinds(SimulationOptions options) {
        return LongStream.rangeClosed(1, 300)
                .boxed()
                .flatMap(seed -> PlanGenerator.generate(options, seed).faults().stream())
                .map(PlannedFault::kind)
                .toList();
    }
}
