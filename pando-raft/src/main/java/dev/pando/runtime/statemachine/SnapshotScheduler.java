package dev.pando.runtime.statemachine;

import dev.pando.CompactionPolicy;
import dev.pando.InvalidDataException;
import dev.pando.StateMachine;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.EntryRun;
import dev.pando.runtime.context.MachineRegistry;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.session.ResultCache;
import dev.pando.runtime.session.SessionTable;
import dev.pando.runtime.snapshot.AppliedState;
import dev.pando.runtime.snapshot.LogCompactor;
import dev.pando.runtime.snapshot.SnapshotCodec;
import dev.pando.storage.SnapshotStore;
import dev.pando.storage.StorageException;
import dev.pando.storage.StorageFullException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Takes snapshots of the state machines when one is due, and restores them from a snapshot. Runs on the state machine
 * loop. If every state machine provides a view, the snapshot is written on the snapshot loop while commands continue to
 * be applied.
 */
public final class SnapshotScheduler {
    /** The delay after which a failed snapshot is retried even if the log has not grown. */
    private static final long RETRY_DELAY_NANOS = 60_000_000_000L;

    private final NodeContext node;
    private final LogCompactor compactor;
    private final NodeResources resources;
    private final SnapshotStore store;

    /** The log bytes applied since the current snapshot. The next two fields also count from that snapshot. */
    private long logBytes;

    private long entries;
    private long sinceNanos;

    /**
     * After a failed attempt, the next one waits until {@code logBytes} reaches this value or the retry time passes.
     */
    private long notBeforeBytes;

    private long retryAtNanos;

    /** Whether a snapshot is in progress. Read by any thread. */
    private volatile boolean inProgress;

    /** The minimum index of a snapshot that was requested regardless of the policy; -1 if none was. */
    private long wantedUpTo = -1;

    SnapshotScheduler(NodeContext node, NodeResources resources, LogCompactor compactor) {
        this.node = node;
        this.compactor = compactor;
        this.resources = resources;
        this.store = resources.store().snapshots();
        this.sinceNanos = resources.loops().machines.nanoTime();
    }

    /** A snapshot whose content is already on disk and that waits to be made current. */
    private record Written(SnapshotStore.Writer writer) implements LogCompactor.Taking {
        @Override
        public boolean take(SnapshotStore snapshots) throws IOException {
            try (writer) {
                return writer.finish();
            }
        }

        @Override
        public boolean usesDiskSpace() {
            return true;
        }

        @Override
        public void abandon() throws IOException {
            writer.close();
        }
    }

    /** The state and cached results loaded from a snapshot. */
    record Loaded(AppliedState state, ResultCache results) {}

    /** Restores new state machines from the current snapshot. Those that it does not contain stay unchanged. */
    Loaded load(Collection<HostedMachine<?, ?>> machines) throws IOException {
        logBytes = 0;
        entries = 0;
        notBeforeBytes = 0;
        sinceNanos = resources.loops().machines.nanoTime();
        try (SnapshotStore.Reader reader = store.open()) {
            if (reader == null) {
                return new Loaded(AppliedState.beginning(), new ResultCache());
            }
            SnapshotCodec.Input in = new SnapshotCodec.Input(reader);
            AppliedState state = AppliedState.of(reader.snapshot().point(), in.sessions());
            if (!in.isOfMachines()) {
                throw new InvalidDataException("The snapshot up to index "
                        + reader.snapshot().point().index()
                        + " holds events from an application-compacted log, so this cluster does not use state"
                        + " machines. Resume the member without state machines.");
            }
            ResultCache results = in.results();
            restore(in, machines);
            return new Loaded(state, results);
        }
    }

    private static void restore(SnapshotCodec.Input in, Collection<HostedMachine<?, ?>> machines) throws IOException {
        Map<String, HostedMachine<?, ?>> byName = new HashMap<>();
        machines.forEach(machine -> byName.put(machine.type().name(), machine));
        for (String name = in.machine(); name != null; name = in.machine()) {
            HostedMachine<?, ?> machine = byName.get(name);
            if (machine == null) {
                throw new InvalidDataException("The snapshot contains state machine '" + name
                        + "', which is not registered on this member. Registered state machines: "
                        + MachineRegistry.names(machines.stream().map(HostedMachine::type)) + ".");
            }
            InputStream content = in.content();
            try {
                machine.machine().restore(content);
            } catch (IOException | RuntimeException e) {
                rethrowStorageFailure(e);
                throw new InvalidDataException("State machine '" + name + "' failed to restore its snapshot: " + e, e);
            }
            content.transferTo(java.io.OutputStream.nullOutputStream()); // restore() may not have read to the end
        }
    }

    /** Rethrows a storage failure that the state machine may have wrapped, so that it can be repaired. */
    private static void rethrowStorageFailure(Exception failure) throws StorageException {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof StorageException stored) {
                throw stored;
            }
        }
    }

    void applied(EntryRun run) {
        logBytes += run.bytes();
        entries += run.size();
    }

    /**
     * Requests a snapshot regardless of the policy. It is taken once no other is in progress, unless one that reaches
     * the index exists by then.
     */
    void want(long upTo) {
        wantedUpTo = Math.max(wantedUpTo, upTo);
    }

    /** Returns whether a snapshot is in progress. Called by any thread. */
    boolean isInProgress() {
        return inProgress;
    }

    private boolean isWanted() {
        SnapshotStore.Snapshot current = store.current();
        boolean isThere = current != null && current.point().index() >= wantedUpTo && !store.isDamaged();
        return wantedUpTo >= 0 && !isThere;
    }

    /** Takes a snapshot if one was requested or the policy says that one is due, unless one is in progress. */
    void takeIfDue(AppliedState state, ResultCache results, Collection<HostedMachine<?, ?>> machines) {
        if (inProgress) {
            return;
        }
        boolean isWanted = isWanted();
        wantedUpTo = -1; // if this attempt fails, the requester asks again
        if (!isWanted && (entries == 0 || isTooSoon())) {
            return;
        }
        SnapshotStore.Snapshot current = store.current();
        CompactionPolicy.Situation situation = new CompactionPolicy.Situation(
                logBytes,
                entries,
                current == null ? 0 : current.fileBytes(),
                java.time.Duration.ofNanos(resources.loops().machines.nanoTime() - sinceNanos));
        inProgress = true;
        try {
            if (!isWanted && !resources.config().options().compaction().isDue(situation)) {
                inProgress = false;
                return;
            }
            take(state, results, machines);
        } catch (IOException | RuntimeException e) {
            ended(e);
        }
    }

    private boolean isTooSoon() {
        return logBytes < notBeforeBytes && resources.loops().machines.nanoTime() - retryAtNanos < 0;
    }

    private void take(AppliedState state, ResultCache results, Collection<HostedMachine<?, ?>> machines)
            throws IOException {
        SnapshotPoint point = state.point();
        SessionTable sessions = state.sessions().copy();
        List<ResultCache.Result> kept = results.all();
        List<SnapshotCodec.Content> views = new ArrayList<>();
        for (HostedMachine<?, ?> machine : machines) {
            StateMachine.View view = machine.machine().view().orElse(null);
            if (view != null) {
                views.add(new SnapshotCodec.Content(machine.type().name(), view));
            }
        }
        long takenBytes = logBytes;
        long takenEntries = entries;
        LogCompactor.Taking taking;
        if (views.size() == machines.size()) {
            taking = snapshots -> {
                try (SnapshotStore.Writer writer = snapshots.create(point)) {
                    SnapshotCodec.write(writer, sessions, kept, views);
                    return writer.finish();
                }
            };
        } else {
            taking = new Written(writeHere(point, sessions, kept, machines));
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        done.whenComplete((nothing, failure) -> resources.loops().machines.execute(() -> {
            if (failure == null) {
                logBytes = Math.max(0, logBytes - takenBytes); // negative if a snapshot was installed meanwhile
                entries = Math.max(0, entries - takenEntries);
                sinceNanos = resources.loops().machines.nanoTime();
            }
            ended(failure);
        }));
        node.loop().execute(() -> compactor.begin(point.index(), taking, done));
    }

    /** Writes all state machines on the current thread, blocking commands. Used if any of them provides no view. */
    private SnapshotStore.Writer writeHere(
            SnapshotPoint point,
            SessionTable sessions,
            List<ResultCache.Result> results,
            Collection<HostedMachine<?, ?>> machines)
            throws IOException {
        List<SnapshotCodec.Content> contents = new ArrayList<>();
        machines.forEach(machine -> contents.add(new SnapshotCodec.Content(
                machine.type().name(), out -> machine.machine().snapshot(out))));
        SnapshotStore.Writer writer = store.create(point);
        boolean written = false;
        try {
            SnapshotCodec.write(writer, sessions, results, contents);
            written = true;
            return writer;
        } finally {
            if (!written) {
                writer.close();
            }
        }
    }

    private void ended(@Nullable Throwable failure) {
        inProgress = false;
        notBeforeBytes = 0;
        if (failure == null) {
            return;
        }
        notBeforeBytes = logBytes + logBytes / 4;
        retryAtNanos = resources.loops().machines.nanoTime() + RETRY_DELAY_NANOS;
        if (failure instanceof IOException storage && !(failure instanceof StorageFullException)) {
            node.loop().execute(() -> node.storageFailed(storage));
        } else {
            node.log()
                    .say(
                            Level.WARN,
                            failure,
                            "Failed to take a snapshot of the state machines; will retry later: {}",
                            failure.toString());
        }
    }
}
