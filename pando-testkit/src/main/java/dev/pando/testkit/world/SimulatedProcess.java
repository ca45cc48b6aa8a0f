package dev.pando.testkit.world;

import dev.pando.core.CoreOptions;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.env.CoreObserver;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.LoopKind;
import dev.pando.storage.Disk;
import dev.pando.transport.Transport;
import dev.pando.transport.testing.MemoryTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * One simulated process, from start to end. It provides a member's whole environment: loops, disk, network and random
 * numbers.
 */
class SimulatedProcess implements Environment {
    private final World world;
    private final SimulatedMachine machine;
    private final SeededRandom random;
    private final CoreObserver coreObserver;
    private final int highestLevel;
    private final MemoryTransport transport;
    private final List<SimulatedLoop> loops = new ArrayList<>();
    private boolean isStartupOnly;

    SimulatedProcess(
            World world, SimulatedMachine machine, SeededRandom random, CoreObserver coreObserver, int highestLevel) {
        this.world = world;
        this.machine = machine;
        this.random = random;
        this.coreObserver = coreObserver;
        this.highestLevel = highestLevel;
        this.transport = world.network().transport(machine.host());
    }

    /** Makes this a process that only discovers peers or repairs a log. Its single loop ignores a slow disk. */
    void setStartupOnly() {
        isStartupOnly = true;
    }

    @Override
    public EventLoop loop(LoopKind kind, String name, Consumer<Throwable> onFailure) {
        LatencyModel pace = isStartupOnly ? machine.pace() : pace(kind);
        if (kind == LoopKind.MACHINES && random.nextBoolean()) {
            pace = machine.snapshotPace(); // state machines write snapshots between commands
        }
        if (kind == LoopKind.MACHINES) {
            return loop(this::runAfterSlowCalls, pace, reported(onFailure), machine::endIfDiskIsDead);
        }
        if (kind == LoopKind.STORES) {
            return loop(this::runAfterSlowCalls, pace, reported(onFailure), () -> {});
        }
        return pace != machine.pace()
                ? loop(this::runOnOwnThread, pace, reported(onFailure), machine::endIfDiskIsDead)
                : loop(pace, reported(onFailure));
    }

    /** Returns what the tasks of a kind of loop wait for. */
    final LatencyModel pace(LoopKind kind) {
        return switch (kind) {
            case LOG_WRITER, DISK -> machine.diskPace();
            case SNAPSHOTS, QUERIES, BLOCKING_QUERIES -> machine.snapshotPace();
            default -> machine.pace();
        };
    }

    /** Reports each failure to the machine's owner, however the process handles it. */
    final Consumer<Throwable> reported(Consumer<Throwable> onFailure) {
        return failure -> {
            machine.owner().broke(machine, failure);
            onFailure.accept(failure);
        };
    }

    /** Creates an event loop that ends with the process. */
    final SimulatedLoop loop(LatencyModel pace, Consumer<Throwable> onFailure) {
        return loop(this::runOnOwnThread, pace, onFailure, () -> {});
    }

    final SimulatedLoop loop(
            SimulatedLoop.Threads threads, LatencyModel pace, Consumer<Throwable> onFailure, Runnable afterEach) {
        SimulatedLoop loop = new SimulatedLoop(threads, machine.clock(), pace, onFailure, afterEach);
        loops.add(loop);
        return loop;
    }

    /** Runs a batch of the state machine loop, once the time that earlier calls have spent has passed. */
    private void runAfterSlowCalls(LatencyModel pace, Runnable batch) {
        runOnOwnThread(pace, () -> {
            long spentNanos = machine.takeSpentNanos();
            if (spentNanos == 0) {
                batch.run();
            } else {
                world.time().schedule(spentNanos, batch);
            }
        });
    }

    private void runOnOwnThread(LatencyModel pace, Runnable batch) {
        world.time().schedule(pace.delayNanos(), batch);
    }

    @Override
    public Disk disk() {
        return machine.disk();
    }

    @Override
    public Path machineDirectory(Path usual) throws IOException {
        return world.realDirectory(machine, usual);
    }

    @Override
    public Transport transport() {
        return new ObservedTransport(transport, machine);
    }

    @Override
    public CoreOptions bounds() {
        return world.bounds();
    }

    @Override
    public int highestLevel() {
        return highestLevel;
    }

    @Override
    public int baseLevel() {
        return machine.baseLevel();
    }

    @Override
    public int unfilledFrom() {
        return world.unfilledFrom();
    }

    @Override
    public CoreObserver observer() {
        return coreObserver;
    }

    @Override
    public boolean isSilent() {
        return world.areMembersSilent();
    }

    @Override
    public long wallClockMs(EventLoop clock) {
        return machine.date().toEpochMilli();
    }

    @Override
    public long heapBytes() {
        return machine.heapBytes();
    }

    @Override
    public long random() {
        long bits = random.nextLong();
        return bits == 0 ? 1 : bits;
    }

    @Override
    public void close() {
        transport.close();
    }

    /** Returns the number of tasks queued on the process's event loops. */
    int backlog() {
        return loops.stream().mapToInt(SimulatedLoop::length).sum();
    }

    /** Ends the process abruptly, without any cleanup by its member. */
    void end() {
        loops.forEach(SimulatedLoop::close);
        transport.crash();
    }
}
