package dev.pando.runtime.statemachine;

import dev.pando.ClosedException;
import dev.pando.CompactedException;
import dev.pando.MachineHaltedException;
import dev.pando.MachineType;
import dev.pando.MachinesStatus;
import dev.pando.OutcomeUnknownException;
import dev.pando.RaftException;
import dev.pando.RegisteredMachine;
import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.EntryRun;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.PayloadView;
import dev.pando.internal.CommandOutcome;
import dev.pando.internal.EventLoop;
import dev.pando.internal.LongMap;
import dev.pando.runtime.append.CommandResultSource;
import dev.pando.runtime.append.CommittedCommands;
import dev.pando.runtime.context.CorruptionListener;
import dev.pando.runtime.context.MachineRegistry;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.context.Rejections;
import dev.pando.runtime.log.EntryDispatcher;
import dev.pando.runtime.metrics.NodeMonitor;
import dev.pando.runtime.session.ResultCache;
import dev.pando.runtime.session.Session;
import dev.pando.runtime.snapshot.AppliedState;
import dev.pando.runtime.snapshot.LogCompactor;
import dev.pando.transport.Packet;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Applies committed entries to a member's state machines, in order and exactly once, and completes the commands and
 * reads that wait for them. It runs at its own pace, receiving entries from memory or disk as a log listener does. This
 * class and the state machines run on the state machine loop.
 */
public final class StateMachineRunner implements CommandResultSource {
    /** The interval between checks for a due snapshot, in addition to the check after applying commands. */
    private static final long SNAPSHOT_CHECK_NANOS = 1_000_000_000L;

    private final NodeContext node;
    private final NodeMonitor monitor;
    private final CorruptionListener corruption;
    private final BiConsumer<Long, Packet> toClient;
    private final NodeResources resources;
    private final EventLoop loop;

    /**
     * Supplies the entries to apply. It is separate from the listeners' dispatcher to avoid a hop through another
     * thread.
     */
    private final EntryDispatcher entries;

    private final SnapshotScheduler snapshots;

    /** The state machines, sorted by the id that their commands carry. */
    private final Map<Integer, HostedMachine<?, ?>> machines = new TreeMap<>();

    /** The same state machines, in a map for fast lookup on each command. */
    private final LongMap<HostedMachine<?, ?>> machineOf = new LongMap<>();

    /** A reusable view of the payloads being applied. */
    private final PayloadView payloads = new PayloadView();

    private SkipRegistry skips = new SkipRegistry();
    private ResultCache results = new ResultCache();

    /** Sends results to the clients connected to this member. */
    private final ClientResultSender clients;

    /** The state at the last applied entry; null until the local snapshot has been loaded. */
    private @Nullable AppliedState state;

    private EntryDispatcher.@Nullable Feed feed;

    private final ResultWaiters resultWaiters = new ResultWaiters(this::callbacks);

    /** Waiters, keyed by the index that must be applied before they run. */
    private final TreeMap<Long, List<Waiter>> waiting = new TreeMap<>();

    /** The reason why the state machines are halted; null while they are running. */
    private @Nullable MachineHaltedException halted;

    /** The highest index applied since the member started. It keeps reads monotonic when state machines are rebuilt. */
    private long reached;

    /** Whether the state machines have reached the halting entry, and later entries are scanned for a skip request. */
    private boolean isScanningForSkip;

    /** Why the member stopped. Set by the stopping thread before the event loops end. */
    private volatile @Nullable RaftException closed;

    /** Pending reads by sequence number, in request order. Guarded by itself. */
    private final Map<Long, CompletableFuture<?>> reading = new LinkedHashMap<>();

    private final AtomicLong readNumbers = new AtomicLong();

    /** Whether {@link #state} has been loaded and is valid. */
    private volatile boolean isLoaded;

    private volatile MachinesStatus status = new MachinesStatus(0, 0, "");

    /** Callbacks for when an index has been applied, or never will be. Called on the state machine loop. */
    private record Waiter(Runnable reached, Consumer<RaftException> failed) {}

    public StateMachineRunner(
            NodeContext node,
            NodeResources resources,
            NodeMonitor monitor,
            CorruptionListener corruption,
            LogCompactor compactor,
            BiConsumer<Long, Packet> toClient) {
        this.node = node;
        this.monitor = monitor;
        this.corruption = corruption;
        this.toClient = toClient;
        this.resources = resources;
        this.loop = resources.loops().machines;
        this.entries = new EntryDispatcher(
                loop, resources.store(), (failure, again) -> corruption.found(failure, again), broken -> node.log()
                        .say(Level.WARN, broken, "Failed to deliver entries to the state machines."));
        this.snapshots = new SnapshotScheduler(node, resources, compactor);
        this.clients =
                new ClientResultSender(packet -> node.loop().execute(() -> toClient.accept(packet.session(), packet)));
    }

    /** Starts loading the state machines. Called on the node's event loop when the member starts. */
    public void begin() {
        loop.execute(this::load);
        scheduleSnapshotCheck();
    }

    /** Checks periodically, because a snapshot can become due by age while nothing is applied. */
    private void scheduleSnapshotCheck() {
        loop.schedule(SNAPSHOT_CHECK_NANOS, () -> {
            if (closed == null) {
                takeSnapshotIfDue();
                scheduleSnapshotCheck();
            }
        });
    }

    /**
     * Takes a snapshot immediately, to cover or replace corrupt data. Called by any thread.
     *
     * @param upTo the index up to which the state machines must have applied the log
     * @return false if the state machines cannot take such a snapshot now
     */
    public boolean takeSnapshot(long upTo) {
        MachinesStatus now = status;
        boolean canTake = isLoaded && now.haltedIndex() == 0 && now.appliedIndex() >= upTo;
        if (canTake) {
            loop.execute(() -> {
                snapshots.want(upTo);
                takeSnapshotIfDue();
            });
        }
        return canTake;
    }

    /** Returns whether a snapshot is being written or is about to be. Called by any thread. */
    public boolean isTakingSnapshot() {
        return snapshots.isInProgress();
    }

    private void takeSnapshotIfDue() {
        AppliedState now = state;
        if (now != null && halted == null) {
            snapshots.takeIfDue(now, results, machines.values());
        }
    }

    /** Reloads the state machines after a snapshot has replaced the log. Called on the node's event loop. */
    public void installed(long index) {
        entries.installed(index);
        loop.execute(() -> {
            AppliedState now = state;
            if (now != null && index > now.index()) {
                load();
            }
        });
    }

    /**
     * Creates new state machines and restores them from the current snapshot, if there is one. A halt stays in effect
     * unless the snapshot covers the halting entry.
     */
    private void load() {
        if (closed != null) {
            return;
        }
        state = null; // reads wait until loading completes
        isLoaded = false;
        isScanningForSkip = false;
        SortedSet<Long> skipped = skips.skipped();
        skips = new SkipRegistry();
        machines.clear();
        machineOf.clear();
        host(SkipRegistry.TYPE.id(), new HostedMachine<>(SkipRegistry.TYPE, skips));
        SnapshotScheduler.Loaded loaded;
        try {
            for (RegisteredMachine<?, ?> spec : resources.config().options().machines()) {
                host(spec.type().id(), hosted(spec));
            }
            loaded = snapshots.load(machines.values());
        } catch (IOException e) {
            corruption.found(e, () -> loop.execute(this::load));
            return;
        } catch (RuntimeException e) {
            node.loop().execute(() -> node.fail(e));
            return;
        }
        AppliedState now = loaded.state();
        state = now;
        isLoaded = true;
        results = loaded.results();
        if (halted != null && now.index() >= halted.index()) {
            halted = null;
        }
        skipped.forEach(skips::skip);
        progressed(now);
        feed(now.index() + 1);
    }

    private void host(int id, HostedMachine<?, ?> machine) {
        machines.put(id, machine);
        machineOf.put(id, machine);
    }

    private static <C, R> HostedMachine<C, R> hosted(RegisteredMachine<C, R> spec) {
        return new HostedMachine<>(
                spec.type(),
                Objects.requireNonNull(spec.factory().get(), "The factory of " + spec.type() + " returned null."));
    }

    private void feed(long from) {
        EntryDispatcher.Feed before = feed;
        if (before != null) {
            before.close();
        }
        Sink sink = new Sink();
        EntryDispatcher.Feed begun = entries.feed(from, Long.MAX_VALUE, sink);
        feed = begun;
        sink.feed = begun;
        begun.credit(Long.MAX_VALUE); // no flow control needed: each batch is fully applied before the next
    }

    /** Receives the entries of one feed, and ignores them once a newer feed has replaced it. */
    private final class Sink implements EntryDispatcher.Sink {
        private EntryDispatcher.@Nullable Feed feed;

        @Override
        public void accept(List<LogEntry> entries) {
            EntryDispatcher.Feed from = feed;
            if (from != null && from == StateMachineRunner.this.feed) {
                take(entries);
            }
        }

        @Override
        public void ended(@Nullable Throwable cause) {
            if (feed == StateMachineRunner.this.feed && cause instanceof CompactedException) {
                load(); // there is a newer snapshot
            }
        }
    }

    /** Passes on entries that the node has applied. Called on the node's event loop. */
    public void applied(List<LogEntry> applied, long durableIndex) {
        entries.applied(applied, durableIndex);
    }

    /** Reports that the durable index has advanced. Called on the node's event loop. */
    public void durable(long durableIndex) {
        entries.durable(durableIndex);
    }

    private void take(List<LogEntry> entries) {
        AppliedState now = state;
        if (now == null || closed != null) {
            return;
        }
        MachineHaltedException why = halted;
        if (why != null && isScanningForSkip) {
            scanForSkip(entries, why.index(), now);
        } else {
            apply(entries, now);
        }
    }

    /** Resumes applying if the entries contain an operator's request to skip the halting entry. */
    private void scanForSkip(List<LogEntry> entries, long index, AppliedState now) {
        for (LogEntry entry : entries) {
            if (SkipRegistry.isSkipRequest(entry, index)) {
                node.log().warn("Skipping entry {}, as requested by entry {}.", index, entry.index());
                skips.skip(index);
                halted = null;
                isScanningForSkip = false;
                progressed(now);
                feed(now.index() + 1);
                return;
            }
        }
    }

    private void apply(List<LogEntry> entries, AppliedState now) {
        long haltedIndex = halted == null ? Long.MAX_VALUE : halted.index();
        int beforeHalt =
                (int) Math.min(entries.size(), haltedIndex - entries.get(0).index());
        for (EntryRun run : Entries.runsOf(entries.subList(0, beforeHalt))) {
            if (!apply(run, now)) {
                return;
            }
        }
        if (beforeHalt < entries.size()) {
            isScanningForSkip = true; // a later entry may be an operator's request to skip the halting entry
            feed(haltedIndex + 1);
        }
        payloads.clear();
        clients.flush();
        progressed(now);
        takeSnapshotIfDue();
    }

    /** Applies a run of entries. Returns whether applying should continue. */
    private boolean apply(EntryRun run, AppliedState now) {
        LogEntry first = run.first();
        if (first.index() != now.index() + 1) {
            throw new IllegalStateException("The state machines received entry " + first.index()
                    + " out of order, after entry " + now.index() + ".");
        }
        int count = first.kind() == EntryKind.DATA ? applyCommands(run) : 1;
        if (count == 0) {
            return false; // the state machines are being rebuilt
        }
        EntryRun applied = run.part(0, count);
        now.apply(applied);
        snapshots.applied(applied);
        if (first.kind() == EntryKind.SESSION) {
            results.forget(first.session()); // results of an earlier session with the same id
        }
        if (first.kind() == EntryKind.SESSION || first.kind() == EntryKind.CONFIG) {
            results.retain(session -> isOpen(now, session));
        }
        return closed == null;
    }

    private static boolean isOpen(AppliedState now, long session) {
        return now.sessions().get(session) != null;
    }

    /**
     * Applies a run of commands and returns how many were applied: all, unless the member is stopping. Returns 0 if a
     * command failed, in which case the state machines are discarded and rebuilt.
     */
    private int applyCommands(EntryRun run) {
        LogEntry first = run.first();
        HostedMachine<?, ?> machine = machineOf.get(first.machine());
        int count = 0;
        int position = 0;
        try {
            do {
                applyCommand(machine, first, count, payloads.of(run, position));
                position += run.lengthAt(position);
            } while (++count < run.size() && closed == null);
            return count;
        } catch (RuntimeException | Error e) {
            if (isFatal(e)) {
                state = null; // the command may be partly applied, so no snapshot may be taken
            }
            rethrowFatal(e);
            halt(first.index() + count, machine, e);
            return 0;
        }
    }

    /** Applies the command at offset {@code after} from the first entry of its run. */
    private <C, R> void applyCommand(
            @Nullable HostedMachine<C, R> machine, LogEntry first, int after, ByteBuffer payload) {
        long index = first.index() + after;
        if (skips.isSkipped(index)) {
            String message = "This command was skipped by an operator.";
            recordResult(first, after, new CommandOutcome<>(null, message), SkipRegistry.TYPE);
        } else if (machine != null) {
            recordResult(first, after, machine.apply(index, first, payload), machine.type());
        } else {
            throw new IllegalStateException("Entry " + index
                    + " is for a state machine that is not registered on this member. Registered state machines: "
                    + MachineRegistry.names(machines.values().stream().map(HostedMachine::type))
                    + ". Register the same state machines on all members.");
        }
    }

    /** Caches a command's result for retries, and passes it to any waiting caller. */
    private <R> void recordResult(LogEntry first, int after, CommandOutcome<R> outcome, MachineType<?, R> type) {
        long session = first.session();
        if (session == 0) {
            return;
        }
        long sequence = first.sequence() + after;
        byte[] encoded = outcome.encode(type.results());
        results.add(session, sequence, encoded);
        if (first.index() + after > reached) { // otherwise this is a replay, and the result was sent before
            clients.applied(session, sequence, encoded);
        }
        resultWaiters.carriedOut(session, sequence, outcome);
    }

    /**
     * Halts at a failed command. Its partial effects must not be visible, so the state machines are rebuilt and
     * replayed up to the preceding entry.
     */
    private void halt(long index, @Nullable HostedMachine<?, ?> machine, Throwable cause) {
        String who = machine == null
                ? "The state machines"
                : "State machine " + machine.type().name();
        MachineHaltedException why = new MachineHaltedException(
                who + " failed to apply entry " + index + ". This member's state machines are halted before it: "
                        + cause,
                index,
                cause);
        node.loop().execute(() -> monitor.failed(String.valueOf(why.getMessage()), cause));
        halted = why;
        reached = Math.max(reached, index - 1);
        publishStatus(); // before any caller is notified
        clients.flush();
        clients.sessions().forEach(session -> refuse(session, why));
        resultWaiters.failPending(() -> copyOf(why));
        drained(waiting.tailMap(index)).forEach(waiter -> waiter.failed().accept(copyOf(why)));
        load();
    }

    /** Removes and returns all waiters in the map. */
    private static List<Waiter> drained(Map<Long, List<Waiter>> part) {
        List<Waiter> waiters = new ArrayList<>();
        part.values().forEach(waiters::addAll);
        part.clear();
        return waiters;
    }

    /** Copies the exception, so that each caller can add its own stack trace. */
    private static MachineHaltedException copyOf(MachineHaltedException why) {
        return new MachineHaltedException(
                String.valueOf(why.getMessage()), why.index(), Objects.requireNonNull(why.getCause()));
    }

    private void refuse(long session, RaftException why) {
        Packet.AppendRefused refused = new Packet.AppendRefused(session, 0, Rejections.refusal(why), 0);
        node.loop().execute(() -> toClient.accept(session, refused));
    }

    private void publishStatus() {
        MachineHaltedException why = halted;
        status = new MachinesStatus(
                reached, why == null ? 0 : why.index(), why == null ? "" : String.valueOf(why.getMessage()));
    }

    private void progressed(AppliedState now) {
        reached = Math.max(reached, now.index());
        publishStatus();
        drained(waiting.headMap(now.index(), true))
                .forEach(waiter -> waiter.reached().run());
        resultWaiters.answerUpTo(now.index(), results);
    }

    private void callbacks(Runnable task) {
        resources.loops().callbacks.executeHere(task);
    }

    /**
     * Registers this member's own committed commands, in log order. Called on the node's event loop before their
     * entries are delivered.
     */
    public void claim(List<CommittedCommands> committed) {
        loop.execute(() -> {
            MachineHaltedException why = halted;
            for (CommittedCommands claim : committed) {
                if (why != null && claim.machine() != SkipRegistry.TYPE.id()) {
                    resultWaiters.failPending(claim, why.index(), () -> copyOf(why));
                }
                resultWaiters.add(claim);
            }
            AppliedState now = state;
            resultWaiters.answerUpTo(now == null ? 0 : now.index(), results);
            RaftException reason = closed;
            if (reason != null) {
                resultWaiters.failPending(() -> unsettled(reason));
            }
        });
    }

    private static OutcomeUnknownException unsettled(RaftException reason) {
        return new OutcomeUnknownException(
                "The command is committed and takes effect exactly once, but this member stopped before applying it.",
                reason);
    }

    @Override
    public void watch(long session) {
        loop.execute(() -> {
            clients.watch(session);
            if (halted != null) {
                refuse(session, halted);
            }
        });
    }

    @Override
    public void unwatch(Collection<Long> sessions) {
        loop.execute(() -> sessions.forEach(clients::unwatch));
    }

    @Override
    public void again(long session, Session.Run committed) {
        loop.execute(() -> {
            AppliedState now = state;
            // Rebuilt state machines do not resend results during replay, so wait for the replay and send them here.
            long known = Math.min(reached, committed.firstIndex() + committed.count() - 1);
            if (closed != null || known < committed.firstIndex()) {
                return;
            }
            long last = committed.firstSequence() + known - committed.firstIndex();
            Runnable tell = () -> clients.resend(session, committed.firstSequence(), last, results);
            if (now != null && now.index() >= known) {
                tell.run();
            } else {
                waiting.computeIfAbsent(known, i -> new ArrayList<>()).add(new Waiter(tell, failure -> {}));
            }
        });
    }

    /**
     * Queries a state machine once an index has been applied. {@code result} completes on the callback loop. Called by
     * any thread.
     */
    public <C, R> void read(int machine, C query, long index, CompletableFuture<R> result) {
        long number = readNumbers.incrementAndGet();
        synchronized (reading) {
            if (closed == null) {
                reading.put(number, result);
            }
        }
        RaftException reason = closed;
        if (reason != null) {
            result.completeExceptionally(new ClosedException("The member has stopped.", reason));
            return;
        }
        result.whenComplete((answer, failure) -> {
            synchronized (reading) {
                reading.remove(number);
            }
        });
        reach(index, new Waiter(() -> query(machine, query, result), failure -> fail(result, failure)));
    }

    /**
     * Like {@link #read}, but with an encoded query and result. {@code result} completes on the state machine loop.
     *
     * @param machine the id of a registered state machine
     */
    public void readEncoded(int machine, byte[] query, long index, CompletableFuture<byte[]> result) {
        Runnable reached = () -> {
            try {
                result.complete(Objects.requireNonNull(machines.get(machine)).query(query));
            } catch (RuntimeException | Error e) {
                result.completeExceptionally(e);
                rethrowFatal(e);
            }
        };
        reach(index, new Waiter(reached, result::completeExceptionally));
    }

    private void reach(long index, Waiter waiter) {
        loop.execute(() -> {
            MachineHaltedException why = halted;
            AppliedState now = state;
            RaftException reason = closed;
            long needed = Math.max(index, reached);
            if (reason != null) {
                waiter.failed().accept(reason);
            } else if (now != null && now.index() >= needed) {
                waiter.reached().run();
            } else if (why != null && needed >= why.index()) {
                waiter.failed().accept(copyOf(why));
            } else {
                waiting.computeIfAbsent(needed, i -> new ArrayList<>()).add(waiter);
            }
        });
    }

    private void fail(CompletableFuture<?> result, Throwable failure) {
        callbacks(() -> result.completeExceptionally(failure));
    }

    @SuppressWarnings("unchecked") // the caller has supplied the state machine's type
    private <C, R> void query(int id, C query, CompletableFuture<R> result) {
        if (result.isDone()) {
            return; // the caller is no longer waiting
        }
        HostedMachine<C, R> machine = (HostedMachine<C, R>) machines.get(id);
        try {
            R answer = Objects.requireNonNull(machine).machine().query(query);
            callbacks(() -> result.complete(answer));
        } catch (RuntimeException | Error e) {
            fail(result, e);
            rethrowFatal(e);
        }
    }

    private static void rethrowFatal(Throwable failure) {
        if (isFatal(failure)) {
            throw (VirtualMachineError) failure;
        }
    }

    /** Returns whether a failure affects the whole JVM rather than one state machine. */
    private static boolean isFatal(Throwable failure) {
        return failure instanceof VirtualMachineError && !(failure instanceof StackOverflowError);
    }

    /**
     * Validates a request to skip a command. Called by any thread.
     *
     * @throws IllegalArgumentException if the state machines are not halted at that index
     */
    public void checkIsHaltedAt(long index) {
        MachinesStatus now = status;
        if (index < 1 || now.haltedIndex() != index) {
            throw new IllegalArgumentException("Cannot skip entry " + index + ": this member's state machines "
                    + (now.haltedIndex() == 0 ? "are not halted." : "are halted at " + now.haltedIndex() + "."));
        }
    }

    @Override
    public MachinesStatus status() {
        return status;
    }

    /** Fails all pending reads and commands because the member is stopping. Called by any thread. */
    public void close(RaftException reason) {
        List<CompletableFuture<?>> reads;
        synchronized (reading) {
            closed = reason;
            reads = List.copyOf(reading.values());
        }
        RaftException ended = new ClosedException("The member has stopped.", reason);
        // Not on the calling thread: application callbacks may be slow, and the member is about to stop.
        resources.loops().callbacks.execute(() -> reads.forEach(read -> read.completeExceptionally(ended)));
        loop.execute(() -> {
            feed = null;
            drained(waiting).forEach(waiter -> waiter.failed().accept(ended));
            resultWaiters.failPending(() -> unsettled(reason));
        });
    }
}
