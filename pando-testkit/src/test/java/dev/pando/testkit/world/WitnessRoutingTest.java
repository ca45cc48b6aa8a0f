package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.pando.Codec;
import dev.pando.Consistency;
import dev.pando.Leadership;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.Peer;
import dev.pando.RaftOptions;
import dev.pando.client.ThreadlessClient;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.transport.Packet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that a witness serves no application, and that clients and members route around it.
 *
 * <p>A witness is a voter that stores the log and snapshots, but runs no state machine. The other members are full
 * members.
 */
@Tag("extended")
final class WitnessRoutingTest {
    /** A sum. Amounts from 100 on require version 1, so those commands also exercise the version check. */
    private static final MachineType<Long, Long> TYPE = new MachineType<>(
                    "sum", Codec.longs().withRequiredVersion(amount -> amount < 100 ? 0 : 1), Codec.longs())
            .withVersion(1);

    private final SimulatedCluster cluster = new SimulatedCluster(/* seed= */ 1);
    private final List<SimulatedMachine> full = cluster.grow(2, options -> options.machine(TYPE, SumMachine::new));
    private final SimulatedMachine witness = cluster.machine();

    WitnessRoutingTest() {
        witness.tune(RaftOptions::witness);
        cluster.up(witness, MemberBootstrap.Intent.JOIN, full.get(0));
        cluster.runFor(5_000);
    }

    @Test
    void theApplicationsCallsFailOnAWitness() {
        Member member = member(witness);
        List<Runnable> calls = List.of(
                () -> member.machine(TYPE),
                () -> member.log().appendAsync(new byte[1]),
                () -> member.log().compactAsync(1, List.of()),
                () -> member.log().listen(1),
                () -> member.log().listenFromSnapshot(),
                () -> member.log().publisher(1, Runnable::run),
                () -> member.sync().barrierAsync(),
                () -> member.openClientSession(Duration.ofMinutes(1)),
                () -> member.clientSession("1"),
                () -> member.skipAsync(1),
                () -> member.postponeDeadlineAsync(1, Duration.ofMinutes(1)));

        for (Runnable call : calls) {
            assertThatIllegalStateException().isThrownBy(call::run).withMessageContaining("is a witness, so it cannot");
        }
    }

    @Test
    void aClientThatKnowsOnlyTheWitnessWritesAndReads() {
        assertThat(cluster.millisUntil(cluster.clientOf(witness).submit(TYPE, 100L)))
                .isLessThan(100);
        for (Consistency consistency : Consistency.values()) {
            assertThat(cluster.await(cluster.clientOf(witness).read(TYPE, 0L, consistency)))
                    .isEqualTo(100);
        }
    }

    @Test
    void aWitnessNeitherServesDataNorForwardsAdminOperations() {
        Change removal = new Change.Remove(member(full.get(1)).self().id());
        Requester client = Requester.sendFrom(
                cluster.machine(),
                witness,
                new Packet.Tail(
                        /* requestId= */ 1, /* fromIndex= */ 1, /* follow= */ false, /* creditBytes= */ 1 << 20),
                new Packet.Retire(/* requestId= */ 2, "sum", /* forwarded= */ false),
                new Packet.Skip(/* requestId= */ 3, /* index= */ 1),
                new Packet.Reconfigure(/* requestId= */ 4, Reconfiguration.of(removal), /* forwarded= */ false));
        cluster.runFor(1_000);

        assertThat(client.responses()).hasSize(4).allSatisfy(response -> {
            Packet.Refusal reason = ((Packet.Refused) response).refusal();
            assertThat(reason.code()).isEqualTo(Packet.Refusal.Code.CLOSED);
            assertThat(reason.leader()).isEqualTo(cluster.leader().address());
        });
    }

    /** Makes the witness lead, and returns the full member that needs about a second to catch up with it. */
    private SimulatedMachine electWitness() {
        SimulatedMachine behind = full.get(1);
        behind.kill();
        for (int i = 0; i < 400; i++) {
            cluster.await(member(full.get(0)).machine(TYPE).submitAsync(0L));
        }
        full.get(0).kill();
        cluster.network().bandwidth(witness.host(), behind.host(), 20_000);
        cluster.up(behind, MemberBootstrap.Intent.RESUME);
        Optional<Peer> leader = Optional.of(member(witness).self());
        cluster.runUntil(() -> member(behind).term().leader().equals(leader), 30_000, "the witness leads");
        return behind;
    }

    @Test
    void commandsSentWhileTheWitnessLeadsAreAppliedOnceInTheNextTerm() {
        ThreadlessClient withSession = cluster.clientOf(full.get(1));
        cluster.await(withSession.submit(TYPE, 0L));
        List<Leadership> announced = new ArrayList<>();
        member(witness).onLeadership(leadership -> leadership.ifPresent(announced::add));
        SimulatedMachine behind = electWitness();
        long witnessTerm = member(witness).term().number();

        cluster.await(CompletableFuture.allOf(
                member(behind).machine(TYPE).submitAsync(1L),
                cluster.clientOf(witness).submit(TYPE, 10L),
                withSession.submit(TYPE, 100L)));

        assertThat(cluster.await(withSession.read(TYPE, 0L, Consistency.LINEARIZABLE)))
                .isEqualTo(111);

        // The witness has appended only the entry that begins its term.
        assertThat(cluster.readAll(behind))
                .filteredOn(entry -> entry.term() == witnessTerm)
                .hasSize(1);
        assertThat(announced).isEmpty();
    }

    @Test
    void aClientsRequestOutlastsTheWitnessesTermWithoutARejection() {
        SimulatedMachine behind = electWitness();

        Requester client = Requester.sendFrom(
                cluster.machine(),
                behind,
                new Packet.OpenSession(
                        /* requestId= */ 1,
                        /* session= */ 77,
                        /* owner= */ null,
                        /* ttlMs= */ 60_000,
                        /* forwarded= */ false));
        cluster.runUntil(() -> !client.responses().isEmpty(), 30_000, "a response");

        assertThat(client.responses()).singleElement().isInstanceOf(Packet.SessionOpened.class);
        assertThat(cluster.leader()).isSameAs(behind);
    }
}
