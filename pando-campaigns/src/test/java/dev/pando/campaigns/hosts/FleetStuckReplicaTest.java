package dev.pando.campaigns.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.Consistency;
import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.Raft;
import dev.pando.StateMachine;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A fleet's operations give no leadership to a replica whose store stalls its writes.
 *
 * <p>{@link FleetScenario} explains fleets, their controller and their metadata group.
 */
@Tag("slow")
final class FleetStuckReplicaTest {
    private static final MachineType<byte[], byte[]> TYPE = new MachineType<>("store", Codec.bytes(), Codec.bytes());
    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final byte[] STALL = {1};
    private static final byte[] RECOVER = {0};

    private final FleetScenario fleet = new FleetScenario(
            3, /* seed= */ 1, group -> Raft.options().segmentBytes(16 << 10).machine(TYPE, Store::new));

    /** A query starts or ends the stall, because a query reaches only one replica. */
    private static final class Store implements StateMachine<byte[], byte[]> {
        private boolean isStalled;

        @Override
        public byte[] apply(CommandContext context, byte[] command) {
            return command;
        }

        @Override
        public byte[] query(byte[] query) {
            isStalled = Arrays.equals(query, STALL);
            return query;
        }

        @Override
        public Optional<String> writeStall() {
            return isStalled ? Optional.of("too many files") : Optional.empty();
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }

    FleetStuckReplicaTest() {
        for (SimulatedHost host : fleet.hosts()) {
            host.setPeers(HostScenario.addresses(fleet.hosts()));
            fleet.restart(host);
        }
        fleet.awaitEnrolled(fleet.hosts());
        fleet.run(FleetScenario.creation(NAMES.toArray(String[]::new)));
    }

    /** Sends {@link #STALL} or {@link #RECOVER} to each replica on the host, and then a command for it to apply. */
    private void setStores(byte[] state, SimulatedHost host) {
        for (String name : NAMES) {
            Machine<byte[], byte[]> store = HostScenario.member(host, name).machine(TYPE);
            fleet.await(store.readAsync(state, Consistency.LINEARIZABLE));
            fleet.await(store.submitAsync(state));
        }
    }

    private List<Long> terms() {
        return NAMES.stream()
                .map(name -> HostScenario.member(fleet.host(0), name).term().number())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void rebalanceReturnsLeadershipOnlyAfterTheStall(int stuckHosts) {
        List<SimulatedHost> stuck = fleet.hosts().subList(0, stuckHosts);
        stuck.forEach(host -> setStores(STALL, host));
        // The stall lasts until RECOVER. A replica counts as stuck after 5 s of it.
        fleet.runFor(10_000);
        List<Long> termsBefore = terms();

        fleet.run(FleetScenario.rebalance());
        fleet.runFor(10_000);

        assertThat(terms()).isEqualTo(termsBefore);
        assertThat(NAMES).map(fleet::awaitLeader).doesNotContainAnyElementsOf(stuck);

        stuck.forEach(host -> setStores(RECOVER, host));
        // A replica still counts as recently slow for 30 s after it has recovered.
        fleet.runFor(40_000);
        fleet.run(FleetScenario.rebalance());

        assertThat(NAMES).map(fleet::awaitLeader).containsExactlyInAnyOrderElementsOf(fleet.hosts());
    }
}
