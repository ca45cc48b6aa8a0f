package dev.pando.host.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.HostedGroup;
import dev.pando.core.membership.ClusterId;
import dev.pando.runtime.local.ReplicaView;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ReplicaRotationTest {
    private static List<String> names(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(number -> String.format(Locale.ROOT, "%03d", number))
                .toList();
    }

    private static List<List<String>> fourTurns(int groups, Predicate<String> isWanted) {
        ReplicaRotation rotation = new ReplicaRotation(
                after -> names(0, groups).stream()
                        .filter(name -> name.compareTo(after) > 0)
                        .map(name ->
                                new ReplicaView(name, HostedGroup.State.STOPPED, "", null, ClusterId.UNKNOWN, 0, null)),
                view -> isWanted.test(view.group()));
        return Stream.generate(rotation::next).limit(4).toList();
    }

    @Test
    void everyReplicaGetsItsTurn() {
        assertThat(fourTurns(40, name -> true))
                .containsExactly(names(0, 16), names(16, 32), names(32, 40), names(0, 16));
    }

    @Test
    void aTurnSkipsABoundedNumberOfOtherReplicas() {
        assertThat(fourTurns(600, List.of("255", "599")::contains))
                .containsExactly(List.of("255"), List.of(), List.of("599"), List.of("255"));
    }
}
