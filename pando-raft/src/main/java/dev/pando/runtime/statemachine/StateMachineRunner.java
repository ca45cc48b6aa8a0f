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
import dev.pando.runtime.session.CommandOutcome;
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
 * Has a member's machines carry out what is committed, in order, each once, and answers who waits for that. Goes at a pace of
 * its own: entries come as to a listener, from memory or from disk. Owned by the machines' loop, where the machines run too.
 */
public final class StateMachineRunner implements CommandResultSource {
    /** So often it is looked whether a snapshot is due, besides after commands. */
    private static final long LOOK_NANOS = 1_000_000_000L;

    private final NodeContext node;
    private final NodeMonitor monitor;
    private final CorruptionListener corruption;
    private final BiConsumer<Long, Packet> toClient;
    private final NodeResources parts;
    private final EventLoop loop;

    /** What is to be carried out; apart from what others listen to, so that no other thread stands in between. */
    private final EntryDispatcher entries;

    private final SnapshotScheduler snapshots;

    /** By the number that commands carry, in its order. */
    private final Map<Integer, HostedMachine<?, ?>> machines = new TreeMap<>();

    /** The same, to look up the machine of each command. */
    private final LongMap<HostedMachine<?, ?>> machineOf = new LongMap<>();

    /** Of the entries that are being carried out. */
    private final PayloadView payloads = new PayloadView();

    private SkipRegistry operator = new SkipRegistry();
    private ResultCache results = new ResultCache();

    /** Who hears of the commands of clients that are connected here. */
    private final ClientResultSender clients;

    /** What the log comes to at the last entry that was carried out; null before the snapshot that is here was loaded. */
    private @Nullable AppliedState state;

    private EntryDispatcher.@Nullable Feed feed;

    private final ResultWaiters claims = new ResultWaiters(this::callbacks);

    /** Who waits until an index is carried out. */
    private final TreeMap<Long, List<Waiter>> waiting = new TreeMap<>();

    /** Why nothing more is carried out; null as long as it is. */
    private @Nullable MachineHaltedException halted;

    /** How far they have been since the member began: reads don't go back where machines begin anew. */
    private long reached;

    /** They have got to what has halted them, and look for an order to skip it in what comes after that. */
    private boolean isLooking;

    /** Set by whoever ends the member, before the loops end. */
    private volatile @Nullable RaftException closed;

    /** What is being read, by numbers, in the order in which it was asked for. Guarded by itself. */
    private final Map<Long, CompletableFuture<?>> reading = new LinkedHashMap<>();

    private final AtomicLong readNumbers = new AtomicLong();

    /** Whether {@link #state} is what the log comes to. */
    private volatile boolean isLoaded;

    private volatile MachinesStatus status = new MachinesStatus(0, 0, "");

    /** Hears that an index was carried out, or why it will not be. Called on the machines' loop. */
    private record Waiter(Runnable reached, Consumer<RaftException> failed) {}

    public StateMachineRunner(
            NodeContext node,
            NodeResources parts,
            NodeMonitor monitor,
            CorruptionListener corruption,
            LogCompactor compactor,
            BiConsumer<Long, Packet> toClient) {
        this.node = node;
        this.monitor = monitor;
        this.corruption = corruption;
        this.toClient = toClient;
        this.parts = parts;
        this.loop = parts.machinesLoop();
        this.entries = new EntryDispatcher(
                loop, parts.store(), (failure, again) -> corruption.found(failure, again), broken -> node.log()
                        .say(Level.WARN, broken, "The machines could not be told of entries."));
        this.snapshots = new SnapshotScheduler(node, parts, compactor);
        this.clients =
                new ClientResultSender(packet -> node.loop().execute(() -> toClient.accept(packet.session(), packet)));
    }

    /** At the start of the member. Called by the node's loop. */
    public void begin() {
        loop.execute(this::load);
        scheduleLook();
    }

    /** Where nothing is applied a snapshot may be due all the same: by its age. */
    private void scheduleLook() {
        loop.schedule(LOOK_NANOS, () -> {
            if (closed == null) {
                takeSnapshotIfDue();
                scheduleLook();
            }
        });
    }

    /**
     * Takes one at once, since something is damaged that it would stand for. Called by any thread.
     *
     * @param upTo they need to have carried out the log up to here
     * @return false if they can't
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

    /** Whether one is being written, or about to be. Any thread. */
    public boolean isTakingSnapshot() {
        return snapshots.isUnderWay();
    }

    private void takeSnapshotIfDue() {
        AppliedState now = state;
        if (now != null && halted == null) {
            snapshots.takeIfDue(now, results, machines.values());
        }
    }

    /** A snapshot has taken the place of the log. Called by the node's loop. */
    public void installed(long index) {
        entries.installed(index);
        loop.execute(() -> {
            AppliedState now = state;
            if (now != null && index > now.index()) {
                load();
            }
        });
    }

    /** Begins from the current snapshot, or from nothing, with new machines; what has halted them does so unless that covers it. */
    private void load() {
        if (closed != null) {
            return;
        }
        state = null; // nothing is read meanwhile
        isLoaded = false;
        isLooking = false;
        SortedSet<Long> passed = operator.passed();
        operator = new SkipRegistry();
        machines.clear();
        machineOf.clear();
        host(SkipRegistry.TYPE.id(), new HostedMachine<>(SkipRegistry.TYPE, operator));
        SnapshotScheduler.Loaded loaded;
        try {
            for (RegisteredMachine<?, ?> spec : parts.machines()) {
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
        passed.forEach(operator::pass);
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
                Objects.requireNonNull(spec.factory().get(), "The factory of " + spec.type() + " gave null."));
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
        begun.credit(Long.MAX_VALUE); // they are through with what they are given when they take more
    }

    /** Takes entries of one feed, as long as no later one has taken its place. */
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

    /** These were applied. Called by the node's loop. */
    public void applied(List<LogEntry> applied, long durableIndex) {
        entries.applied(applied, durableIndex);
    }

    /** More is durable. Called by the node's loop. */
    public void durable(long durableIndex) {
        entries.durable(durableIndex);
    }

    private void take(List<LogEntry> entries) {
        AppliedState now = state;
        if (now == null || closed != null) {
            return;
        }
        MachineHaltedException why = halted;
        if (why != null && isLooking) {
            lookForHelp(entries, why.index(), now);
        } else {
            apply(entries, now);
        }
    }

    /** Whether an operator has had the machines skip what has halted them. */
    private void lookForHelp(List<LogEntry> entries, long index, AppliedState now) {
        for (LogEntry entry : entries) {
            if (SkipRegistry.isOrderToSkip(entry, index)) {
                node.log().warn("Entry {} is skipped, as entry {} says.", index, entry.index());
                operator.pass(index);
                halted = null;
                isLooking = false;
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
            isLooking = true; // an operator may say further on that it is to be skipped
            feed(haltedIndex + 1);
        }
        payloads.clear();
        clients.flush();
        progressed(now);
        takeSnapshotIfDue();
    }

    /** Whether they go on after it. */
    private boolean apply(EntryRun run, AppliedState now) {
        LogEntry first = run.first();
        if (first.index() != now.index() + 1) {
            throw new IllegalStateException(
                    "Entry " + first.index() + " came to the machines after " + now.index() + ".");
        }
        int count = first.kind() == EntryKind.DATA ? carryOut(run) : 1;
        if (count == 0) {
            return false; // they begin anew
        }
        EntryRun applied = run.part(0, count);
        now.apply(applied);
        snapshots.applied(applied);
        if (first.kind() == EntryKind.SESSION) {
            results.forget(first.session()); // of one that had the id before
        }
        if (first.kind() == EntryKind.SESSION || first.kind() == EntryKind.CONFIG) {
            results.retain(session -> isOpen(now, session));
        }
        return closed == null;
    }

    private static boolean isOpen(AppliedState now, long session) {
        return now.sessions().get(session) != null;
    }

    /** How many were carried out: all, unless the member stops. 0 if one could not be: then nothing counts that the machines have done. */
    private int carryOut(EntryRun run) {
        LogEntry first = run.first();
        HostedMachine<?, ?> machine = machineOf.get(first.machine());
        int count = 0;
        int position = 0;
        try {
            do {
                carryOut(machine, first, count, payloads.of(run, position));
                position += run.lengthAt(position);
            } while (++count < run.size() && closed == null);
            return count;
        } catch (RuntimeException | Error e) {
            if (isFatal(e)) {
                state = null; // a machine may have half of the command: no snapshot is taken of that
            }
            rethrowFatal(e);
            halt(first.index() + count, machine, e);
            return 0;
        }
    }

    /** The command that comes so many after the first of its run. */
    private <C, R> void carryOut(@Nullable HostedMachine<C, R> machine, LogEntry first, int after, ByteBuffer payload) {
        long index = first.index() + after;
        if (operator.hasPassed(index)) {
            String said = "An operator has had this command skipped.";
            keep(first, after, new CommandOutcome<>(null, said), SkipRegistry.TYPE);
        } else if (machine != null) {
            keep(first, after, machine.apply(index, first, payload), machine.type());
        } else {
            throw new IllegalStateException("Entry " + index
                    + " is for a machine that was not registered at this member, which has "
                    + MachineRegistry.names(machines.values().stream().map(HostedMachine::type))
                    + ". Register the same machines at all members.");
        }
    }

    /** For whoever waits for the command, or sends it again. */
    private <R> void keep(LogEntry first, int after, CommandOutcome<R> outcome, MachineType<?, R> type) {
        long session = first.session();
        if (session == 0) {
            return;
        }
        long sequence = first.sequence() + after;
        byte[] encoded = outcome.encode(type.results());
        results.add(session, sequence, encoded);
        if (first.index() + after > reached) { // else they begin anew, and it was said before
            clients.carriedOut(session, sequence, encoded);
        }
        claims.carriedOut(session, sequence, outcome);
    }

    /** What the machine has made of the command until it failed is nobody's to see: they begin anew, and stop before it. */
    private void halt(long index, @Nullable HostedMachine<?, ?> machine, Throwable cause) {
        String who = machine == null
                ? "The machines"
                : "The machine " + machine.type().name();
        MachineHaltedException why = new MachineHaltedException(
                who + " could not carry out entry " + index + ", and this member's machines have stopped before it: "
                        + cause,
                index,
                cause);
        node.loop().execute(() -> monitor.failed(String.valueOf(why.getMessage()), cause));
        halted = why;
        reached = Math.max(reached, index - 1);
        show(); // before anybody is told
        clients.flush();
        clients.sessions().forEach(session -> refuse(session, why));
        claims.giveUp(() -> again(why));
        drained(waiting.tailMap(index)).forEach(waiter -> waiter.failed().accept(again(why)));
        load();
    }

    /** Those who wait no more. */
    private static List<Waiter> drained(Map<Long, List<Waiter>> part) {
        List<Waiter> waiters = new ArrayList<>();
        part.values().forEach(waiters::addAll);
        part.clear();
        return waiters;
    }

    /** Each caller gets one of its own, to which its own stack is added. */
    private static MachineHaltedException again(MachineHaltedException why) {
        return new MachineHaltedException(
                String.valueOf(why.getMessage()), why.index(), Objects.requireNonNull(why.getCause()));
    }

    private void refuse(long session, RaftException why) {
        Packet.AppendRefused refused = new Packet.AppendRefused(session, 0, Rejections.refusal(why), 0);
        node.loop().execute(() -> toClient.accept(session, refused));
    }

    private void show() {
        MachineHaltedException why = halted;
        status = new MachinesStatus(
                reached, why == null ? 0 : why.index(), why == null ? "" : String.valueOf(why.getMessage()));
    }

    private void progressed(AppliedState now) {
        reached = Math.max(reached, now.index());
        show();
        drained(waiting.headMap(now.index(), true))
                .forEach(waiter -> waiter.reached().run());
        claims.answerUpTo(now.index(), results);
    }

    private void callbacks(Runnable task) {
        parts.callbackLoop().executeHere(task);
    }

    /** Own commands are committed, in the order of the log. Called by the node's loop, before their entries are delivered. */
    public void claim(List<CommittedCommands> committed) {
        loop.execute(() -> {
            MachineHaltedException why = halted;
            for (CommittedCommands claim : committed) {
                if (why != null && claim.machine() != SkipRegistry.TYPE.id()) {
                    claims.giveUp(claim, why.index(), () -> again(why));
                }
                claims.add(claim);
            }
            AppliedState now = state;
            claims.answerUpTo(now == null ? 0 : now.index(), results);
            RaftException reason = closed;
            if (reason != null) {
                claims.giveUp(() -> unsettled(reason));
            }
        });
    }

    private static OutcomeUnknownException unsettled(RaftException reason) {
        return new OutcomeUnknownException(
                "The command is in the log, and takes effect once; the member stopped before it did so here.", reason);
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
            // Machines that begin anew say nothing of what they have carried out before: so it is waited for.
            long known = Math.min(reached, committed.firstIndex() + committed.count() - 1);
            if (closed != null || known < committed.firstIndex()) {
                return;
            }
            long last = committed.firstSequence() + known - committed.firstIndex();
            Runnable tell = () -> clients.again(session, committed.firstSequence(), last, results);
            if (now != null && now.index() >= known) {
                tell.run();
            } else {
                waiting.computeIfAbsent(known, i -> new ArrayList<>()).add(new Waiter(tell, failure -> {}));
            }
        });
    }

    /** Reads from a machine when an index was carried out; {@code result} completes on the delivery loop. Called by any thread. */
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
     * As {@link #read}, with what the machine's codecs write; {@code result} completes on the machines' loop.
     *
     * @param machine one that is registered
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
                waiter.failed().accept(again(why));
            } else {
                waiting.computeIfAbsent(needed, i -> new ArrayList<>()).add(waiter);
            }
        });
    }

    private void fail(CompletableFuture<?> result, Throwable failure) {
        callbacks(() -> result.completeExceptionally(failure));
    }

    @SuppressWarnings("unchecked") // whoever reads has shown the machine's type
    private <C, R> void query(int id, C query, CompletableFuture<R> result) {
        if (result.isDone()) {
            return; // nobody waits any more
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

    /** What is no matter of one machine's code. */
    private static boolean isFatal(Throwable failure) {
        return failure instanceof VirtualMachineError && !(failure instanceof StackOverflowError);
    }

    /**
     * Before they are told to skip a command. Called by any thread.
     *
     * @throws IllegalArgumentException if they are not halted there
     */
    public void checkIsHaltedAt(long index) {
        MachinesStatus now = status;
        if (index < 1 || now.haltedIndex() != index) {
            throw new IllegalArgumentException("Entry " + index + " can't be skipped: the machines of this member "
                    + (now.haltedIndex() == 0 ? "are not halted." : "are halted at " + now.haltedIndex() + "."));
        }
    }

    @Override
    public MachinesStatus status() {
        return status;
    }

    /** The member stops. Called by any thread. */
    public void close(RaftException reason) {
        List<CompletableFuture<?>> reads;
        synchronized (reading) {
            closed = reason;
            reads = List.copyOf(reading.values());
        }
        RaftException ended = new ClosedException("The member has stopped.", reason);
        // Not by the calling thread: what a program does with it may take long, and the member is about to stop.
        parts.callbackLoop().execute(() -> reads.forEach(read -> read.completeExceptionally(ended)));
        loop.execute(() -> {
            feed = null;
            drained(waiting).forEach(waiter -> waiter.failed().accept(ended));
            claims.giveUp(() -> unsettled(reason));
        });
    }
}
