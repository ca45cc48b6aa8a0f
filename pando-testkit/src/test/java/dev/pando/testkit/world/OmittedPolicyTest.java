package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.JoinException;
import dev.pando.RaftOptions;
import dev.pando.Roster;
import dev.pando.StartException;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member whose options omit the access policy must not open a cluster that enforces one. */
@Tag("extended")
final class OmittedPolicyTest {

    private final SimulatedCluster cluster = new SimulatedCluster(1);

    private List<SimulatedMachine> grow(UnaryOperator<RaftOptions> options) {
        return cluster.grow(3, options);
    }

    /** Starts a member that must fail to join, without having received an entry or changed the membership. */
    private SimulatedMachine assertRejected(UnaryOperator<RaftOptions> options, SimulatedMachine via) {
        cluster.runFor(3_000);
        Roster before = member(via).roster();
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        SimulatedMachine joiner = cluster.machine(new SimulatedMachine.Owner() {
            @Override
            public void notReady(SimulatedMachine machine, Throwable cause) {
                failure.complete(cause);
            }
        });
        joiner.tune(options);

        assertThat(joiner.start(Intent.JOIN, List.of(via.address()))).isNull();

        assertThat(cluster.await(failure)).isInstanceOf(JoinException.class).hasMessageContaining("--access-file");
        cluster.runFor(3_000);
        assertThat(member(joiner).status().lastIndex()).isZero();
        assertThat(member(via).roster()).isEqualTo(before);
        joiner.kill();
        return joiner;
    }

    private static void assertCannotResume(SimulatedMachine machine) {
        machine.crash();
        machine.tune(UnaryOperator.identity());
        assertThat(machine.start(Intent.RESUME, List.of()))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("--allow-no-policy");
    }

    @Test
    void noKindOfMemberJoinsWithoutAPolicy() {
        SimulatedMachine follower = grow(OmittedPolicyTest::withPolicy).get(1);

        assertRejected(UnaryOperator.identity(), follower);
        assertRejected(RaftOptions::readReplica, follower);
        assertRejected(RaftOptions::witness, follower);
    }

    @Test
    void rejectedReplacementRemovesNothingAndSucceedsWithThePolicy() {
        List<SimulatedMachine> members = grow(OmittedPolicyTest::withPolicy);
        MemberId lost = member(members.get(2)).self().id();
        members.get(2).crash();

        SimulatedMachine joiner = assertRejected(options -> options.replaces(lost), members.get(0));

        joiner.tune(OmittedPolicyTest::withPolicy);
        cluster.up(joiner, Intent.JOIN, members.get(0));
        assertThat(member(joiner).roster().voters())
                .hasSize(3)
                .noneMatch(voter -> voter.id().equals(lost));
    }

    @Test
    void aClusterThatOneMemberHasOpenedAdmitsOthers() {
        List<SimulatedMachine> members = grow(OmittedPolicyTest::withPolicy);
        SimulatedMachine declared = cluster.machine();
        declared.tune(RaftOptions::allowNoPolicy);
        cluster.up(declared, Intent.JOIN, members.get(0));

        cluster.up(cluster.machine(), Intent.JOIN, members.get(1));
    }

    @Test
    void resumingWithoutThePolicyNeedsTheOptionOnce() {
        SimulatedMachine follower = grow(OmittedPolicyTest::withPolicy).get(1);

        assertCannotResume(follower);
        assertCannotResume(follower);

        cluster.restart(follower, RaftOptions::allowNoPolicy);
        cluster.restart(follower, UnaryOperator.identity());
    }

    @Test
    void onlyTheLatestModeOfTheAccessFileCounts(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("access.policy"), "mode audit");
        List<SimulatedMachine> members = grow(options -> options.accessFile(file));
        cluster.up(cluster.machine(), Intent.JOIN, members.get(0));
        cluster.restart(members.get(0), UnaryOperator.identity());

        Files.writeString(file, "mode enforce");
        cluster.runFor(3_000);
        assertCannotResume(members.get(1));

        Files.writeString(file, "mode audit");
        cluster.runFor(3_000);
        cluster.restart(members.get(2), UnaryOperator.identity());
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void anEmptyPeerWithoutThePolicyIsRejectedWhicheverBootstraps(int number) {
        SupervisedPeers peers = new SupervisedPeers(3, /* seed= */ 1);
        SimulatedMachine open = peers.machines.get(number);
        peers.cluster.othersThan(open).forEach(machine -> peers.configure(machine, OmittedPolicyTest::withPolicy));

        peers.machines.forEach(peers::run);
        peers.cluster.runFor(15_000);

        assertThat(peers.takeFailures())
                .isNotEmpty()
                .allSatisfy(failure -> assertThat(failure).hasStackTraceContaining("--access-file"));
        open.kill();
        peers.configure(open, number == 0 ? RaftOptions::allowNoPolicy : OmittedPolicyTest::withPolicy);
        peers.runAllUntilFormed();
    }

    @Test
    void noMemberJoinsWithoutAPolicyDuringARollingRestart() {
        for (SimulatedMachine restarting : grow(OmittedPolicyTest::withPolicy)) {
            restarting.kill();
            SimulatedMachine joiner = cluster.machine(new SimulatedMachine.Owner() {});
            assertThat(joiner.start(Intent.JOIN, List.of(restarting.address()))).isNull();
            assertThat(restarting.start(Intent.RESUME, List.of())).isNull();

            cluster.runUntil(joiner::hasFailedToJoin, 30_000, "the rejection");

            assertThat(member(joiner).status().lastIndex()).isZero();
            joiner.kill();
        }
    }

    @Test
    void anInterruptedJoinDoesNotResumeWithoutThePolicy() {
        SimulatedMachine via = grow(OmittedPolicyTest::withPolicy).get(0);
        SimulatedMachine joiner = cluster.machine();
        joiner.tune(OmittedPolicyTest::withPolicy);
        assertThat(joiner.start(Intent.JOIN, List.of(via.address()))).isNull();

        assertCannotResume(joiner);
        assertThat(joiner.start(Intent.JOIN, List.of(via.address()))).hasMessageContaining("its last run");
    }

    @Test
    void aFullDiskStillRecordsThePolicy(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("access.policy"), "mode audit");
        SimulatedMachine full = grow(options -> options.accessFile(file)).get(1);
        full.disk().setCapacity(full.disk().used());

        Files.writeString(file, "mode enforce");
        cluster.runFor(3_000);

        assertCannotResume(full);
    }

    private static RaftOptions withPolicy(RaftOptions options) {
        return options.authorizer((principal, role, group, machine) -> false);
    }
}
