package dev.pando.testkit.workload;

import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.cluster.Cluster;
import dev.pando.testkit.cluster.FullMembers;
import dev.pando.testkit.plan.Plan;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Makes an application's calls on random running members at the planned rate, and counts the pending ones. */
public final class MemberCalls {
    private final World world;
    private final Cluster cluster;
    private final Plan.Workload plan;
    private final SeededRandom random;
    private final Function<LocalMember, CompletableFuture<?>> call;
    private int open;
    private int callsLeft;
    private boolean isStopped;

    /** @param call starts one call on a member */
    public MemberCalls(
            World world,
            Cluster cluster,
            Plan.Workload plan,
            int maxCalls,
            SeededRandom random,
            Function<LocalMember, CompletableFuture<?>> call) {
        this.world = world;
        this.cluster = cluster;
        this.plan = plan;
        this.callsLeft = maxCalls;
        this.random = random;
        this.call = call;
    }

    /** Starts making calls, until {@link #stop}. */
    public void begin() {
        int clients = plan.memberClients() + plan.remoteClients();
        world.time().schedule(random.nextLong(2 * plan.thinkNanos() / clients) + 1, () -> {
            List<SimulatedMachine> running = FullMembers.among(cluster.running());
            if (!isStopped) {
                if (!running.isEmpty() && callsLeft > 0) {
                    callsLeft--;
                    CompletableFuture<?> unused = callOn(random.oneOf(running));
                }
                begin();
            }
        });
    }

    public void stop() {
        isStopped = true;
    }

    /** Returns the number of pending calls. */
    public int open() {
        return open;
    }

    /** Makes one call on the member of each machine. */
    public List<CompletableFuture<?>> callEach(List<SimulatedMachine> machines) {
        List<CompletableFuture<?>> calls = new ArrayList<>();
        machines.forEach(machine -> calls.add(callOn(machine)));
        return calls;
    }

    private CompletableFuture<?> callOn(SimulatedMachine machine) {
        LocalMember member = machine.member();
        if (member == null) {
            return CompletableFuture.failedFuture(new IllegalStateException("No member runs on " + machine + "."));
        }
        int process = machine.processes();
        CompletableFuture<?> pending = call.apply(member);
        open++;
        pending.whenComplete((result, failure) -> open--);
        forgetWithProcess(machine, process, pending);
        return pending;
    }

    /** Cancels the call if its process ends, because it would otherwise never complete. */
    private void forgetWithProcess(SimulatedMachine machine, int process, CompletableFuture<?> pending) {
        world.time().schedule(1_000_000_000, () -> {
            if (pending.isDone()) {
                return;
            }
            if (machine.processes() != process || !machine.isUp()) {
                pending.cancel(false);
            } else {
                forgetWithProcess(machine, process, pending);
            }
        });
    }
}
