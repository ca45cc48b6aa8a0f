package dev.pando.lab.chaos;

import dev.pando.GroupListing;
import dev.pando.lab.process.HostCluster;
import dev.pando.lab.process.MemberProcess;
import dev.pando.lab.process.Processes;
import dev.pando.lab.process.Relocation;
import java.io.IOException;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;

/**
 * A fault of {@code pando chaos} that crashes a host while replicas move between hosts. It adds a host and rebalances
 * the replicas, and then drains a random host, which moves all replicas off it. During each of the two operations, it
 * kills and restarts either a random host or the controller, which is the host that directs the moves.
 *
 * <p>Each operation must succeed without being submitted again. A kill counts as a hit if the operation was still in
 * flight.
 */
record InterruptedMove(
        FaultKind kind, HostCluster cluster, FaultEnvironment faultEnvironment, Victims victims, Random random)
        implements Fault {
    private static final int MAX_STEPS_BEFORE_KILL = 2;

    /** Roughly the duration of a move, so that kills hit each of its phases. */
    private static final int MAX_KILL_DELAY_MS = 200;

    private static final int MAX_DOWNTIME_MS = 2_000;

    @Override
    public Injection inject() throws IOException, InterruptedException {
        MemberProcess added = cluster.add();
        Interruption first = interrupt(cluster::startRebalance);
        GroupListing unused = cluster.awaitHealthy(Processes.TIMEOUT);
        MemberProcess leaving = victims.one();
        Interruption second = interrupt(() -> cluster.startDrain(leaving));
        cluster.retire(leaving);
        faultEnvironment.forget(leaving);
        String what = "added host %s, %s the rebalance, then %s the drain of host %s"
                .formatted(Names.of(added), first.what(), second.what(), Names.of(leaving));
        return new Injection(what, Set.of(), new Hits(first.hits() + second.hits()), () -> {});
    }

    /** A phrase for the log, such as "killed 2 during", and 1 if the kill was a hit or 0 if it came too late. */
    private record Interruption(String what, int hits) {}

    private Interruption interrupt(Supplier<Relocation> operation) throws IOException, InterruptedException {
        boolean killsController = kind == FaultKind.CONTROLLER_KILL;
        Relocation running = operation.get();
        running.awaitSteps(random.nextInt(MAX_STEPS_BEFORE_KILL + 1));
        Thread.sleep(random.nextInt(MAX_KILL_DELAY_MS));
        // Chosen this late because a drain can move the controller.
        MemberProcess victim;
        if (killsController) {
            victim = cluster.awaitController();
        } else {
            victim = victims.one();
        }
        victim.kill();
        boolean wasInFlight = running.isInFlight();
        if (killsController) {
            MemberProcess unused = cluster.awaitController(); // another host must take over
        }
        Thread.sleep(random.nextInt(MAX_DOWNTIME_MS));
        cluster.resume(victim);
        running.await();
        String what = "killed " + (killsController ? "controller " : "") + Names.of(victim);
        return wasInFlight ? new Interruption(what + " during", 1) : new Interruption(what + " after", 0);
    }
}
