package dev.pando.testkit.fault;

import dev.pando.core.Ready;
import dev.pando.testkit.FaultKind;
import dev.pando.testkit.cluster.FaultTargets;
import dev.pando.testkit.history.MemberHistory;
import dev.pando.testkit.history.Observer;
import dev.pando.testkit.plan.Plan;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Injects process and clock faults. Stopped members are restarted after a while. */
public final class ProcessFaults implements Observer {
    private static final int CLOCK_PERCENT = 20;

    /** A drift at which leases remain safe: any two clocks differ by less than 10%. */
    private static final int RELIABLE_CLOCK_PERCENT = 4;

    /** At this slowdown factor, each task takes up to 10 ms. */
    private static final int MOST_SLOWNESS = 200;

    private final World world;
    private final FaultTargets targets;
    private final FaultListener listener;
    private final BooleanSupplier isOver;

    private final boolean hasFiles;
    /** Whether clocks must stay accurate enough for leases: no jumps, and only slight drift. */
    private final boolean areClocksReliable;

    /** Faults that are waiting for a snapshot installation. */
    private final ArrayDeque<Injection> atInstalls = new ArrayDeque<>();

    private final List<Closing> closing = new ArrayList<>();

    /** The number of disk operations in a snapshot installation. */
    private static final int INSTALL_OPERATIONS = 12;
    /** About the number of disk operations that store the files of a checkpoint. */
    private static final int CHECKPOINT_OPERATIONS = 30;

    /**
     * Creates the injector.
     *
     * @param isOver whether fault injection has ended
     */
    ProcessFaults(
            World world, FaultTargets targets, FaultListener listener, BooleanSupplier isOver, Plan.Workload workload) {
        this.isOver = isOver;
        this.areClocksReliable = workload.readsByLease();
        this.hasFiles = workload.hasFiles();
        this.world = world;
        this.targets = targets;
        this.listener = listener;
    }

    @Override
    public void onReady(MemberHistory member, Ready ready) {
        Ready.Persist persist = ready.persist();
        if (persist != null && persist.restart() != null && !isOver.getAsBoolean()) {
            Injection injection = atInstalls.poll();
            if (injection != null) {
                SimulatedMachine victim = member.machine();
                victim.disk().dieAtOperation(1 + injection.random().nextInt(INSTALL_OPERATIONS));
                listener.happened(victim, "will crash while installing a snapshot");
                scheduleRestart(injection, victim);
            }
        }
    }

    boolean inject(Injection injection) {
        if (injection.kind() == FaultKind.CRASH_IN_INSTALL && !aimsAtFiles(injection)) {
            return atInstalls.add(injection);
        }
        boolean mayBeClient = injection.kind() == FaultKind.PAUSE || injection.kind() == FaultKind.SLOW_PROCESSOR;
        SimulatedMachine victim =
                injection.victim(mayBeClient ? targets.runningWithClients() : targets.running(), targets.leader());
        if (victim == null) {
            return false;
        }
        switch (injection.kind()) {
            case CRASH -> {
                if (aimsAtFiles(injection)) {
                    victim.stallSnapshotsFor(injection.lastsNanos()); // so that a checkpoint waits for its task
                    crashAfter(injection.lastsNanos(), injection, () -> victim);
                } else {
                    crash(injection, victim);
                }
            }
            case CRASH_IN_WRITE -> crashInWrite(injection, victim);
            case CRASH_IN_INSTALL -> {
                crash(injection, victim); // so that it falls behind
                crashAfterCreating(".file-part", injection, victim);
            }
            case KILL -> closeOrKill(injection, victim);
            case BLACKOUT -> blackout(injection);
            case PAUSE -> {
                victim.pauseFor(injection.lastsNanos());
                listener.lasting(victim, "paused", injection.lastsNanos(), () -> {});
            }
            case SLOW_PROCESSOR -> {
                victim.slowBy((int) injection.random().skewed(2, MOST_SLOWNESS));
                listener.lasting(victim, "slow CPU", injection.lastsNanos(), () -> {});
                world.time().schedule(injection.lastsNanos(), () -> victim.slowBy(1));
            }
            case CLOCK_DRIFT -> drift(injection, victim);
            case CLOCK_JUMP -> {
                if (areClocksReliable) {
                    return false;
                }
                victim.jumpClock(injection.lastsNanos());
                listener.happened(victim, "clock jumps by " + injection.lastsNanos() / 1_000_000 + " ms");
            }
            default -> throw new IllegalArgumentException(injection.kind() + " is not a process fault.");
        }
        return true;
    }

    /** Like a supervisor, kills a process that has not closed within a grace period. */
    private void closeOrKill(Injection injection, SimulatedMachine victim) {
        boolean isClosing = injection.random().nextBoolean() && targets.close(victim);
        if (isClosing) {
            listener.happened(victim, "begins to close");
            Closing process = new Closing(victim, victim.processes());
            closing.add(process);
            world.time().schedule(injection.lastsNanos(), process::kill);
        } else {
            listener.happened(victim, "is killed");
            victim.kill();
        }
        scheduleRestart(injection, victim);
    }

    /** Kills the processes that were asked to close, because the faults have ended. */
    void endClosing() {
        closing.forEach(Closing::kill);
    }

    private record Closing(SimulatedMachine machine, int process) {
        void kill() {
            if (machine.processes() == process) {
                machine.kill();
            }
        }
    }

    private void crash(Injection injection, SimulatedMachine victim) {
        listener.happened(victim, "crashes");
        victim.crash();
        scheduleRestart(injection, victim);
    }

    /** After a delay, crashes the machine that the supplier then returns, if its member is still running. */
    void crashAfter(long nanos, Injection injection, Supplier<@Nullable SimulatedMachine> victim) {
        world.time().schedule(nanos, () -> {
            SimulatedMachine now = victim.get();
            if (!isOver.getAsBoolean() && now != null && now.member() != null) {
                crash(injection, now);
            }
        });
    }

    /** Crashes the machine at one of its next disk operations, which may be left half done. */
    private void crashInWrite(Injection injection, SimulatedMachine victim) {
        if (aimsAtFiles(injection)) {
            crashAfterCreating(".file", injection, victim);
        } else {
            victim.disk().dieAtOperation(1 + injection.random().nextInt(8));
            listener.happened(victim, "will crash in a write");
        }
        scheduleRestart(injection, victim);
    }

    private boolean aimsAtFiles(Injection injection) {
        return hasFiles && injection.random().nextBoolean();
    }

    private void crashAfterCreating(String suffix, Injection injection, SimulatedMachine victim) {
        victim.disk().dieAfterCreating(suffix, injection.random().skewed(1, CHECKPOINT_OPERATIONS));
        listener.happened(victim, "will crash after it creates a " + suffix);
    }

    private void blackout(Injection injection) {
        List<SimulatedMachine> all = new ArrayList<>(targets.running());
        for (SimulatedMachine machine : all) {
            listener.happened(machine, "crashes in a blackout");
            machine.crash();
        }
        for (SimulatedMachine machine : all) {
            scheduleRestart(injection.lastsNanos() + injection.random().nextLong(500_000_000), machine);
        }
    }

    private void drift(Injection injection, SimulatedMachine victim) {
        int most = areClocksReliable ? RELIABLE_CLOCK_PERCENT : CLOCK_PERCENT;
        double rate = 1 + injection.random().nextInt(-most, most + 1) / 100.0;
        victim.runClockAt(rate);
        listener.lasting(victim, "clock runs at " + rate, injection.lastsNanos(), () -> {});
        world.time().schedule(injection.lastsNanos(), () -> victim.runClockAt(1));
    }

    public void scheduleRestart(Injection injection, SimulatedMachine victim) {
        scheduleRestart(injection.lastsNanos(), victim);
    }

    void scheduleRestart(long afterNanos, SimulatedMachine victim) {
        world.time().schedule(afterNanos, () -> {
            if (victim.member() == null) {
                targets.start(victim);
            }
        });
    }
}
