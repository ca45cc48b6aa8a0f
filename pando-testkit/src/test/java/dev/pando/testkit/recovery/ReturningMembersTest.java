package dev.pando.testkit.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.ClusterReplacedException;
import dev.pando.Consistency;
import dev.pando.InvalidDataException;
import dev.pando.NotDoneException;
import dev.pando.Peer;
import dev.pando.Recovery;
import dev.pando.RemovedException;
import dev.pando.client.ThreadlessClient;
import dev.pando.client.connection.KnownAddresses;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.testkit.fault.FaultListener;
import dev.pando.testkit.situation.SituationCounter;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What happens when a recovered cluster and its predecessor both run, on virtual time. */
@Tag("slow")
final class ReturningMembersTest {
    private final World world = new World(1);
    private final Site site =
            new Site(world, 1_000, new NoTrace(), machine -> {}, new SituationCounter(first -> {}), found -> {
                throw found;
            });
    private final ClusterOperator operator = new ClusterOperator(site);
    private final Node a = addMember();
    private final Node b = addMember();
    private final Node c = addMember();
    private final ClusterId old = a.generation.cluster;

    private static final class NoTrace implements FaultListener {
        @Override
        public void happened(SimulatedMachine machine, String what) {}

        @Override
        public void lasting(SimulatedMachine machine, String what, long nanos, Runnable heal) {}
    }

    private Node addMember() {
        Node node = site.add();
        if (site.addresses().size() == 1) {
            node.bootstrap();
        } else {
            node.join(null);
        }
        pass(3);
        return node;
    }

    private void pass(int seconds) {
        for (int i = 0; i < 10 * seconds; i++) {
            world.time().runFor(100_000_000);
            site.observe();
        }
    }

    private void start(Node... nodes) {
        List.of(nodes).forEach(Node::start);
        pass(5);
    }

    private void recover(Node node) {
        List.of(a, b, c).forEach(Node::stop);
        assertThat(operator.commands.recover(node)).isTrue();
        pass(3);
    }

    private Node copyOf(Node node) {
        Node copy = site.add();
        copy.load(node.image());
        return copy;
    }

    private void separate(Node node, Node... others) {
        site.firewallUntilNanos = Node.NEVER;
        for (Node other : others) {
            world.network().cut(node.machine.host(), other.machine.host());
            world.network().cut(other.machine.host(), node.machine.host());
        }
    }

    private static KnownAddresses via(Node... nodes) {
        return new KnownAddresses(Stream.of(nodes).map(Node::address).toList());
    }

    private ThreadlessClient client(KnownAddresses addresses) {
        List<ThreadlessClient> started = new ArrayList<>();
        world.machine(new SimulatedMachine.Owner() {})
                .startClient((loop, transport) ->
                        started.add(new ThreadlessClient(loop, transport, site.ids, addresses, 60_000)));
        return started.get(0);
    }

    /** Returns the failure of a read, or null. */
    private Throwable read(ThreadlessClient client) {
        CompletableFuture<byte[]> read = client.read(IdSet.DATA, 0L, Consistency.LINEARIZABLE);
        pass(5);
        assertThat(read).isDone();
        return read.handle((ids, failure) -> failure).join();
    }

    private static void assertDisplaced(String why, Node... nodes) {
        for (Node node : nodes) {
            assertThat(node.failure)
                    .isInstanceOf(InvalidDataException.class)
                    .hasMessageContainingAll(why, "is kept", "pando join");
        }
    }

    @Test
    void returnedMajorityStopsAndStaysStoppedWithoutTheSuccessor() {
        recover(a);
        start(b, c);
        a.stop();
        start(b, c);

        assertDisplaced("replaced by " + a.generation, b, c);
    }

    @Test
    void memberThatJoinedLaterStopsAMajorityThatDoesNotKnowItsAddress() {
        a.stop();
        a.machine.move();
        recover(a);
        Node later = addMember();
        a.stop();
        later.stop();
        start(later, b, c);

        assertDisplaced("replaced by " + a.generation, b, c);
    }

    @Test
    void displacedDataCanBeRecovered() {
        recover(a);
        start(b);
        try (Recovery plan = b.openRecovery(Node.DATA)) {
            assertThat(plan.displacedBy()).contains(a.generation.cluster);
            assertThat(plan.givenUp()).extracting(Peer::address).containsExactlyInAnyOrder(a.address(), c.address());
        }

        recover(b);

        assertThat(b.canCommit()).isTrue();
    }

    @Test
    void recoveryBesideARunningMajorityStopsAtItsFirstStart() {
        operator.commands.recover(a);
        pass(5);

        assertDisplaced(old + ", which is still running", a);
        assertThat(site.nodes(Node::canCommit)).containsExactly(b, c);
    }

    @Test
    void copyThatStartedAloneStopsOnceItsOriginalHasAQuorum() {
        Node copy = copyOf(a);
        recover(copy);
        copy.stop();
        start(copy);
        start(a);
        pass(20);
        assertThat(site.serving()).containsExactly(a, copy);
        assertThat(copy.canCommit()).isTrue();

        start(b, c);
        start(copy);

        assertDisplaced(old + ", which is still running", copy);
        assertThat(site.nodes(Node::canCommit)).containsExactly(a, b, c);
    }

    @Test
    void earlierCopyOfAMemberThatWasRecoveredInPlaceIsNoOriginal() {
        Node.Image before = a.image();
        recover(a);
        Node second = addMember();
        Node third = addMember();
        a.load(before);
        start(a, b, c);

        assertDisplaced("replaced by " + second.generation, a, b, c);
        assertThat(site.nodes(Node::canCommit)).containsExactly(second, third);
    }

    @Test
    void newClientAndEmptyMemberChooseTheSuccessorOfAMajorityThatCannotKnowOfIt() {
        recover(c);
        separate(c, a, b);
        start(a, b);
        KnownAddresses addresses = via(a, b, c);

        assertThat(read(client(addresses))).isNull();
        assertThat(addresses.cluster()).isEqualTo(c.generation.cluster);
        assertThat(a.canCommit()).isTrue();
        assertThat(addMember().generation).isSameAs(c.generation);
    }

    @Test
    void clientThatHasMetTheSuccessorNeverGoesBack() {
        ThreadlessClient client = client(via(a, b, c));
        assertThat(read(client)).isNull();
        recover(a);
        assertThat(read(client)).isInstanceOf(ClusterReplacedException.class);
        a.stop();
        start(b, c);

        assertThat(b.canCommit()).isTrue();
        assertThat(read(client)).isInstanceOf(ClusterReplacedException.class);
    }

    @Test
    void clientOfTwoRecoveriesFailsAndNamesBoth() {
        recover(a);
        recover(b);
        start(a);

        assertThat(read(client(via(a, b))))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContainingAll(a.generation.cluster + " at " + a, b.generation.cluster + " at " + b);
    }

    @Test
    void clientDoesNotChooseAnUnrelatedClusterWhileAKnownSuccessorIsDown() {
        operator.backUp();
        recover(a);
        separate(a, b, c);
        Node unrelated = site.add();
        operator.commands.restore(unrelated);
        start(b, c);
        ThreadlessClient client = client(via(unrelated, a, b));
        assertThat(read(client)).isInstanceOf(NotDoneException.class);

        a.stop();
        pass(5);

        assertThat(read(client)).hasMessageContainingAll(old + " at " + b, "at " + unrelated);
    }

    @Test
    void removedMemberStopsAlthoughNewMembersHaveAllAddressesThatItKnows() {
        a.stop();
        pass(5);
        site.add().join(a.status.self());
        pass(10);
        for (Node node : List.of(b, c)) {
            MemberId replaced = node.status.self();
            node.wipe();
            pass(5);
            node.join(replaced);
            pass(10);
        }

        start(a);

        assertThat(a.failure).isInstanceOf(RemovedException.class);
    }

    @Test
    void copyStopsAtItsFirstStartIfItReachesOneMemberThatCanCommit() {
        Node copy = copyOf(a);
        a.stop();
        pass(5);
        separate(copy, c);

        operator.commands.recover(copy);
        pass(5);

        assertDisplaced(old + ", which is still running", copy);
        assertThat(site.nodes(Node::canCommit)).containsExactly(b, c);
    }

    @Test
    void clientDoesNotTrustAPossibleCopyWhileItsPredecessorRunsWithoutTheOriginal() {
        Node copy = copyOf(a);
        recover(copy);
        separate(copy, b, c);
        start(b, c);

        assertThat(read(client(via(b, copy)))).hasMessageContainingAll(old + " at " + b, "at " + copy);
    }

    @Test
    void membersThatACopyHasDisplacedNameTheRemedyThatKeepsTheirWrites() {
        Node copy = copyOf(a);
        CompletableFuture<byte[]> write = client(via(b)).submit(IdSet.DATA, 7L);
        pass(3);
        assertThat(write).isCompleted();
        recover(copy);
        start(b, c);
        assertDisplaced("`pando recover`", b, c);

        copy.stop();
        recover(b);
        CompletableFuture<byte[]> read = client(via(b)).read(IdSet.DATA, 0L, Consistency.LINEARIZABLE);
        pass(3);

        assertThat(read).isCompletedWithValueMatching(ids -> BitSet.valueOf(ids).get(7));
    }

    @Test
    void clientDoesNotTrustACopyWhoseOriginalRunsAtAnAddressThatItWasNotGiven() {
        Node copy = copyOf(a);
        recover(copy);
        separate(copy, a, b, c);
        start(a, b, c);

        assertThat(read(client(via(copy, b))))
                .hasMessageContainingAll(old.toString(), copy.generation.cluster.toString());
    }
}
