package dev.pando.campaigns.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Consistency;
import dev.pando.InvalidDataException;
import dev.pando.client.ThreadlessClient;
import dev.pando.client.connection.KnownAddresses;
import dev.pando.core.membership.ClusterId;
import dev.pando.testkit.fault.FaultListener;
import dev.pando.testkit.situation.SituationCounter;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * A cluster of the members a, b and c on virtual time, for tests of recoveries. A recovery turns one member into a new
 * cluster, the successor. A member of the old cluster, the predecessor, that stops for that reason is <i>displaced</i>.
 *
 * <p>A <i>copy</i> is a new machine with a copy of a member's directory, and that member is its <i>original</i>.
 */
abstract class RecoveryScenario {
    private static final int ELECTION_TIMEOUT_MS = 1_000;
    static final long SESSION_TTL_MS = 60_000;
    private static final int SLICES_PER_SECOND = 10;
    private static final long SLICE_NANOS = 1_000_000_000L / SLICES_PER_SECOND;
    static final int WRITTEN_ID = 7;

    final World world = new World(/* seed= */ 1);
    final Site site = new Site(
            world, ELECTION_TIMEOUT_MS, new NoTrace(), machine -> {}, new SituationCounter(first -> {}), found -> {
                throw found;
            });
    final ClusterOperator operator = new ClusterOperator(site);
    final Node a = addMember();
    final Node b = addMember();
    final Node c = addMember();
    final ClusterId oldCluster = a.generation.cluster;

    private static final class NoTrace implements FaultListener {
        @Override
        public void happened(SimulatedMachine machine, String what) {}

        @Override
        public void lasting(SimulatedMachine machine, String what, long nanos, Runnable heal) {}
    }

    Node addMember() {
        Node node = site.add();
        if (site.addresses().size() == 1) {
            node.bootstrap();
        } else {
            node.join(/* replaced= */ null);
        }
        passSeconds(3);
        return node;
    }

    void passSeconds(int seconds) {
        for (int i = 0; i < SLICES_PER_SECOND * seconds; i++) {
            world.time().runFor(SLICE_NANOS);
            site.observe();
        }
    }

    void start(Node... nodes) {
        List.of(nodes).forEach(Node::start);
        passSeconds(5);
    }

    /** Starts old members in waves. For example, "a bc" starts a, and later b and c together. */
    void startInOrder(String waves) {
        for (String wave : waves.split(" ", -1)) {
            start(wave.chars().mapToObj(name -> site.nodes().get(name - 'a')).toArray(Node[]::new));
        }
    }

    void restart(Node... nodes) {
        List.of(nodes).forEach(Node::stop);
        start(nodes);
    }

    /** Stops a, b and c, and starts the given node as a recovered cluster. */
    void stopAllAndRecover(Node node) {
        stopAllAndRecover(node, Declaration.NONE);
    }

    void stopAllAndRecover(Node node, Declaration declaration) {
        List.of(a, b, c).forEach(Node::stop);
        assertThat(operator.commands.recover(node, declaration)).isTrue();
        passSeconds(3);
    }

    /** Stops a, b and c, and grows a copy of a into a cluster of three at another site. Returns its members. */
    List<Node> failOver(Declaration declaration) {
        Node copy = copyOf(a);
        stopAllAndRecover(copy, declaration);
        List<Node> newSite = List.of(copy, addMember(), addMember());
        List<Node> oldSite = List.of(a, b, c);
        newSite.forEach(node -> node.peers = newSite);
        oldSite.forEach(node -> node.peers = oldSite);
        return newSite;
    }

    Node copyOf(Node node) {
        Node copy = site.add();
        copy.load(node.image());
        return copy;
    }

    /** Cuts the links between the node and the others permanently. Clients still reach both sides. */
    void separate(Node node, Node... others) {
        List.of(others).forEach(other -> site.firewalls.block(node, other, Node.NEVER));
    }

    static KnownAddresses via(Node... nodes) {
        return new KnownAddresses(Stream.of(nodes).map(Node::address).toList());
    }

    ThreadlessClient client(KnownAddresses addresses) {
        List<ThreadlessClient> started = new ArrayList<>();
        world.machine(new SimulatedMachine.Owner() {})
                .startClient((loop, transport) ->
                        started.add(new ThreadlessClient(loop, transport, site.ids, addresses, SESSION_TTL_MS)));
        return started.get(0);
    }

    /** Returns the failure of a read, or null. */
    Throwable failureOfRead(ThreadlessClient client) {
        CompletableFuture<byte[]> read = client.read(IdSet.DATA, IdSet.QUERY, Consistency.LINEARIZABLE);
        passSeconds(5);
        assertThat(read).isDone();
        return read.handle((ids, failure) -> failure).join();
    }

    /** Returns the written ids, as a new client of one member reads them. */
    int[] idsAt(Node node) {
        CompletableFuture<byte[]> read = client(via(node)).read(IdSet.DATA, IdSet.QUERY, Consistency.LINEARIZABLE);
        passSeconds(3);
        assertThat(read).isCompleted();
        return BitSet.valueOf(read.join()).stream().toArray();
    }

    static void assertDisplaced(String why, Node... nodes) {
        for (Node node : nodes) {
            assertThat(node.failure)
                    .isInstanceOf(InvalidDataException.class)
                    .hasMessageContainingAll(why, "is kept", "pando join");
        }
    }
}
