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

/**
 * A recovery turns one member into a new cluster, the successor. These tests check, on virtual time, what happens when
 * members of the old cluster, the predecessor, run too. A member that stops for that reason is <i>displaced</i>.
 *
 * <p>Each test begins with a cluster of the members a, b and c. A <i>copy</i> is a new machine with a copy of a
 * member's directory, and that member is its <i>original</i>.
 */
@Tag("slow")
final class ReturningMembersTest {
    private static final int ELECTION_TIMEOUT_MS = 1_000;
    private static final long SESSION_TTL_MS = 60_000;
    private static final int SLICES_PER_SECOND = 10;
    private static final long SLICE_NANOS = 1_000_000_000L / SLICES_PER_SECOND;
    private static final int WRITTEN_ID = 7;

    private final World world = new World(/* seed= */ 1);
    private final Site site = new Site(
            world, ELECTION_TIMEOUT_MS, new NoTrace(), machine -> {}, new SituationCounter(first -> {}), found -> {
                throw found;
            });
    private final ClusterOperator operator = new ClusterOperator(site);
    private final Node a = addMember();
    private final Node b = addMember();
    private final Node c = addMember();
    private final ClusterId oldCluster = a.generation.cluster;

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
            node.join(/* replaced= */ null);
        }
        passSeconds(3);
        return node;
    }

    private void passSeconds(int seconds) {
        for (int i = 0; i < SLICES_PER_SECOND * seconds; i++) {
            world.time().runFor(SLICE_NANOS);
            site.observe();
        }
    }

    private void start(Node... nodes) {
        List.of(nodes).forEach(Node::start);
        passSeconds(5);
    }

    /** Stops a, b and c, and starts the given node as a recovered cluster. */
    private void stopAllAndRecover(Node node) {
        List.of(a, b, c).forEach(Node::stop);
        assertThat(operator.commands.recover(node)).isTrue();
        passSeconds(3);
    }

    private Node copyOf(Node node) {
        Node copy = site.add();
        copy.load(node.image());
        return copy;
    }

    /** Cuts the links between the node and the others permanently. Clients still reach both sides. */
    private void separate(Node node, Node... others) {
        site.firewallUntilNanos = Node.NEVER; // the oracle must not expect the members to meet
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
                        started.add(new ThreadlessClient(loop, transport, site.ids, addresses, SESSION_TTL_MS)));
        return started.get(0);
    }

    /** Returns the failure of a read, or null. */
    private Throwable failureOfRead(ThreadlessClient client) {
        CompletableFuture<byte[]> read = client.read(IdSet.DATA, IdSet.QUERY, Consistency.LINEARIZABLE);
        passSeconds(5);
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
        stopAllAndRecover(a);
        start(b, c);
        a.stop();
        start(b, c);

        assertDisplaced("replaced by " + a.generation, b, c);
    }

    @Test
    void memberThatJoinedLaterStopsAMajorityThatDoesNotKnowItsAddress() {
        a.stop();
        a.machine.move(); // to a new address
        stopAllAndRecover(a);
        Node later = addMember();
        a.stop();
        later.stop();
        start(later, b, c);

        assertDisplaced("replaced by " + a.generation, b, c);
    }

    @Test
    void displacedDataCanBeRecovered() {
        stopAllAndRecover(a);
        start(b);
        try (Recovery plan = b.openRecovery(Node.DATA)) {
            assertThat(plan.displacedBy()).contains(a.generation.cluster);
            assertThat(plan.givenUp()).extracting(Peer::address).containsExactlyInAnyOrder(a.address(), c.address());
        }

        stopAllAndRecover(b);

        assertThat(b.canCommit()).isTrue();
    }

    @Test
    void recoveryBesideARunningMajorityStopsAtItsFirstStart() {
        operator.commands.recover(a);
        passSeconds(5);

        assertDisplaced(oldCluster + ", which is still running", a);
        assertThat(site.nodes(Node::canCommit)).containsExactly(b, c);
    }

    @Test
    void copyThatStartedAloneStopsOnceItsOriginalHasAQuorum() {
        Node copy = copyOf(a);
        stopAllAndRecover(copy);
        copy.stop();
        start(copy);
        start(a);
        passSeconds(20);
        assertThat(site.serving()).containsExactly(a, copy);
        assertThat(copy.canCommit()).isTrue();

        start(b, c);
        start(copy);

        assertDisplaced(oldCluster + ", which is still running", copy);
        assertThat(site.nodes(Node::canCommit)).containsExactly(a, b, c);
    }

    @Test
    void earlierCopyOfAMemberThatWasRecoveredInPlaceIsNoOriginal() {
        Node.Image before = a.image();
        stopAllAndRecover(a);
        Node second = addMember();
        Node third = addMember();
        a.load(before);
        start(a, b, c);

        assertDisplaced("replaced by " + second.generation, a, b, c);
        assertThat(site.nodes(Node::canCommit)).containsExactly(second, third);
    }

    @Test
    void newClientAndEmptyMemberChooseTheSuccessorOfAMajorityThatCannotKnowOfIt() {
        stopAllAndRecover(c);
        separate(c, a, b);
        start(a, b);
        KnownAddresses addresses = via(a, b, c);

        assertThat(failureOfRead(client(addresses))).isNull();
        assertThat(addresses.cluster()).isEqualTo(c.generation.cluster);
        assertThat(a.canCommit()).isTrue();
        Node joined = addMember();
        assertThat(joined.generation).isSameAs(c.generation);
    }

    @Test
    void clientThatHasMetTheSuccessorNeverGoesBack() {
        ThreadlessClient client = client(via(a, b, c));
        assertThat(failureOfRead(client)).isNull();
        stopAllAndRecover(a);
        assertThat(failureOfRead(client)).isInstanceOf(ClusterReplacedException.class);
        a.stop();
        start(b, c);

        assertThat(b.canCommit()).isTrue();
        assertThat(failureOfRead(client)).isInstanceOf(ClusterReplacedException.class);
    }

    @Test
    void clientOfTwoRecoveriesFailsAndNamesBoth() {
        stopAllAndRecover(a);
        stopAllAndRecover(b);
        start(a);

        assertThat(failureOfRead(client(via(a, b))))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContainingAll(a.generation.cluster + " at " + a, b.generation.cluster + " at " + b);
    }

    @Test
    void clientDoesNotChooseAnUnrelatedClusterWhileAKnownSuccessorIsDown() {
        operator.backUp();
        stopAllAndRecover(a);
        separate(a, b, c);
        Node unrelated = site.add();
        operator.commands.restore(unrelated);
        start(b, c);
        ThreadlessClient client = client(via(unrelated, a, b));
        assertThat(failureOfRead(client)).isInstanceOf(NotDoneException.class);

        a.stop();
        passSeconds(5);

        assertThat(failureOfRead(client)).hasMessageContainingAll(oldCluster + " at " + b, "at " + unrelated);
    }

    @Test
    void removedMemberStopsAlthoughNewMembersHaveAllAddressesThatItKnows() {
        a.stop();
        passSeconds(5);
        site.add().join(a.status.self());
        passSeconds(10);
        for (Node node : List.of(b, c)) {
            MemberId replaced = node.status.self();
            node.wipe();
            passSeconds(5);
            node.join(replaced);
            passSeconds(10);
        }

        start(a);

        assertThat(a.failure).isInstanceOf(RemovedException.class);
    }

    @Test
    void copyStopsAtItsFirstStartIfItReachesOneMemberThatCanCommit() {
        Node copy = copyOf(a);
        a.stop();
        passSeconds(5);
        separate(copy, c);

        operator.commands.recover(copy);
        passSeconds(5);

        assertDisplaced(oldCluster + ", which is still running", copy);
        assertThat(site.nodes(Node::canCommit)).containsExactly(b, c);
    }

    @Test
    void clientDoesNotTrustAPossibleCopyWhileItsPredecessorRunsWithoutTheOriginal() {
        Node copy = copyOf(a);
        stopAllAndRecover(copy);
        separate(copy, b, c);
        start(b, c);

        assertThat(failureOfRead(client(via(b, copy)))).hasMessageContainingAll(oldCluster + " at " + b, "at " + copy);
    }

    @Test
    void membersThatACopyHasDisplacedNameTheRemedyThatKeepsTheirWrites() {
        Node copy = copyOf(a);
        CompletableFuture<byte[]> write = client(via(b)).submit(IdSet.DATA, (long) WRITTEN_ID);
        passSeconds(3);
        assertThat(write).isCompleted();
        stopAllAndRecover(copy);
        start(b, c);
        assertDisplaced("`pando recover`", b, c);

        copy.stop();
        stopAllAndRecover(b);
        CompletableFuture<byte[]> read = client(via(b)).read(IdSet.DATA, IdSet.QUERY, Consistency.LINEARIZABLE);
        passSeconds(3);

        assertThat(read).isCompletedWithValueMatching(ids -> BitSet.valueOf(ids).get(WRITTEN_ID));
    }

    @Test
    void clientDoesNotTrustACopyWhoseOriginalRunsAtAnAddressThatItWasNotGiven() {
        Node copy = copyOf(a);
        stopAllAndRecover(copy);
        separate(copy, a, b, c);
        start(a, b, c);

        assertThat(failureOfRead(client(via(copy, b))))
                .hasMessageContainingAll(oldCluster.toString(), copy.generation.cluster.toString());
    }
}
