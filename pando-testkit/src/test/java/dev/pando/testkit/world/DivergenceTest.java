package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.CommandRejectedException;
import dev.pando.MachineHaltedException;
import dev.pando.MachineType;
import dev.pando.MemberEvent;
import dev.pando.StateMachine;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.transport.Packet;
import dev.pando.transport.testing.NetworkTap;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members report results that differ, and nothing else. */
@Tag("extended")
final class DivergenceTest {
    private static final MachineType<String, String> TYPE =
            new MachineType<>("counter", Codec.strings(), Codec.strings());

    private final SimulatedCluster cluster = new SimulatedCluster(1);
    private final List<SimulatedMachine> all = new ArrayList<>();
    private final List<Packet> sent = new ArrayList<>();

    private Codec<String> results = Codec.strings();
    private boolean isSnapshotDue;
    private boolean isSnapshotIncomplete;
    private long lastCommandIndex;

    /** Counts its commands. Some commands have results that depend on the member's number. */
    private final class Counter implements StateMachine<String, String> {
        private final int number;
        private long count;

        Counter(int number) {
            this.number = number;
        }

        @Override
        public String apply(CommandContext context, String command) {
            lastCommandIndex = Math.max(lastCommandIndex, context.index());
            count++;
            if (command.equals("throw")) {
                throw new IllegalStateException("Poison.");
            } else if (command.equals("reject") || command.equals("reject on " + number)) {
                throw new CommandRejectedException("Rejected by member " + number + ".");
            } else if (command.equals("wrong everywhere") || command.equals("wrong on " + number)) {
                return count + " on " + number;
            }
            return command.equals("unencodable") ? command : Long.toString(count);
        }

        @Override
        public String query(String query) {
            return Long.toString(count);
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(isSnapshotIncomplete ? 0 : count);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            count = new DataInputStream(in).readLong();
        }
    }

    private static class Strings implements Codec<String> {
        @Override
        public byte[] encode(String value) {
            if (value.equals("unencodable")) {
                throw new IllegalArgumentException("Cannot encode this.");
            }
            return Codec.strings().encode(value);
        }

        @Override
        public String decode(byte[] bytes) {
            return Codec.strings().decode(bytes);
        }
    }

    private MachineType<String, String> type() {
        return new MachineType<>(TYPE.name(), TYPE.commands(), results);
    }

    private void add() {
        int number = all.size();
        SimulatedMachine machine = cluster.machine();
        machine.tune(options -> options.machine(type(), () -> new Counter(number))
                .segmentBytes(8192)
                .compaction(situation -> isSnapshotDue));
        if (all.isEmpty()) {
            cluster.up(machine, MemberBootstrap.Intent.START);
        } else {
            cluster.up(machine, MemberBootstrap.Intent.JOIN, all.get(0));
        }
        all.add(machine);
    }

    private void start(int members) {
        for (int i = 0; i < members; i++) {
            add();
        }
        cluster.runFor(3_000);
    }

    private CompletableFuture<String> submit(String command) {
        return member(all.get(0)).machine(type()).submitAsync(command);
    }

    /** Returns the command's index. */
    private long apply(String command) {
        cluster.await(submit(command).handle((result, failure) -> true));
        return lastCommandIndex;
    }

    private void applyMany(int count) {
        cluster.await(CompletableFuture.allOf(
                Stream.generate(() -> submit("count")).limit(count).toArray(CompletableFuture<?>[]::new)));
    }

    private void snapshotAll() {
        isSnapshotDue = true;
        cluster.runFor(4_500);
        isSnapshotDue = false;
    }

    private void restart(int number) {
        all.get(number).kill();
        resume(number);
    }

    private void resume(int number) {
        cluster.up(all.get(number), MemberBootstrap.Intent.RESUME);
    }

    private void recordPacketsTo(SimulatedMachine machine) {
        cluster.network().tap(new NetworkTap() {
            @Override
            public long sent(String from, String to, Packet packet) {
                if (to.equals(machine.host())) {
                    sent.add(packet);
                }
                return 0;
            }

            @Override
            public void arrived(long number) {}
        });
    }

    private MemberId id(int number) {
        return member(all.get(number)).self().id();
    }

    private List<MemberEvent> events(int number) {
        return member(all.get(number)).status().events().stream()
                .filter(event -> event.kind() == MemberEvent.Kind.DIVERGED)
                .toList();
    }

    private List<Long> gauges() {
        return all.stream()
                .map(machine -> member(machine).status().vitals().divergedMachines())
                .toList();
    }

    private void assertNoAlarm() {
        cluster.runFor(6_000);
        assertThat(all)
                .allSatisfy(machine -> assertThat(events(all.indexOf(machine))).isEmpty());
        assertThat(gauges()).containsOnly(0L);
    }

    /** Asserts that each member has reported one divergence within 4.5 s, and names the same odd one out. */
    private void assertAllName(int odd) {
        cluster.runFor(4_500);
        for (int number = 0; number < all.size(); number++) {
            assertThat(events(number)).map(MemberEvent::about).containsExactly(Optional.of(id(odd)));
        }
        assertThat(gauges()).containsOnly(1L);
    }

    private String message(long index, String sides, String outcome) {
        return "State machine counter has diverged: the result of entry " + index + " differs between " + sides
                + ". " + outcome + " Make the state machine deterministic and its snapshot complete."
                + " If the members run different releases, check that the new one raises MachineType.withVersion,"
                + " and keeps the old behaviour while context.version() is lower."
                + " If only the encoding of equal results differs, override Codec.resultChecksum.";
    }

    @Test
    void oneWrongResultInAnIdleClusterIsReportedWithItsIndexAndTheOddOneOut() throws Exception {
        start(3);
        applyMany(10);
        try (MemberLogCapture lines = new MemberLogCapture()) {
            long index = apply("wrong on 2");

            assertAllName(2);

            String odd = "member " + id(2).brief();
            String outcome = "The odd one out is " + odd + ". It halts if a majority of the voters contradicts it.";
            String onFirst = message(index, "members " + id(0).brief() + ", " + id(1).brief() + " and " + odd, outcome);
            String others =
                    Stream.of(id(0), id(1)).sorted().map(MemberId::brief).collect(Collectors.joining(", "));
            assertThat(events(0)).map(MemberEvent::detail).containsExactly(onFirst);
            assertThat(events(2))
                    .map(MemberEvent::detail)
                    .containsExactly(message(index, odd + " and members " + others, outcome));
            assertThat(lines.take())
                    .hasSize(4) // a report on each member, and the halt
                    .allMatch(line -> line.contains("ERROR"))
                    .anyMatch(line -> line.contains(onFirst));
        }
    }

    @Test
    void twoMembersCannotTellWhichIsWrong() {
        start(2);
        long index = apply("wrong on 1");
        cluster.runFor(4_500);

        String sides = "member " + id(0).brief() + " and member " + id(1).brief();
        assertThat(events(0))
                .map(MemberEvent::detail)
                .containsExactly(message(index, sides, "The alarm in `pando status` says what to do."));
        assertThat(events(1)).map(MemberEvent::about).containsExactly(Optional.of(id(0)));
    }

    @Test
    void aRejectionOnOneMemberIsAMismatch() {
        start(3);
        apply("reject on 1");
        assertAllName(1);
    }

    @Test
    void aWrongResultInABurstIsReportedWithARangeThatContainsIt() {
        start(3);
        applyMany(2_000);
        long index = apply("wrong on 1");
        applyMany(2_000);
        cluster.runFor(4_500);

        assertThat(gauges()).containsOnly(1L);
        assertThat(events(0)).singleElement().satisfies(event -> {
            assertThat(event.about()).contains(id(1));
            String[] range = event.detail()
                    .replaceAll(".* entries (\\d+) to (\\d+) .*", "$1 $2")
                    .split(" ", -1);
            assertThat(index).isBetween(Long.parseLong(range[0]), Long.parseLong(range[1]));
        });
    }

    @Test
    void aMemberThatWasCutOffIsComparedWhenItHasCaughtUp() {
        start(3);
        applyMany(10);
        cluster.cutOff(all.get(2), all.subList(0, 2));
        apply("wrong on 2");
        applyMany(2_000);
        cluster.runFor(10_000);
        assertThat(gauges()).containsOnly(0L);

        cluster.network().healAll();
        cluster.runFor(10_000);

        assertThat(gauges()).containsOnly(1L);
    }

    @Test
    void checksumsThatWereLostWithAConnectionAreSentAgain() {
        start(3);
        applyMany(10);
        cluster.runFor(3_000);
        cluster.network().cutBoth(all.get(1).host(), all.get(2).host());
        apply("wrong on 2");
        cluster.runFor(1_500);
        cluster.network().breakConnections(all.get(1).host(), all.get(2).host());
        cluster.network().healAll();
        cluster.runFor(5_000);

        // The leader's alarm raises every gauge, but a member reports an event only for what it has compared itself.
        assertThat(events(1)).map(MemberEvent::about).containsExactly(Optional.of(id(2)));
        assertThat(gauges()).containsOnly(1L);
    }

    @Test
    void anIncompleteSnapshotIsNoticedAtTheFirstCommandAfterARestart() {
        start(3);
        applyMany(100);
        isSnapshotIncomplete = true;
        snapshotAll();
        restart(2);
        assertNoAlarm();

        apply("count");

        assertAllName(2);
    }

    @Test
    void aReadReplicaIsCompared() {
        start(3);
        cluster.await(member(all.get(0)).reconfigureAsync(Reconfiguration.of(new Change.Demote(id(2)))));
        apply("wrong on 2");
        assertAllName(2);
    }

    @Test
    void aLastingDivergenceIsReportedAgainAtGrowingIntervals() {
        start(3);
        for (int second = 0; second < 200; second++) {
            apply("wrong everywhere");
            cluster.runFor(1_000);
        }

        assertThat(events(0)).hasSize(3).noneMatch(event -> event.detail().contains("odd one out"));
    }

    @Test
    void theGaugeFallsWhenTheOddMemberIsRemovedButNotWhenItRestarts() {
        start(3);
        apply("wrong on 2");
        assertAllName(2);
        snapshotAll();
        restart(2);
        applyMany(10);
        cluster.runFor(4_500);
        assertThat(gauges()).containsOnly(1L);

        cluster.await(member(all.get(0)).removeAsync(id(2)));
        all.remove(2);
        cluster.runFor(3_000);

        assertThat(gauges()).containsExactly(0L, 0L);
    }

    @Test
    void aRetiredStateMachineIsNoLongerCounted() {
        start(3);
        apply("wrong on 2");
        assertAllName(2);

        cluster.await(member(all.get(0)).retireAsync(TYPE.name()));
        cluster.runFor(3_000);

        assertThat(gauges()).containsOnly(0L);
    }

    @Test
    void restartsAndInstalledSnapshotsRaiseNoAlarmAndDoNotEndTheCheck() {
        start(3);
        applyMany(100);
        snapshotAll();
        applyMany(100);
        cluster.runFor(3_000);
        restart(1);
        applyMany(100);
        assertNoAlarm();
        cluster.cutOff(all.get(2), all.subList(0, 2));
        applyMany(2_000);
        cluster.runFor(30_000);
        snapshotAll();
        applyMany(100);
        cluster.network().healAll();
        add();
        applyMany(100);
        assertNoAlarm();
        assertThat(cluster.sources(all.get(2))).isNotEmpty();
        assertThat(cluster.sources(all.get(3))).isNotEmpty();

        apply("wrong on 2");

        assertAllName(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"throw", "unencodable"})
    void aHaltAndASkipRaiseNoAlarmAndDoNotEndTheCheck(String poison) {
        results = new Strings();
        start(3);
        applyMany(100);
        snapshotAll();
        applyMany(100);
        all.get(2).kill();
        long index = ((MachineHaltedException) cluster.failureOf(submit(poison))).index();
        cluster.failureOf(submit("count"));
        cluster.runFor(3_000);
        cluster.await(member(all.get(0)).forceSkipAsync(index));
        applyMany(100);
        resume(2);
        assertNoAlarm();

        apply("wrong on 1");

        assertAllName(1);
    }

    @Test
    void aStateMachineThatIsAddedLaterRaisesNoAlarmAndIsCompared() {
        MachineType<String, String> later = new MachineType<>("later", Codec.strings(), Codec.strings());
        start(3);
        applyMany(100);
        snapshotAll();
        for (int next = 0; next < all.size(); next++) {
            int number = next;
            all.get(number)
                    .tune(options -> options.machine(type(), () -> new Counter(number))
                            .machine(later, () -> new Counter(number)));
            restart(number);
            applyMany(10);
            cluster.runFor(2_000);
        }
        cluster.await(member(all.get(0)).machine(later).submitAsync("count"));
        assertNoAlarm();

        cluster.await(member(all.get(0)).machine(later).submitAsync("wrong on 1"));

        assertAllName(1);
        assertThat(events(0).get(0).detail()).startsWith("State machine later has diverged");
    }

    @Test
    void theReasonForARejectionMayDiffer() {
        start(3);
        apply("reject");
        assertNoAlarm();
    }

    @Test
    void aConstantChecksumComparesOnlyRejections() {
        results = new Strings() {
            @Override
            public long resultChecksum(byte[] encoded) {
                return 0;
            }
        };
        start(3);
        apply("wrong everywhere");
        assertNoAlarm();

        apply("reject on 1");

        assertAllName(1);
    }

    @Test
    void anIdleClusterSendsNoChecksumsOnceItHasCompared() {
        start(3);
        recordPacketsTo(all.get(1));
        applyMany(10);
        cluster.runFor(4_500);
        assertThat(sent).hasAtLeastOneElementOfType(Packet.Checksums.class);

        sent.clear();
        cluster.runFor(30_000);

        assertThat(sent).doesNotHaveAnyElementsOfTypes(Packet.Checksums.class);
    }
}
