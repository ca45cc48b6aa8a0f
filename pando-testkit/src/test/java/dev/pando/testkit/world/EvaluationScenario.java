package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.Consistency;
import dev.pando.MachineType;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.client.ThreadlessClient;
import dev.pando.internal.argument.ForwardingCodec;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Three members that run an {@link EvaluatedList} and a {@link SumMachine}, whose commands are urgent. */
abstract class EvaluationScenario {
    static final int MAX_UNCOMMITTED_BYTES = 64 << 10;

    /** Like the renewal of a lock. */
    static final MachineType<Long, Long> URGENT_SUM =
            new MachineType<>("sum", new UrgentCodec(Codec.longs()), Codec.longs());

    final EvaluatedList list = new EvaluatedList();
    final SimulatedCluster cluster =
            SimulatedCluster.withUncommitted(3, /* seed= */ 1, list.register(withSum()), MAX_UNCOMMITTED_BYTES);
    final SimulatedMachine leader = cluster.leader();
    final SimulatedMachine second = cluster.successorsOf(leader).get(0);
    final SimulatedMachine third = cluster.successorsOf(leader).get(1);

    private record UrgentCodec(Codec<Long> codec) implements ForwardingCodec<Long> {
        @Override
        public boolean isUrgent(Long command) {
            return true;
        }
    }

    static RaftOptions withSum() {
        return Raft.options().segmentBytes(256 << 10).machine(URGENT_SUM, SumMachine::new);
    }

    /** Restarts a member with other state machines. */
    void deploy(SimulatedMachine host, RaftOptions release) {
        cluster.restart(host, options -> release.dataDir(Path.of("/" + host)));
    }

    static CompletableFuture<String> submit(SimulatedMachine host, String command) {
        return member(host).machine(EvaluatedList.TYPE).submitAsync(command);
    }

    ThreadlessClient startClient(SimulatedMachine host, long sessionTtlMs) {
        return startClient(host, leader, sessionTtlMs);
    }

    ThreadlessClient startClient(SimulatedMachine host, SimulatedMachine via, long sessionTtlMs) {
        List<ThreadlessClient> started = new ArrayList<>();
        host.startClient((loop, transport) -> started.add(
                new ThreadlessClient(loop, transport, cluster.random().split(), List.of(via.address()), sessionTtlMs)));
        return started.get(0);
    }

    static CompletableFuture<Void> transfer(SimulatedMachine from, SimulatedMachine to) {
        return member(from).transferLeadershipAsync(member(to).self().id());
    }

    String stateOf(SimulatedMachine host) {
        return cluster.await(member(host).machine(EvaluatedList.TYPE).readAsync("", Consistency.LINEARIZABLE));
    }

    void assertFinalState(String expected) {
        cluster.runFor(5_000);
        assertThat(List.of(leader, second, third)).map(this::stateOf).containsOnly(expected);
    }
}
