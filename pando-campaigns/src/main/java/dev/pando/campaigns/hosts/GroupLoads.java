package dev.pando.campaigns.hosts;

import dev.pando.CompactionPolicy;
import dev.pando.HostOptions;
import dev.pando.RaftOptions;
import dev.pando.client.ThreadlessClient;
import dev.pando.client.hosts.HostConnections;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.LoopKind;
import dev.pando.testkit.plan.Plan;
import dev.pando.testkit.workload.Application;
import dev.pando.testkit.workload.FileMachines;
import dev.pando.testkit.workload.KeyValueMachine;
import dev.pando.testkit.workload.Payload;
import dev.pando.testkit.world.HostObserver;
import dev.pando.testkit.world.SeededRandom;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The workloads of all groups of a run, and the process in which their clients share one connection per host. */
public final class GroupLoads {
    /** Less than a command's size in the log, so that even a group that is mostly idle takes snapshots. */
    private static final int COMPACTION_BYTES_PER_ENTRY = 40;

    private final Plan.Workload plan;
    private final List<GroupLoad> loads;
    private final Environment clientProcess;
    private final HostConnections connections;

    /** Null if the groups run only the built-in workload. */
    private final @Nullable Application application;

    private int operationsLeft;
    private long lastValue;

    /** The size of the next write; 0 for a random, small one. */
    private int nextWriteBytes;

    public GroupLoads(
            SimulatedHosts hosts,
            List<Placement> placements,
            Plan.Workload plan,
            int maxOperations,
            @Nullable Application application) {
        this.application = application;
        if (application != null) {
            hosts.all().forEach(host -> host.tuneGroups(options -> application.register(host.machine(), options)));
        }
        this.plan = plan;
        this.operationsLeft = maxOperations;
        clientProcess =
                hosts.newClientMachine().startHost(HostOptions.defaults().threads(1), new HostObserver() {});
        connections = new HostConnections(
                clientProcess.transport(),
                this::newLoop,
                hosts.all().stream().map(SimulatedHost::address).toList());
        loads = placements.stream()
                .map(placement -> new GroupLoad(this, hosts, placement, plan, application))
                .toList();
        // A client that has yet to find its cluster would find the successor.
        hosts.fleets()
                .onDeleted(name -> loads.stream()
                        .filter(load -> load.placement().name().equals(name))
                        .forEach(GroupLoad::closeClient));
    }

    /** Adds the state machine and the compaction policy to a group's options. */
    public static RaftOptions register(RaftOptions base, Plan.Workload plan, FileMachines files) {
        long bytes = (long) plan.compactEvery() * COMPACTION_BYTES_PER_ENTRY;
        RaftOptions options = base.compaction(bytes == 0 ? CompactionPolicy.never() : CompactionPolicy.bySize(bytes));
        return files.register(options, KeyValueMachine.TYPE, () -> new KeyValueMachine(plan.machinesGiveViews()));
    }

    public List<GroupLoad> all() {
        return loads;
    }

    /** Starts the calls. A group is busy about half of the time, and then makes twice its share of them. */
    public void begin() {
        long thinkNanos = plan.thinkNanos() * loads.size() / (plan.memberClients() + plan.remoteClients()) / 2;
        loads.forEach(load -> load.run(Math.max(1, thinkNanos)));
        if (application != null) {
            application.begin();
        }
    }

    /** Starts no further calls. */
    public void stop() {
        operationsLeft = 0;
        if (application != null) {
            application.stop();
        }
    }

    /** Skips the commands at which state machines have halted. Call it periodically. */
    public void tend() {
        loads.forEach(GroupLoad::tend);
    }

    /** Makes the next write this many bytes long. */
    public void enlargeNextWrite(int bytes) {
        nextWriteBytes = bytes;
    }

    public void closeClients() {
        loads.forEach(GroupLoad::closeClient);
    }

    /** Asks every member for its state. Time must pass before {@link #verify}. */
    public void checkStates() {
        loads.forEach(GroupLoad::checkStates);
    }

    /** Checks the history of the calls to every cluster, including the deleted ones. */
    public void verify() {
        loads.forEach(GroupLoad::verify);
        if (application != null) {
            application.verify();
        }
    }

    /** Returns the number of operations that ended with a known outcome. */
    public long completed() {
        long builtIn = loads.stream().mapToLong(GroupLoad::completed).sum();
        return application == null ? builtIn : builtIn + application.completed();
    }

    // For the groups' workloads

    boolean takeOperation() {
        return operationsLeft > 0 && operationsLeft-- > 0;
    }

    int takeNextWriteBytes() {
        int bytes = nextWriteBytes;
        nextWriteBytes = 0;
        return bytes;
    }

    /** Returns a write that the state machine accepts. Its value is unique among all groups. */
    Payload sound(int key) {
        Payload payload;
        do {
            payload = new Payload(key, ++lastValue);
        } while (KeyValueMachine.isRefused(payload) || KeyValueMachine.isPoison(payload));
        return payload;
    }

    /** Returns a write on which the state machine throws. */
    Payload poison() {
        Payload payload;
        do {
            payload = new Payload(0, ++lastValue);
        } while (KeyValueMachine.isRefused(payload) || !KeyValueMachine.isPoison(payload));
        return payload;
    }

    ThreadlessClient connect(String group, SeededRandom random) {
        return connections.threadlessClient(group, newLoop(), random, plan.sessionTtlMs());
    }

    /** The machine's owner receives the loop's failures. */
    private EventLoop newLoop() {
        return clientProcess.loop(LoopKind.RAFT, "client", failure -> {});
    }
}
