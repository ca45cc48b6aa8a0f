package dev.pando.jdbc.simulation;

import dev.pando.jdbc.internal.connection.DriverEnvironment;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;

/**
 * The application threads of one simulated process. A thread runs only within a task of the simulation, which waits
 * until that thread parks or ends.
 */
final class SimulatedThreads implements DriverEnvironment {
    private static final long MAX_WAKE_UP_NANOS = 200_000;
    private static final long PAUSE_POLL_NANOS = 10_000_000;

    private final World world;
    private final SimulatedMachine machine;
    private final SeededRandom random;
    private final long startNanos;
    private final Map<Thread, Strand> strands = new LinkedHashMap<>();
    private final Semaphore simulationMayRun = new Semaphore(0);
    private boolean isKilled;

    /** Unwinds the thread of a process that has ended. */
    static final class Killed extends Error {
        private static final long serialVersionUID = 1;
    }

    /** Ends a wait on the simulation's own thread, which only the abort of a client's connection attempts. */
    static final class CannotWait extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** The scheduling state of one thread. */
    private static final class Strand {
        final Semaphore mayRun = new Semaphore(0);
        /** How often the thread has parked. A timer from an earlier park must not wake it. */
        long parks;

        /** Whether an unpark is pending, as in {@code LockSupport}. */
        boolean hasPermit;

        Throwable failure;
    }

    SimulatedThreads(World world, SimulatedMachine machine, SeededRandom random) {
        this.world = world;
        this.machine = machine;
        this.random = random;
        this.startNanos = machine.clockNanos();
    }

    /** Returns the number of threads, without those that serve clients. */
    long callerCount() {
        return strands.keySet().stream()
                .filter(thread -> !thread.getName().startsWith("pando-sql"))
                .count();
    }

    /** Starts a thread. An exception of its body fails the simulation. */
    Thread start(Runnable body) {
        Strand strand = new Strand();
        Thread thread = new Thread(() -> {
            strand.mayRun.acquireUninterruptibly();
            try {
                requireAlive();
                body.run();
            } catch (Killed e) {
                // The process has ended.
            } catch (RuntimeException | Error e) {
                strand.failure = e;
            } finally {
                strands.remove(Thread.currentThread());
                simulationMayRun.release();
            }
        });
        thread.setDaemon(true);
        strands.put(thread, strand);
        thread.start();
        wakeAfter(thread, 0);
        return thread;
    }

    @Override
    public void start(String name, Runnable task) {
        start(task).setName(name);
    }

    /** Ends all threads. Called on the simulation's thread. */
    void kill() {
        isKilled = true;
        List.copyOf(strands.values()).forEach(this::switchTo);
    }

    void sleep(long nanos) {
        long endNanos = nowNanos() + nanos;
        while (nowNanos() < endNanos) {
            park(endNanos - nowNanos());
        }
    }

    void interrupt(Thread thread) {
        thread.interrupt();
        unpark(thread);
    }

    @Override
    public long nowNanos() {
        return Math.max(0, machine.clockNanos() - startNanos);
    }

    @Override
    public long dateMs() {
        return 1 + machine.date().toEpochMilli();
    }

    @Override
    public long randomLong() {
        return random.nextLong();
    }

    @Override
    public void park(long nanos) {
        Strand strand = strands.get(Thread.currentThread());
        if (strand == null) {
            throw new CannotWait();
        }
        requireAlive();
        strand.parks++;
        wakeAfter(Thread.currentThread(), strand.hasPermit ? 0 : nanos);
        simulationMayRun.release();
        strand.mayRun.acquireUninterruptibly();
        strand.hasPermit = false;
        requireAlive();
    }

    private void requireAlive() {
        if (isKilled) {
            throw new Killed();
        }
    }

    @Override
    public void unpark(Thread thread) {
        Strand strand = strands.get(thread);
        if (strand != null) {
            strand.hasPermit = true;
            wakeAfter(thread, 0);
        }
    }

    private void wakeAfter(Thread thread, long nanos) {
        Strand strand = strands.get(thread);
        long park = strand.parks;
        schedule(nanos + random.nextLong(MAX_WAKE_UP_NANOS), () -> {
            if (strand.parks == park && strands.containsKey(thread)) {
                switchTo(strand);
            }
        });
    }

    private void switchTo(Strand strand) {
        strand.mayRun.release();
        simulationMayRun.acquireUninterruptibly();
        if (strand.failure instanceof RuntimeException unchecked) {
            throw unchecked;
        }
        if (strand.failure instanceof Error error) {
            throw error;
        }
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        world.time().schedule(delayNanos, () -> {
            if (isKilled) {
                return;
            }
            if (machine.isStalled()) {
                schedule(PAUSE_POLL_NANOS, task);
            } else {
                task.run();
            }
        });
    }
}
