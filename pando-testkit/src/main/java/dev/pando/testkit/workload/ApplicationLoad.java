package dev.pando.testkit.workload;

import dev.pando.RaftOptions;
import dev.pando.client.ThreadlessClient;
import dev.pando.core.entry.LogEntry;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.Violation;
import dev.pando.testkit.cluster.Cluster;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.plan.Plan;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Runs an {@link Application} on one cluster, and calls it through members and remote clients. Runs on the simulation's
 * thread.
 */
public final class ApplicationLoad implements Load {
    private static final int REMOTE_PER_MILLE = 400;

    private final World world;
    private final Cluster cluster;
    private final ClusterHistory history;
    private final Plan.Workload plan;
    private final Consumer<Violation> onViolation;
    private final Application application;
    private final SeededRandom random;
    private final MemberCalls calls;
    private final List<ThreadlessClient> clients = new ArrayList<>();
    private int openRemoteCalls;

    public ApplicationLoad(
            World world,
            Cluster cluster,
            ClusterHistory history,
            Plan.Workload plan,
            Consumer<Violation> onViolation,
            Application.Factory factory) {
        this.world = world;
        this.cluster = cluster;
        this.history = history;
        this.plan = plan;
        this.onViolation = onViolation;
        this.application = factory.create(world, cluster, onViolation);
        this.random = world.newRandom("callers");
        this.calls = new MemberCalls(world, cluster, plan, Integer.MAX_VALUE, random, this::call);
        cluster.disableOlderVersion();
    }

    @Override
    public RaftOptions options(SimulatedMachine machine, RaftOptions base) {
        return machine.isWitness() ? base : application.register(machine, base);
    }

    @Override
    public void begin(List<String> addresses) {
        cluster.quorumGuard().keepOneOfThese();
        for (int i = 0; i < plan.remoteClients(); i++) {
            startClient(addresses);
        }
        application.begin();
        calls.begin();
    }

    private void startClient(List<String> addresses) {
        SimulatedMachine machine = world.clientMachine(onViolation);
        machine.startClient((loop, transport) ->
                clients.add(new ThreadlessClient(loop, transport, random.split(), addresses, plan.sessionTtlMs())));
    }

    private CompletableFuture<?> call(LocalMember member) {
        boolean isRemote = random.happens(REMOTE_PER_MILLE);
        if (!isRemote || clients.isEmpty()) {
            return application.call(history, member);
        }
        // Counted apart, because the call must end even if the member's process does.
        openRemoteCalls++;
        CompletableFuture<?> unused =
                application.call(history, random.oneOf(clients)).whenComplete((result, failure) -> openRemoteCalls--);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void stop() {
        calls.stop();
        application.stop();
    }

    @Override
    public int open() {
        return calls.open() + openRemoteCalls;
    }

    @Override
    public long completed() {
        return application.completed();
    }

    @Override
    public List<CompletableFuture<?>> probes(List<SimulatedMachine> machines) {
        return machines.stream()
                .<CompletableFuture<?>>map(machine -> application.probe(history, machine.runningMember()))
                .toList();
    }

    @Override
    public void checkIsSame(SimulatedMachine machine, List<LogEntry> committed) {
        application.readState(history, machine.runningMember());
    }

    @Override
    public void verify(List<LogEntry> committed) {
        application.verify();
    }
}
