package dev.pando.testkit.world;

import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.core.CoreOptions;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.testing.Platform;
import dev.pando.testkit.Violation;
import dev.pando.transport.testing.ManualScheduler;
import dev.pando.transport.testing.MemoryNetwork;
import dev.pando.transport.testing.MemoryOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The simulated environment: machines, the network between them and virtual time, all determined by one seed. */
public final class World {
    private final long seed;
    private final ManualScheduler time = new ManualScheduler();
    private final MemoryNetwork network;
    private final RaftOptions memberOptions;
    private final CoreOptions bounds;
    private final List<SimulatedMachine> machines = new ArrayList<>();
    private final TemporaryDirectory files = new TemporaryDirectory();
    private Consumer<SimulatedMachine> onProcessEnd = machine -> {};
    private final List<Runnable> onClose = new ArrayList<>();
    private Runnable afterNestedTask = () -> {};
    private int unfilledFrom = LogOptions.UNFILLED_FROM;
    private long journalFileBytes = 1 << 20;
    private Platform platform = Platform.POSIX;
    private boolean areMembersSilent;

    /** The sum of all forward jumps of the hosts' clocks. */
    private long jumpedNanos;

    /**
     * Creates a world without machines.
     *
     * @param memberOptions the options of every member, except for the data directory
     * @param bounds the limits of every member's Raft core
     * @param network the network's behaviour without faults
     */
    public World(long seed, RaftOptions memberOptions, CoreOptions bounds, MemoryOptions network) {
        this.seed = seed;
        this.memberOptions = memberOptions;
        this.bounds = bounds;
        this.network = new MemoryNetwork(time, newRandom("network"), network);
    }

    /** Creates a world with default options, except for small segments, so that logs span several. */
    public World(long seed) {
        this(seed, Raft.options().segmentBytes(64 << 10), CoreOptions.DEFAULT, MemoryOptions.defaults());
    }

    /** Makes the disks of machines that are added from now on use Windows file semantics. */
    public void useWindowsDisks() {
        platform = Platform.WINDOWS;
    }

    /** Stops the members that start from now on from logging. */
    public void silenceMembers() {
        areMembersSilent = true;
    }

    boolean areMembersSilent() {
        return areMembersSilent;
    }

    Platform platform() {
        return platform.unlessOverridden();
    }

    /** Adds a machine with no running process. */
    public SimulatedMachine machine(SimulatedMachine.Owner owner) {
        int number = machines.size();
        SimulatedMachine machine = new SimulatedMachine(this, number, "127.0.0." + (number + 1), owner);
        machines.add(machine);
        return machine;
    }

    /** Adds a machine for clients. A task that throws on it is a violation. */
    public SimulatedMachine clientMachine(Consumer<Violation> onViolation) {
        return machine(new SimulatedMachine.Owner() {
            @Override
            public void broke(SimulatedMachine broken, Throwable failure) {
                onViolation.accept(new Violation("Client", "a client on " + broken + " failed: " + failure, failure));
            }
        });
    }

    public List<SimulatedMachine> machines() {
        return Collections.unmodifiableList(machines);
    }

    /** Returns the real directory that stands in for one on a machine's disk. Its files survive a crash. */
    Path realDirectory(SimulatedMachine machine, Path simulated) throws IOException {
        return files.resolve(machine.number() + "/" + simulated.subpath(0, simulated.getNameCount()));
    }

    /** Returns the machine to which a state machine's directory belongs. */
    public SimulatedMachine ownerOf(Path directory) {
        return machines.get(Integer.parseInt(files.nameOf(directory)));
    }

    /** Deletes the directories of state machines. Call it at the end of a run that may have some. */
    public void close() {
        onClose.forEach(Runnable::run);
        files.delete();
    }

    /** Adds a task that closes files before they are deleted. */
    public void onClose(Runnable task) {
        onClose.add(task);
    }

    /** Adds a listener for processes that end abruptly, and so do not close their state machines. */
    public void onProcessEnd(Consumer<SimulatedMachine> listener) {
        onProcessEnd = onProcessEnd.andThen(listener);
    }

    void processEnded(SimulatedMachine machine) {
        onProcessEnd.accept(machine);
    }

    /**
     * Blocks the calling task, and so its event loop, while all other tasks run within this call. If one blocks
     * too, this call cannot return before that one, and may take longer than requested.
     *
     * @param endsEarly checked after each task
     */
    public void block(long nanos, BooleanSupplier endsEarly) {
        long endNanos = nowNanos() + nanos;
        time.schedule(nanos, () -> {});
        try {
            while (nowNanos() < endNanos && !endsEarly.getAsBoolean()) {
                time.runNext();
                afterNestedTask.run();
            }
        } catch (RuntimeException | Error failure) {
            time.schedule(0, () -> {
                throw failure; // outside the caller, whose member would take it for the application's failure
            });
        }
    }

    /** Sets a check that follows each task within {@link #block}. */
    public void afterNestedTask(Runnable check) {
        afterNestedTask = check;
    }

    public ManualScheduler time() {
        return time;
    }

    public long nowNanos() {
        return time.nowNanos();
    }

    /** Returns the virtual time plus all forward jumps of the hosts' clocks. */
    public long nowWithJumpsNanos() {
        return nowNanos() + jumpedNanos;
    }

    void clockJumped(long nanos) {
        jumpedNanos += nanos;
    }

    public MemoryNetwork network() {
        return network;
    }

    /**
     * Sets the fsync size in bytes from which members stop zero-filling new log files. With the default, small logs are
     * always zero-filled.
     */
    public void setUnfilledFrom(int bytes) {
        unfilledFrom = bytes;
    }

    int unfilledFrom() {
        return unfilledFrom;
    }

    /** Limits each journal file of the hosts that start from now on: at least 32 KiB, default 1 MiB. */
    public void setJournalFileBytes(long bytes) {
        journalFileBytes = bytes;
    }

    long journalFileBytes() {
        return journalFileBytes;
    }

    CoreOptions bounds() {
        return bounds;
    }

    RaftOptions memberOptions() {
        return memberOptions;
    }

    /** Returns the random source for one purpose, which is independent of those for other purposes. */
    public SeededRandom newRandom(String purpose) {
        return SeededRandom.forPurpose(seed, purpose);
    }
}
