package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.InvalidDataException;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.runtime.offline.DuplicateOverride;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Of two processes with one member's data, the one at the registered address continues and the other stops. */
@Tag("slow")
final class CopiedDirectoryTest implements SimulatedMachine.Owner {
    private final SimulatedCluster cluster = SimulatedCluster.of(3, 1);
    private final SimulatedMachine leader = cluster.leader();
    private final SimulatedMachine original = cluster.othersThan(leader).get(0);
    private final SimulatedMachine third = cluster.othersThan(leader, original).get(0);
    private final MemberId id = SimulatedCluster.member(original).self().id();

    /** The failures with which members have stopped. */
    private final Map<SimulatedMachine, Throwable> failures = new HashMap<>();

    private final SimulatedMachine copy = cluster.machine(this);

    @Override
    public void stopped(SimulatedMachine machine, @Nullable Throwable cause) {
        if (cause != null) {
            failures.put(machine, cause);
        }
    }

    /** Copies the original's files while it is down, and then resumes it. */
    private void copyAndResume() throws IOException {
        original.crash();
        copyFiles();
        cluster.up(original, MemberBootstrap.Intent.RESUME);
    }

    private void copyFiles() throws IOException {
        SavedDirectory.of(original).putOn(copy);
    }

    private void assertStops(SimulatedMachine machine, String... messageParts) {
        cluster.runUntil(() -> failures.containsKey(machine), 20_000, machine + " stops");
        assertThat(failures.get(machine))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContainingAll(messageParts)
                .hasMessageContaining("A data directory must not be used twice or copied");
    }

    private void assertKeepsRunning(SimulatedMachine machine) {
        cluster.await(SimulatedCluster.append(machine, "still here"));
        cluster.runFor(10_000);
        assertThat(failures).doesNotContainKey(machine);
        assertThat(SimulatedCluster.member(leader).roster().voters())
                .contains(SimulatedCluster.member(machine).self());
    }

    @Test
    void copyThatReachesOnlyTheOriginalStops() throws IOException {
        copyAndResume();
        cluster.cutOff(copy, List.of(leader, third));
        copy.start(MemberBootstrap.Intent.RESUME, List.of());
        assertStops(copy, "Member " + id + " is already running at " + original.address());
        assertKeepsRunning(original);
    }

    @Test
    void copyThatReachesOnlyOtherMembersStops() throws IOException {
        copyAndResume();
        cluster.cutOff(copy, List.of(original));
        copy.start(MemberBootstrap.Intent.RESUME, List.of());
        assertStops(copy, "Member " + id + " is already running at its registered address");
        assertKeepsRunning(original);
    }

    @Test
    void originalStopsOnceTheCopysAddressIsRegistered() throws IOException {
        original.crash();
        copyFiles();
        cluster.up(copy, MemberBootstrap.Intent.RESUME);
        cluster.runUntil(
                () -> SimulatedCluster.member(leader)
                        .roster()
                        .voters()
                        .contains(SimulatedCluster.member(copy).self()),
                20_000,
                "the copy is known at its address");
        original.start(MemberBootstrap.Intent.RESUME, List.of());
        cluster.runUntil(() -> original.member() == null, 20_000, "the original stops");
        assertKeepsRunning(copy);
    }

    @Test
    void movedMemberOutlastsAPeerThatStillKnowsItAtTheOriginalsAddress() throws IOException {
        cluster.up(cluster.machine(), MemberBootstrap.Intent.JOIN, leader);
        cluster.up(cluster.machine(), MemberBootstrap.Intent.JOIN, leader);
        third.crash();
        original.crash();
        copyFiles();
        cluster.up(copy, MemberBootstrap.Intent.RESUME);
        cluster.runFor(10_000);

        // The third member returns with the original's machine, and meets the copy before it has caught up.
        cluster.cutOff(original, cluster.othersThan(original, third));
        cluster.cutOff(third, cluster.othersThan(original, third, copy));
        original.start(MemberBootstrap.Intent.RESUME, List.of());
        third.start(MemberBootstrap.Intent.RESUME, List.of());
        cluster.runFor(10_000);
        assertThat(failures).isEmpty();
        cluster.network().healAll();

        cluster.runUntil(() -> original.member() == null, 20_000, "the original stops");
        assertKeepsRunning(copy);
    }

    private void assertStaysRefused(SimulatedMachine machine) {
        cluster.runFor(1_000);
        machine.crash();
        assertThat(machine.start(MemberBootstrap.Intent.RESUME, List.of()))
                .hasMessageContainingAll("was refused as a duplicate", "--override-duplicate")
                .hasMessageNotContaining("empty");
    }

    private static boolean override(SimulatedMachine machine) throws IOException {
        return DuplicateOverride.run(machine.disk(), Path.of("/" + machine.host()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refusedCopyStaysRefusedWhileTheOriginalIsDown(boolean isRefusedByAPeer) throws IOException {
        copyAndResume();
        cluster.cutOff(copy, isRefusedByAPeer ? List.of(original) : List.of(leader, third));
        copy.start(MemberBootstrap.Intent.RESUME, List.of());
        assertStops(copy, "was refused as a duplicate");
        original.kill();
        assertStaysRefused(copy);
    }

    @Test
    void overrideDoesNotProtectAgainstTheNextRefusal() throws IOException {
        copyAndResume();
        copy.start(MemberBootstrap.Intent.RESUME, List.of());
        assertStops(copy, "was refused as a duplicate");
        assertStaysRefused(copy);
        failures.clear();

        assertThat(override(copy)).isTrue();
        assertThat(copy.start(MemberBootstrap.Intent.RESUME, List.of())).isNull();

        assertStops(copy, "was refused as a duplicate");
        assertStaysRefused(copy);
    }

    @Test
    void memberThatWasRefusedBecauseACopyStartedFirstReturnsAfterAnOverride() throws IOException {
        copyAndResume();
        original.kill();
        cluster.up(copy, MemberBootstrap.Intent.RESUME);
        cluster.await(SimulatedCluster.append(copy, "through the copy"));
        cluster.runFor(5_000); // until the roster has the copy's address
        original.start(MemberBootstrap.Intent.RESUME, List.of());
        cluster.runUntil(() -> original.member() == null, 20_000, "the original stops");
        assertStaysRefused(original);

        copy.kill();
        leader.kill(); // a leader that knows what the copy has acknowledged would have the original replaced
        cluster.up(leader, MemberBootstrap.Intent.RESUME);
        assertThat(override(original)).isTrue();
        cluster.up(original, MemberBootstrap.Intent.RESUME);

        assertKeepsRunning(original);
    }

    @Test
    void restartedMemberIsNotMistakenForACopy() {
        for (int i = 0; i < 20; i++) {
            original.kill();
            cluster.up(original, MemberBootstrap.Intent.RESUME);
            cluster.await(SimulatedCluster.append(original, "again " + i));
        }
        assertThat(failures).isEmpty();
    }

    @Test
    void movedMemberIsNotMistakenForACopy() {
        for (int i = 0; i < 20; i++) {
            original.kill();
            original.move();
            cluster.up(original, MemberBootstrap.Intent.RESUME);
            cluster.await(SimulatedCluster.append(original, "again " + i));
        }
        cluster.runUntil(
                () -> SimulatedCluster.member(leader)
                        .roster()
                        .voters()
                        .contains(SimulatedCluster.member(original).self()),
                20_000,
                "the roster has the latest address");
    }
}
