package dev.pando.testkit.fault;

import dev.pando.testkit.cluster.FaultTargets;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;

/** Makes disks slow, full or failing. {@link CorruptionFaults} changes what they store. */
final class DiskFaults {
    private final World world;
    private final FaultTargets targets;
    private final FaultListener listener;

    DiskFaults(World world, FaultTargets targets, FaultListener listener) {
        this.world = world;
        this.targets = targets;
        this.listener = listener;
    }

    boolean inject(Injection injection) {
        SimulatedMachine victim = injection.victim(targets.running(), targets.leader());
        if (victim == null) {
            return false;
        }
        return switch (injection.kind()) {
            case SLOW_DISK -> {
                victim.slowDiskBy(2 + injection.random().nextInt(100));
                lasting(injection, victim, "disk is slow", () -> victim.slowDiskBy(1));
                yield true;
            }
            case STALLED_DISK -> {
                boolean isWhole = injection.random().nextBoolean();
                if (isWhole) {
                    victim.stallDiskFor(injection.lastsNanos());
                } else {
                    victim.stallLogFor(injection.lastsNanos());
                }
                lasting(injection, victim, isWhole ? "disk stalls" : "disk stalls for the log", () -> {});
                yield true;
            }
            case FAILED_WRITE -> {
                victim.disk().failWrite(1 + injection.random().nextInt(5));
                fails(injection, victim, "a write will fail");
                yield true;
            }
            case FAILED_SYNC -> {
                victim.disk().failSync(1 + injection.random().nextInt(5));
                fails(injection, victim, "an fsync will fail");
                yield true;
            }
            case FLIPPED_READ -> {
                victim.disk().flipRead(1);
                fails(injection, victim, "a read will return a flipped bit");
                yield true;
            }
            case FULL_DISK -> fill(injection, victim);
            default -> throw new IllegalArgumentException(injection.kind() + " is not a disk fault.");
        };
    }

    /** Records a pending I/O failure. The member stops when it hits the failure, and is then restarted. */
    private void fails(Injection injection, SimulatedMachine victim, String what) {
        targets.noteFailing(victim);
        listener.happened(victim, what);
        scheduleRestart(injection.lastsNanos(), victim);
    }

    private void scheduleRestart(long afterNanos, SimulatedMachine victim) {
        world.time().schedule(afterNanos, () -> {
            if (victim.member() == null) {
                targets.start(victim);
            }
        });
    }

    private boolean fill(Injection injection, SimulatedMachine victim) {
        victim.disk().setCapacity(victim.disk().used() + injection.random().nextInt(100_000));
        targets.noteFull(victim, true);
        lasting(injection, victim, "disk is full", () -> {
            victim.disk().setCapacity(Long.MAX_VALUE);
            targets.noteFull(victim, false);
            scheduleRestart(0, victim);
        });
        return true;
    }

    private void lasting(Injection injection, SimulatedMachine victim, String what, Runnable afterwards) {
        long number = listener.began(victim, what);
        world.time().schedule(injection.lastsNanos(), () -> {
            listener.ended(number);
            afterwards.run();
        });
    }
}
