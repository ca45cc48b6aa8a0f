package dev.pando.campaigns.hosts;

import dev.pando.testkit.Violation;
import dev.pando.testkit.cluster.FaultTargets;
import dev.pando.testkit.history.MemberHistory;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Restarts the hosts of a run, and checks that a host stops or fails to start only if its disk explains that. */
public final class HostSupervisor implements FaultTargets {
    private final SimulatedHosts hosts;
    private final SeededRandom random;

    /** Machines whose disk was failing or full during their current or last process. */
    private final Set<SimulatedMachine> failing = new HashSet<>();

    private final Set<SimulatedMachine> full = new HashSet<>();

    public HostSupervisor(SimulatedHosts hosts) {
        this.hosts = hosts;
        this.random = hosts.world().newRandom("favourite group");
    }

    @Override
    public List<SimulatedMachine> running() {
        return hosts.all().stream()
                .filter(SimulatedHost::isUp)
                .map(SimulatedHost::machine)
                .toList();
    }

    @Override
    public List<SimulatedMachine> runningWithClients() {
        return hosts.world().machines().stream().filter(SimulatedMachine::isUp).toList();
    }

    /** Returns the machine of the controller or of a random group's leader, or null. */
    @Override
    public @Nullable SimulatedMachine leader() {
        GroupHistory metadata = hosts.fleets().metadata();
        MemberHistory leader = metadata != null && random.nextBoolean()
                ? metadata.leader()
                : hosts.histories().isEmpty()
                        ? null
                        : random.oneOf(hosts.histories()).leader();
        return leader == null ? null : leader.machine();
    }

    @Override
    public void start(SimulatedMachine machine) {
        SimulatedHost host = hosts.on(machine);
        if (!host.isUp()) {
            checkFailure(host, "has stopped");
            if (!full.contains(machine)) {
                failing.remove(machine);
            }
            host.start();
            checkFailure(host, "failed to start");
        }
    }

    private void checkFailure(SimulatedHost host, String what) {
        Throwable failure = host.failure();
        if (failure != null && !hasDiskTrouble(host)) {
            hosts.violated(new Violation("HostsGoOn", host + " " + what + ": " + failure.getMessage(), failure));
        }
    }

    public void startAll() {
        hosts.all().forEach(host -> start(host.machine()));
    }

    @Override
    public void noteFailing(SimulatedMachine machine) {
        failing.add(machine);
    }

    @Override
    public void noteFull(SimulatedMachine machine, boolean isFull) {
        if (isFull) {
            full.add(machine);
            failing.add(machine);
        } else {
            full.remove(machine);
        }
    }

    /** Returns whether an I/O fault may explain a failure of the host or of any of its replicas. */
    public boolean hasDiskTrouble(SimulatedHost host) {
        return failing.contains(host.machine());
    }
}
