package dev.pando.campaigns.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.CompactionPolicy;
import dev.pando.MemberEvent;
import dev.pando.Raft;
import dev.pando.testkit.world.LastValue;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A host's disk may be far smaller than the logs that the compaction policy allows. The host must then compact early,
 * before the disk is full.
 *
 * <p>It compacts its largest logs once the logs take over a quarter of their own size plus the free space. A disk
 * counts as full below 1 MiB of free space, until 2 MiB are free again.
 */
@Tag("extended")
final class DiskPressureTest {
    private static final int MIB = 1 << 20;
    private static final byte[] VALUE = new byte[16 << 10];

    private HostScenario scenario;

    /** Starts each group on all hosts. A group named "never" has a policy that forbids compaction. */
    private void start(int hosts, List<String> groups) {
        scenario = HostScenario.of(
                hosts,
                /* seed= */ 1,
                Raft.options(),
                group -> group.equals("never")
                        ? LastValue.OPTIONS.compaction(CompactionPolicy.never())
                        : LastValue.OPTIONS);
        groups.forEach(group -> scenario.grow(group));
    }

    /** Sets the disk's capacity until the next call. Later writes use up the free bytes. */
    private static void leaveFree(SimulatedHost host, long bytes) {
        host.disk().setCapacity(host.disk().used() + bytes);
    }

    /** Writes this many bytes to each group. Submits all commands at once, and then waits for them. */
    private void write(List<String> groups, int bytesEach) {
        List<CompletableFuture<?>> writes = new ArrayList<>();
        for (int i = 0; i < bytesEach / VALUE.length; i++) {
            groups.forEach(group -> writes.add(HostScenario.member(scenario.host(0), group)
                    .machine(LastValue.TYPE)
                    .submitAsync(VALUE)));
        }
        writes.forEach(scenario::await);
    }

    private static long countEvents(SimulatedHost host, String group, MemberEvent.Kind kind) {
        return HostScenario.member(host, group).status().events().stream()
                .filter(event -> event.kind() == kind)
                .count();
    }

    @Test
    @Tag("slow")
    void manySmallLogsNeverFillTheDisk() {
        List<String> groups = IntStream.range(0, 40).mapToObj(i -> "g" + i).toList();
        start(1, groups);
        leaveFree(scenario.host(0), 16 * MIB);

        for (int round = 0; round < 40; round++) {
            write(groups, VALUE.length);
        }

        assertThat(groups).allMatch(group -> countEvents(scenario.host(0), group, MemberEvent.Kind.FULL_DISK) == 0);
    }

    @Test
    void aFollowerWithASmallDiskCompactsAlone() {
        start(2, List.of("a"));
        leaveFree(scenario.host(1), 4 * MIB);

        for (int round = 0; round < 48; round++) {
            write(List.of("a"), MIB / 8);
        }

        assertThat(countEvents(scenario.host(1), "a", MemberEvent.Kind.FULL_DISK))
                .isZero();
        assertThat(countEvents(scenario.host(1), "a", MemberEvent.Kind.SNAPSHOT_TAKEN))
                .isBetween(2L, 16L);
        assertThat(countEvents(scenario.host(0), "a", MemberEvent.Kind.SNAPSHOT_TAKEN))
                .isZero();
    }

    @Test
    void theLargestIdleLogIsCompactedOnceWhenOtherFilesFillTheDisk() {
        List<String> groups = List.of("small", "large", "never");
        start(1, groups);
        SimulatedHost host = scenario.host(0);
        write(List.of("small"), MIB / 8);
        write(List.of("large", "never"), MIB);
        scenario.awaitSilence();
        long used = host.disk().used();

        leaveFree(host, 2 * MIB);
        scenario.runFor(15_000);

        // Nothing more may happen now: the Raft core takes no step, and no file is added or deleted.
        long steps = scenario.steps("large");
        Set<Path> files = host.disk().files().keySet();
        scenario.runFor(120_000);

        assertThat(host.disk().used()).isLessThan(used - MIB * 3 / 4);
        assertThat(groups.stream().map(group -> countEvents(host, group, MemberEvent.Kind.SNAPSHOT_TAKEN)))
                .containsExactly(0L, 1L, 0L);
        assertThat(scenario.steps("large")).isEqualTo(steps);
        assertThat(host.disk().files().keySet()).isEqualTo(files);
    }

    /** The spare voters are the number of voters that a group can lose and still commit. */
    @Test
    void aQuietGroupCountsNoVoterWithAFullDiskAsSpare() {
        start(3, List.of("a"));
        scenario.awaitSilence();

        leaveFree(scenario.host(2), 0);
        scenario.runFor(3_000);
        assertThat(HostScenario.member(scenario.host(0), "a").status().spareVoters())
                .isZero();

        scenario.awaitSilence();
        leaveFree(scenario.host(2), 8 * MIB);
        scenario.runFor(3_000);
        assertThat(HostScenario.member(scenario.host(0), "a").status().spareVoters())
                .isOne();
    }
}
