package dev.pando.testkit.world;

import dev.pando.HostOptions;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import dev.pando.StartException;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.bootstrap.Discovered;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.runtime.env.CoreObserver;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.local.LocalMember;
import dev.pando.storage.directory.Admission;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.transport.Transport;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A simulated host with its own disk and clock, which runs at most one process at a time: a member, a client or
 * a host of many groups. Faults are injected through its methods, and it reports its own events to its {@link Owner}.
 */
public final class SimulatedMachine {
    private static final int FIRST_PORT = 10240;
    private static final long QUICK_NANOS = 50_000;
    private static final long DISK_NANOS = 2_000_000;

    private final World world;
    private final int number;
    private final String name;
    private final Owner owner;
    private final MemoryDisk disk;
    private final MachineClock clock;
    private final LatencyModel pace;
    private final LatencyModel diskPace;

    /** The disk latency for snapshots. They use different files from the log, so their requests can overtake it. */
    private final LatencyModel snapshotPace;

    private int port = FIRST_PORT;

    /** The machine's place in the network: its name, until it swaps addresses. */
    private String host;

    private long heapBytes = 1 << 30;
    private int highestLevel = ProtocolLevel.HIGHEST;
    private int baseLevel = ProtocolLevel.BASELINE;
    private UnaryOperator<RaftOptions> tuning = UnaryOperator.identity();
    private boolean isWitness;
    private int processes;
    private int powerLosses;

    /** The wall clock's lead over the monotonic clock. */
    private long dateOffsetMs;

    /** The virtual time that calls into state machines have spent, and that their loop has yet to wait for. */
    private long spentNanos;

    private @Nullable SimulatedProcess process;
    private @Nullable LocalMember member;

    /** The process that is repairing the log, or that last did so. */
    private @Nullable SimulatedProcess repairing;

    /** Completes when the running member has finished joining or resuming. */
    private CompletableFuture<Void> ready = new CompletableFuture<>();

    /** Receives the lifecycle events of a machine's process. */
    public interface Owner {
        /** Returns the observer for the Raft core of the member that is about to start. */
        default CoreObserver coreObserver(SimulatedMachine machine) {
            return CoreObserver.NONE;
        }

        /**
         * Called when a member has started. Start its applications here; they run on {@code executor} and end with the
         * process.
         */
        default void started(SimulatedMachine machine, LocalMember member, Executor executor) {}

        /** Called when the process begins to connect to an address. */
        default void connecting(SimulatedMachine machine, String address) {}

        /** Called when the process has ended abruptly. */
        default void ended(SimulatedMachine machine) {}

        /** Called when the member was rejected and will not become ready. It may keep running. */
        default void notReady(SimulatedMachine machine, @Nullable Throwable cause) {}

        /** Called when the member has stopped or was closed. The cause is null if its owner requested the stop. */
        default void stopped(SimulatedMachine machine, @Nullable Throwable cause) {}

        /** Called when a task in the machine's process has thrown an exception. */
        default void broke(SimulatedMachine machine, Throwable failure) {}
    }

    SimulatedMachine(World world, int number, String host, Owner owner) {
        this.world = world;
        this.number = number;
        this.name = host;
        this.host = host;
        this.owner = owner;
        disk = new MemoryDisk(world.newRandom("disk " + number), world.platform());
        SeededRandom random = world.newRandom("machine " + number);
        clock = new MachineClock(world.time());
        pace = new LatencyModel(world.time(), random.split(), QUICK_NANOS);
        diskPace = new LatencyModel(world.time(), random.split(), DISK_NANOS);
        snapshotPace = new LatencyModel(world.time(), world.newRandom("snapshots " + number), DISK_NANOS);
    }

    /** Returns the machine's zero-based number, in creation order. */
    public int number() {
        return number;
    }

    public String host() {
        return host;
    }

    /** Returns the address of the machine's member. */
    public String address() {
        return host + ":" + port;
    }

    /** Customizes the member's options, from its next start. */
    public void tune(UnaryOperator<RaftOptions> change) {
        tuning = change;
    }

    /** Sets whether the member starts as a witness. */
    public void setWitness(boolean witness) {
        isWitness = witness;
    }

    public boolean isWitness() {
        return isWitness;
    }

    /** Sets the process's heap size, from its next start. */
    void setHeapBytes(long bytes) {
        heapBytes = bytes;
    }

    long heapBytes() {
        return heapBytes;
    }

    /** Sets the highest protocol level that the process supports, from its next start. */
    public void setHighestLevel(int level) {
        highestLevel = level;
    }

    /**
     * Sets the {@linkplain dev.pando.runtime.env.Environment#baseLevel base level} of the process, from its next start.
     */
    public void setBaseLevel(int level) {
        baseLevel = level;
    }

    public int baseLevel() {
        return baseLevel;
    }

    /** Returns the highest protocol level of the running process, or of the next one if none is running. */
    public int highestLevel() {
        return process == null ? highestLevel : process.highestLevel();
    }

    /** Changes the machine's address. No process may be running. */
    public void move() {
        if (process != null) {
            throw new IllegalStateException("Cannot move " + host + " while a process is running on it.");
        }
        port++;
    }

    /** Exchanges addresses with another machine. No process may be running on either. */
    public void swapAddresses(SimulatedMachine other) {
        if (process != null || other.process != null) {
            throw new IllegalStateException("Cannot swap " + this + " and " + other + " while a process is running.");
        }
        String ownHost = host;
        int ownPort = port;
        host = other.host;
        port = other.port;
        other.host = ownHost;
        other.port = ownPort;
    }

    public MemoryDisk disk() {
        return disk;
    }

    public boolean hasFile(Path file) {
        return disk.files().containsKey(file);
    }

    Owner owner() {
        return owner;
    }

    MachineClock clock() {
        return clock;
    }

    LatencyModel pace() {
        return pace;
    }

    LatencyModel diskPace() {
        return diskPace;
    }

    LatencyModel snapshotPace() {
        return snapshotPace;
    }

    /** Returns whether a process is running, even if its member has stopped. */
    public boolean isUp() {
        return process != null;
    }

    /** Returns the running member, or null. */
    public @Nullable LocalMember member() {
        return member;
    }

    /** Like {@link #member}, for a machine on which a member must be running. */
    public LocalMember runningMember() {
        return Objects.requireNonNull(member, () -> "No member runs on " + this + ".");
    }

    /** Returns whether a member runs whose state machines have applied exactly the entries up to an index. */
    public boolean hasApplied(long index) {
        return member != null
                && member.status()
                        .machines()
                        .filter(machines -> machines.appliedIndex() == index)
                        .isPresent();
    }

    /** Returns whether the running process is repairing the log, after which the member is started. */
    @SuppressWarnings("ReferenceEquality")
    public boolean isRepairing() {
        return process != null && process == repairing;
    }

    /** Returns whether the running member has finished joining or resuming. */
    public boolean isReady() {
        return member != null && ready.isDone() && !ready.isCompletedExceptionally();
    }

    /** Returns whether the running member has failed to join. */
    public boolean hasFailedToJoin() {
        return member != null && ready.isCompletedExceptionally();
    }

    /** Returns the number of processes started on this machine. */
    public int processes() {
        return processes;
    }

    /** Returns how often this machine has {@linkplain #crash lost power}. */
    public int powerLosses() {
        return powerLosses;
    }

    /**
     * Starts a member.
     *
     * @param admission the addresses and the role to join with, if the member has not joined before
     * @return the exception that prevented the start, or null if the member runs or if the disk died during startup and
     *     crashed the process
     */
    public @Nullable RaftException start(MemberBootstrap.Intent intent, Admission admission) {
        SimulatedProcess begun = begin(owner.coreObserver(this));
        RaftOptions options = options(admission);
        MemberBootstrap.Started started;
        try {
            started = new MemberBootstrap(begun, options).start(intent, address(), admission.via());
        } catch (RaftException e) {
            if (!disk.isDead()) {
                disk.kill();
                end();
                return e;
            }
            endIfDiskIsDead();
            return null;
        }
        if (disk.isDead()) {
            endIfDiskIsDead();
            return null;
        }
        LocalMember up = started.member();
        member = up;
        ready = started.ready();
        CompletableFuture<?> unused = ready.whenComplete((done, failure) -> {
            if (failure != null && member == up) {
                owner.notReady(this, failure instanceof CompletionException wrapped ? wrapped.getCause() : failure);
            }
        });
        up.closed().whenComplete((done, cause) -> {
            if (member == up) {
                member = null;
                owner.stopped(this, cause instanceof CompletionException wrapped ? wrapped.getCause() : cause);
            }
        });
        EventLoop programs = begun.loop(pace, failure -> owner.broke(this, failure));
        owner.started(this, up, programs);
        return null;
    }

    private RaftOptions options(Admission admission) {
        RaftOptions options = world.memberOptions().dataDir(Path.of("/" + name));
        MemberId replaced = admission.replaced();
        options = replaced == null ? options : options.replaces(replaced);
        options = isWitness ? options.witness() : options;
        return tuning.apply(admission.isReplica() ? options.readReplica() : options);
    }

    /** Starts a member as an ordinary voter that replaces no other member. */
    public @Nullable RaftException start(MemberBootstrap.Intent intent, List<String> via) {
        return start(intent, new Admission(via, false, null));
    }

    /**
     * Starts a process that repairs, from other members, the corrupt log that prevented startup. The process ends when
     * the repair does.
     *
     * @param via the addresses of other members
     * @param then called with the failure, or with null if the member can now start; not called if the process ends for
     *     another reason
     */
    @SuppressWarnings("ReferenceEquality")
    public void repair(List<String> via, Consumer<@Nullable Throwable> then) {
        SimulatedProcess begun = begin(CoreObserver.NONE);
        begun.setStartupOnly();
        repairing = begun;
        CompletableFuture<Void> whole;
        try {
            whole = new MemberBootstrap(begun, options(new Admission(via, false, null)))
                    .repair(address(), via)
                    .completion();
        } catch (RaftException e) {
            whole = CompletableFuture.failedFuture(e);
        }
        CompletableFuture<?> unused =
                whole.whenComplete((done, failure) -> world.time().schedule(0, () -> {
                    if (process == begun && disk.isDead()) {
                        endIfDiskIsDead();
                    } else if (process == begun) {
                        disk.kill();
                        end();
                        then.accept(failure);
                    }
                }));
    }

    /**
     * Starts a member as {@link RaftOptions#run} does. Its options must list the peers.
     *
     * @param failed called with the exception that prevented the start
     */
    public void run(Consumer<RaftException> failed) {
        decideAndStart(bootstrap -> bootstrap.discover(address(), null, null), failed);
    }

    /** Starts a member as {@link RaftOptions#start} does on an empty directory, with its wait for a running cluster. */
    public void bootstrap(Consumer<RaftException> failed) {
        Discovered alone = new Discovered(MemberBootstrap.Intent.START, List.of());
        decideAndStart(bootstrap -> bootstrap.watchAddress(address()).thenApply(unclaimed -> alone), failed);
    }

    @SuppressWarnings("ReferenceEquality")
    private void decideAndStart(
            Function<MemberBootstrap, CompletableFuture<Discovered>> decide, Consumer<RaftException> failed) {
        SimulatedProcess begun = begin(CoreObserver.NONE);
        begun.setStartupOnly();
        RaftOptions options = options(Admission.NONE);
        CompletableFuture<Discovered> decision;
        try {
            decision = decide.apply(new MemberBootstrap(begun, options));
        } catch (RaftException e) {
            decision = CompletableFuture.failedFuture(e);
        }
        CompletableFuture<?> unused =
                decision.whenComplete((found, failure) -> world.time().schedule(pace.delayNanos(), () -> {
                    if (process == begun && disk.isDead()) {
                        endIfDiskIsDead();
                    } else if (process == begun) {
                        kill();
                        RaftException thrown = failure != null
                                ? new StartException("Discovery failed.", failure)
                                : start(found.startIntent(), found.via());
                        if (thrown != null) {
                            failed.accept(thrown);
                        }
                    }
                }));
    }

    /** Starts a client process with its own event loop and transport. */
    public void startClient(ClientStart client) {
        SimulatedProcess begun = begin(CoreObserver.NONE);
        Consumer<Throwable> onFailure = failure -> owner.broke(this, failure);
        client.start(begun.loop(pace, onFailure), begun.transport());
    }

    /** Receives the resources of a new client process. */
    @FunctionalInterface
    public interface ClientStart {
        void start(EventLoop loop, Transport transport);
    }

    /** Starts a process for a host of many groups, or for a client of hosts. Its loops share pools of these sizes. */
    public Environment startHost(HostOptions options, HostObserver observer) {
        return begin(random -> new HostProcess(world, this, random, options, observer));
    }

    private SimulatedProcess begin(CoreObserver coreObserver) {
        return begin(random -> new SimulatedProcess(world, this, random, coreObserver, highestLevel));
    }

    private SimulatedProcess begin(Function<SeededRandom, SimulatedProcess> create) {
        if (process != null) {
            throw new IllegalStateException("A process is already running on " + host + ".");
        }
        processes++;
        SimulatedProcess begun = create.apply(world.newRandom("process " + number + " " + processes));
        process = begun;
        return begun;
    }

    /** Simulates a power failure. Data that was not fsynced is kept, lost or torn. */
    public void crash() {
        if (process != null) {
            powerLosses++;
            disk.crash(world.newRandom("crash " + number + " " + processes).nextLong());
            end();
        }
    }

    /** Kills the process while the machine keeps running. */
    public void kill() {
        if (process != null) {
            disk.kill();
            end();
        }
    }

    private void end() {
        SimulatedProcess over = process;
        process = null;
        member = null;
        if (over != null) {
            over.end();
        }
        pace.recover();
        diskPace.recover();
        snapshotPace.recover();
        world.processEnded(this);
        owner.ended(this);
    }

    /** Crashes the machine if its disk has died in the middle of an operation, as a fault arranged. */
    void endIfDiskIsDead() {
        if (process != null && disk.isDead()) {
            crash();
        }
    }

    /** Pauses the machine. Its clock keeps running, and its disk completes the operations already started. */
    public void pauseFor(long nanos) {
        pace.stallFor(nanos);
        stallDiskFor(nanos);
    }

    /** Returns whether the CPU is paused. */
    public boolean isStalled() {
        return pace.isStalled();
    }

    /** Slows the CPU by a factor. */
    public void slowBy(int factor) {
        pace.slowBy(factor);
    }

    /** Slows the disk by a factor. */
    public void slowDiskBy(int factor) {
        diskPace.slowBy(factor);
        snapshotPace.slowBy(factor);
    }

    /** Stalls all disk operations for the given time. */
    public void stallDiskFor(long nanos) {
        stallLogFor(nanos);
        stallSnapshotsFor(nanos);
    }

    /** Stalls log I/O for the given time, while snapshot I/O continues. */
    public void stallLogFor(long nanos) {
        diskPace.stallFor(nanos);
    }

    /** Stalls snapshot I/O for the given time, while log I/O continues. */
    public void stallSnapshotsFor(long nanos) {
        snapshotPace.stallFor(nanos);
    }

    /**
     * Lets a call into a state machine take virtual time. Time cannot pass within a task, so the state machine loop
     * waits for this long before its next batch of tasks.
     */
    void spendInStateMachine(long nanos) {
        spentNanos += nanos;
    }

    long takeSpentNanos() {
        long nanos = spentNanos;
        spentNanos = 0;
        return nanos;
    }

    /** Sets the clock's rate relative to virtual time. */
    public void runClockAt(double rate) {
        clock.runAt(rate);
    }

    /** Makes the clock jump forward. */
    public void jumpClock(long nanos) {
        world.clockJumped(nanos);
        clock.jump(nanos);
    }

    /** Sets the host's wall clock, which then advances with its monotonic clock. Both begin at 0. */
    public void setDate(Instant date) {
        dateOffsetMs = date.toEpochMilli() - clockNanos() / 1_000_000;
    }

    /** Reads the host's wall clock. */
    public Instant date() {
        return Instant.ofEpochMilli(dateOffsetMs + clockNanos() / 1_000_000);
    }

    /** Reads the host's monotonic clock. */
    public long clockNanos() {
        return clock.nanoTime();
    }

    /** Restores the normal speed of the CPU, the disk and the clock. */
    public void recover() {
        pace.recover();
        diskPace.recover();
        snapshotPace.recover();
        clock.runAt(1);
    }

    /** Returns the number of tasks queued on the machine's event loops. */
    public int backlog() {
        return process == null ? 0 : process.backlog();
    }

    @Override
    public String toString() {
        return name;
    }
}
