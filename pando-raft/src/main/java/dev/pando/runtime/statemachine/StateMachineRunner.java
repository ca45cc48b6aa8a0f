package dev.pando.runtime.statemachine;

import dev.pando.ClosedException;
import dev.pando.CompactedException;
import dev.pando.MachineHaltedException;
import dev.pando.MachineType;
import dev.pando.MachinesStatus;
import dev.pando.RaftException;
import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.EntryRun;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.PayloadView;
import dev.pando.internal.CommandOutcome;
import dev.pando.internal.EventLoop;
import dev.pando.runtime.append.CommandResultSource;
import dev.pando.runtime.append.CommittedCommands;
import dev.pando.runtime.context.CorruptionListener;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.log.EntryDispatcher;
import dev.pando.runtime.metrics.NodeMonitor;
import dev.pando.runtime.session.Session;
import dev.pando.runtime.snapshot.AppliedState;
import dev.pando.runtime.snapshot.LogCompactor;
import dev.pando.transport.Packet;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Applies committed entries to a member's state machines, in order and exactly once, and notifies the commands and
 * reads that wait for them. It may lag behind commits: an {@link EntryDispatcher} feeds it entries from memory or
 * disk. This class and the state machines run on the state machine loop. The public methods hand work over to that
 * loop, and are called on the node's event loop unless they say otherwise.
 */
public final class StateMachineRunner implements CommandResultSource {
    private final NodeContext node;
    private final CorruptionListener corruption;
    private final EventLoop loop;
    private final HostedMachines machines;
    private final HaltController halts;
    private final AppliedIndexWaiters indexWaiters;
    private final ResultWaiters resultWaiters;
    private final ClientResultSender clients;
    private final MachineReader reader;
    private final SnapshotScheduler snapshots;

    /** Supplies the entries to apply. It is separate from the listeners' dispatcher to avoid a thread hop. */
    private final EntryDispatcher dispatcher;

    /** A reusable view of the payloads being applied. */
    private final PayloadView payloads = new PayloadView();

    private EntryDispatcher.@Nullable Feed feed;

    public StateMachineRunner(
            NodeContext node,
            NodeResources resources,
            NodeMonitor monitor,
            CorruptionListener corruption,
            LogCompactor compactor,
            BiConsumer<Long, Packet> toClient) {
        this.node = node;
        this.corruption = corruption;
        this.loop = resources.loops().machines;
        this.machines = new HostedMachines(resources);
        this.halts = new HaltController(node, monitor);
        this.indexWaiters = new AppliedIndexWaiters(machines);
        this.resultWaiters = new ResultWaiters(machines, halts, resources.loops().callbacks::executeHere);
        this.clients = new ClientResultSender(
                machines, halts, indexWaiters, resources.config().maxEntryBytes(), (session, packet) -> node.loop()
                        .execute(() -> toClient.accept(session, packet)));
        this.reader = new MachineReader(resources, machines, halts, indexWaiters);
        this.snapshots = new SnapshotScheduler(node, resources, compactor, machines, halts);
        this.dispatcher = new EntryDispatcher(
                loop,
                resources.store(),
                corruption::found,
                failure -> node.log().log(Level.WARN, failure, "Failed to deliver entries to the state machines."));
    }

    public void begin() {
        loop.execute(this::load);
        snapshots.scheduleCheck();
    }

    /** Passes on entries that the node has applied. */
    public void applied(List<LogEntry> entries, long durableIndex) {
        dispatcher.applied(entries, durableIndex);
    }

    public void durable(long durableIndex) {
        dispatcher.durable(durableIndex);
    }

    /** Reloads the state machines after a snapshot has replaced the log. */
    public void installed(long index) {
        dispatcher.installed(index);
        loop.execute(() -> {
            AppliedState state = machines.state();
            if (state != null && index > state.index()) {
                load();
            }
        });
    }

    /** Registers this member's own committed commands, in log order and before their entries are delivered. */
    public void awaitResults(List<CommittedCommands> committed) {
        loop.execute(() -> resultWaiters.add(committed));
    }

    @Override
    public void watch(long session) {
        loop.execute(() -> clients.watch(session));
    }

    @Override
    public void unwatch(Collection<Long> sessions) {
        loop.execute(() -> sessions.forEach(clients::unwatch));
    }

    @Override
    public void resend(long session, Session.Run committed) {
        loop.execute(() -> clients.resend(session, committed));
    }

    @Override
    public MachinesStatus status() {
        return halts.status();
    }

    /** Called by any thread. */
    public MachineReader reader() {
        return reader;
    }

    /** Called by any thread. */
    public SnapshotScheduler snapshots() {
        return snapshots;
    }

    /** Called by any thread. */
    public HaltController halts() {
        return halts;
    }

    /** Fails all pending reads and commands because the member is stopping. Called by any thread. */
    public void close(RaftException reason) {
        machines.stop(reason);
        RaftException closed = new ClosedException("The member has stopped.", reason);
        reader.close(closed);
        loop.execute(() -> {
            feed = null;
            indexWaiters.failFrom(0, () -> closed);
            resultWaiters.close(reason);
        });
    }

    /** Rebuilds the state machines from the current snapshot, and replays the log after it. */
    private void load() {
        if (machines.isStopped()) {
            return;
        }
        snapshots.reset();
        AppliedState state;
        try {
            state = machines.load();
        } catch (IOException e) {
            corruption.found(e, () -> loop.execute(this::load));
            return;
        } catch (RuntimeException e) {
            node.loop().execute(() -> node.fail(e));
            return;
        }
        halts.loaded(state.index());
        progressed(state);
        openFeed(state.index() + 1);
    }

    private void openFeed(long fromIndex) {
        if (feed != null) {
            feed.close();
        }
        Sink sink = new Sink();
        feed = dispatcher.feed(fromIndex, Long.MAX_VALUE, sink);
        sink.source = feed;
        feed.credit(Long.MAX_VALUE); // no flow control needed: each batch is fully applied before the next
    }

    /** Receives the entries of one feed, and ignores them once a newer feed has replaced it. */
    private final class Sink implements EntryDispatcher.Sink {
        private EntryDispatcher.@Nullable Feed source;

        @Override
        public void accept(List<LogEntry> entries) {
            AppliedState state = machines.state();
            if (source == null || source != feed || state == null || machines.isStopped()) {
                return;
            }
            if (!halts.isScanningForSkip()) {
                apply(entries, state);
            } else if (halts.scanForSkip(entries, machines.skips())) {
                progressed(state);
                openFeed(state.index() + 1);
            }
        }

        @Override
        public void ended(@Nullable Throwable cause) {
            if (source == feed && cause instanceof CompactedException) {
                load(); // there is a newer snapshot
            }
        }
    }

    private void apply(List<LogEntry> entries, AppliedState state) {
        long haltedIndex = halts.index();
        int beforeHalt =
                (int) Math.min(entries.size(), haltedIndex - entries.get(0).index());
        for (EntryRun run : Entries.runsOf(entries.subList(0, beforeHalt))) {
            if (!apply(run, state)) {
                return;
            }
        }
        if (beforeHalt < entries.size()) {
            halts.startScanningForSkip(); // a later entry may be an operator's request to skip the halting entry
            openFeed(haltedIndex + 1);
        }
        payloads.clear();
        clients.flush();
        progressed(state);
        snapshots.takeIfDue();
    }

    /** Applies a run of entries. Returns whether applying should continue. */
    private boolean apply(EntryRun run, AppliedState state) {
        LogEntry first = run.first();
        if (first.index() != state.index() + 1) {
            throw new IllegalStateException("The state machines received entry " + first.index()
                    + " out of order, after entry " + state.index() + ".");
        }
        int count = first.kind() == EntryKind.DATA ? applyCommands(run) : 1;
        if (count == 0) {
            return false; // the state machines are being rebuilt
        }
        EntryRun applied = run.part(0, count);
        state.apply(applied);
        snapshots.applied(applied);
        if (first.kind() == EntryKind.SESSION) {
            machines.results().forget(first.session()); // results of an earlier session with the same id
        }
        if (first.kind() == EntryKind.SESSION || first.kind() == EntryKind.CONFIG) {
            machines.results().retain(session -> state.sessions().get(session) != null);
        }
        return !machines.isStopped();
    }

    /**
     * Applies a run of commands and returns how many were applied: all, unless the member is stopping. Returns 0 if a
     * command failed, in which case the state machines are discarded and rebuilt.
     */
    private int applyCommands(EntryRun run) {
        LogEntry first = run.first();
        HostedMachine<?, ?> machine = machines.get(first.machine());
        int count = 0;
        int position = 0;
        try {
            do {
                applyCommand(machine, first, count, payloads.of(run, position));
                position += run.lengthAt(position);
            } while (++count < run.size() && !machines.isStopped());
            return count;
        } catch (RuntimeException | Error e) {
            if (HostedMachine.isFatal(e)) {
                machines.invalidate();
                throw e;
            }
            halt(first.index() + count, machine, e);
            return 0;
        }
    }

    /** Applies the command at an offset from the first entry of its run. */
    private <C, R> void applyCommand(
            @Nullable HostedMachine<C, R> machine, LogEntry first, int offset, ByteBuffer payload) {
        long index = first.index() + offset;
        if (machines.skips().isSkipped(index)) {
            String message = "This command was skipped by an operator.";
            recordResult(first, offset, new CommandOutcome<>(null, message), SkipRegistry.TYPE);
        } else if (machine != null) {
            recordResult(first, offset, machine.apply(index, first, payload), machine.type());
        } else {
            throw new IllegalStateException("Entry " + index
                    + " is for a state machine that is not registered on this member. Registered state machines: "
                    + machines.names()
                    + ". Register the same state machines on all members.");
        }
    }

    /** Caches a command's result for retries, and passes it to any waiting caller. */
    private <R> void recordResult(LogEntry first, int offset, CommandOutcome<R> outcome, MachineType<?, R> type) {
        long session = first.session();
        if (session == 0) {
            return;
        }
        long sequence = first.sequence() + offset;
        byte[] encoded = outcome.encode(type.results());
        machines.results().add(session, sequence, encoded);
        if (first.index() + offset > indexWaiters.highestApplied()) { // a replay does not send results again
            clients.applied(session, sequence, encoded);
        }
        resultWaiters.applied(session, sequence, outcome);
    }

    /**
     * Halts at a failed command. Its partial effects must not be visible, so the state machines are rebuilt and
     * replayed up to the preceding entry.
     */
    private void halt(long index, @Nullable HostedMachine<?, ?> machine, Throwable cause) {
        MachineHaltedException halted = halts.halt(index, machine, cause);
        publishProgress(index - 1); // before any caller is notified
        clients.halted(halted);
        resultWaiters.failPending(() -> HaltController.copyOf(halted));
        indexWaiters.failFrom(index, () -> HaltController.copyOf(halted));
        load();
    }

    private void progressed(AppliedState state) {
        publishProgress(state.index());
        indexWaiters.completeUpTo(state.index());
        resultWaiters.completeUpTo(state.index());
    }

    private void publishProgress(long appliedIndex) {
        indexWaiters.raiseHighestApplied(appliedIndex);
        halts.publishStatus(indexWaiters.highestApplied());
    }
}
