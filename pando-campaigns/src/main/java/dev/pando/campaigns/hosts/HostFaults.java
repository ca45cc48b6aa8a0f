package dev.pando.campaigns.hosts;

import dev.pando.testkit.fault.FaultListener;
import dev.pando.testkit.fault.Faults;
import dev.pando.testkit.fault.Injection;
import dev.pando.testkit.history.Observer;
import dev.pando.testkit.plan.Plan;
import dev.pando.testkit.world.SimulatedMachine;
import java.util.List;

/** The faults of a run of hosts with many groups. */
public final class HostFaults extends Faults {
    private static final long RESTART_INTERVAL_NANOS = 500_000_000;

    /** About the number of disk operations with which a host replays its journal and resumes a few replicas. */
    private static final int RESTART_OPERATIONS = 80;

    private final SimulatedHosts hosts;
    private final HostSupervisor supervisor;
    private final FaultListener listener;
    private final GroupFaults groups;

    public HostFaults(
            SimulatedHosts hosts,
            HostSupervisor supervisor,
            GroupLoads loads,
            FaultListener listener,
            Plan.Workload workload) {
        super(hosts.world(), supervisor, listener, loads::enlargeNextWrite, workload);
        this.hosts = hosts;
        this.supervisor = supervisor;
        this.listener = listener;
        groups = new GroupFaults(loads, hosts.fleets(), processes, listener);
        restartPeriodically(RESTART_INTERVAL_NANOS, this::machines);
    }

    /** Returns the observer that must be added to each group's history, for the faults that wait for an event. */
    public Observer observer() {
        return processes;
    }

    private List<SimulatedMachine> machines() {
        return hosts.all().stream().map(SimulatedHost::machine).toList();
    }

    @Override
    protected boolean inject(Injection injection) {
        return switch (injection.kind()) {
            case CRASH_IN_REPLAY -> crashInReplay(injection);
            case TORN_JOURNAL -> tearJournal(injection);
            case JOIN,
                    LEAVE,
                    REMOVE,
                    MOVE,
                    RECREATE_GROUP,
                    TRANSFER,
                    CLOSE_REPLICA,
                    POISON_COMMAND,
                    LARGE_WRITES,
                    REPLACE,
                    BIT_ROT,
                    TRUNCATED_FILE,
                    MISDIRECTED_WRITE,
                    CORRUPT_JOURNAL -> groups.inject(injection);
            default -> injectIntoMachines(injection);
        };
    }

    private boolean crashInReplay(Injection injection) {
        SimulatedMachine victim = injection.victim(supervisor.running(), supervisor.leader());
        if (victim == null) {
            return false;
        }
        listener.happened(victim, "crashes, and will crash again while it restarts");
        victim.crash();
        victim.disk().dieAtOperation(injection.random().skewed(1, RESTART_OPERATIONS));
        supervisor.start(victim);
        processes.scheduleRestart(injection, victim);
        return true;
    }

    private boolean tearJournal(Injection injection) {
        SimulatedMachine victim = injection.victim(supervisor.running(), supervisor.leader());
        if (victim == null) {
            return false;
        }
        listener.happened(victim, "will crash in a write to its journal");
        victim.disk().tearNextWrite(".journal");
        processes.scheduleRestart(injection, victim);
        return true;
    }

    @Override
    public void healAll() {
        heal(machines());
    }
}
