package dev.pando.testkit.fault;

import dev.pando.testkit.cluster.FaultTargets;
import dev.pando.testkit.world.SimulatedMachine;

/** Makes disks slow, full or failing. {@link CorruptionFaults} changes what they store. */
final class DiskFaults {
    private final ProcessFaults processes;
    private final FaultTargets targets;
    private final FaultListener listener;

    DiskFaults(ProcessFaults processes, FaultTargets targets, FaultListener listener) {
        this.processes = processes;
        this.targets = targets;
        this.listener = listener;
    }

    boolean inject(Injection injection) {
        SimulatedMachine victim = injection.victim(targets.running(), targets.leader());
        if (victim == null) {
            return false;
        }
        switch (injection.kind()) {
            case SLOW_DISK -> {
                victim.slowDiskBy(2 + injection.random().nextInt(100));
                listener.lasting(victim, "disk is slow", injection.lastsNanos(), () -> victim.slowDiskBy(1));
            }
            case STALLED_DISK -> {
                boolean isWhole = injection.random().nextBoolean();
                if (isWhole) {
                    victim.stallDiskFor(injection.lastsNanos());
                } else {
                    victim.stallLogFor(injection.lastsNanos());
                }
                listener.lasting(
                        victim, isWhole ? "disk stalls" : "disk stalls for the log", injection.lastsNanos(), () -> {});
            }
            case FAILED_WRITE -> {
                victim.disk().failWrite(1 + injection.random().nextInt(5));
                fails(injection, victim, "a write will fail");
            }
            case FAILED_SYNC -> {
                victim.disk().failSync(1 + injection.random().nextInt(5));
                fails(injection, victim, "an fsync will fail");
            }
            case FLIPPED_READ -> {
                victim.disk().flipRead(1);
                fails(injection, victim, "a read will return a flipped bit");
            }
            case FULL_DISK -> fill(injection, victim);
            default -> throw new IllegalArgumentException(injection.kind() + " is not a disk fault.");
        }
        return true;
    }

    /** Records a pending I/O failure. The member stops when it hits the failure, and is then restarted. */
    private void fails(Injection injection, SimulatedMachine victim, String what) {
        targets.noteFailing(victim);
        listener.happened(victim, what);
        processes.scheduleRestart(injection, victim);
    }

    private void fill(Injection injection, SimulatedMachine victim) {
        victim.disk().setCapacity(victim.disk().used() + injection.random().nextInt(100_000));
        targets.noteFull(victim, true);
        listener.lasting(victim, "disk is full", injection.lastsNanos(), () -> {
            victim.disk().setCapacity(Long.MAX_VALUE);
            targets.noteFull(victim, false);
            processes.scheduleRestart(0, victim);
        });
    }
}
