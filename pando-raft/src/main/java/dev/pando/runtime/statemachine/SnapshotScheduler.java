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
 * Takes snapshots of the machines when it is time for one, and restores them. Owned by the machines' loop; a machine that hands
 * out a view is written on the snapshots' loop while commands go on.
 */
public final class SnapshotScheduler {
    /** So long after a try that came to nothing the next one is made, though the log has not grown. */
    private static final long AGAIN_NANOS = 60_000_000_000L;

    private final NodeContext node;
    private final LogCompactor compactor;
    private final NodeResources parts;
    private final SnapshotStore store;

    /** Since the current snapshot. */
    private long logBytes;

    private long entries;
    private long sinceNanos;

    /** The last try came to nothing. The next is made when the log has so many bytes, or so much time has passed. */
    private long notBeforeBytes;

    private long againAtNanos;

    /** Read by any thread. */
    private volatile boolean underWay;

    /** One that goes up to here at least is to be taken whatever the policy says; -1 if none is. */
    private long wantedUpTo = -1;

    SnapshotScheduler(NodeContext node, NodeResources parts, LogCompactor compactor) {
        this.node = node;
        this.compactor = compactor;
        this.parts = parts;
        this.store = parts.store().snapshots();
        this.sinceNanos = parts.machinesLoop().nanoTime();
    }

    /** A snapshot that has its place on the disk before it is its turn. */
    private record Written(SnapshotStore.Writer writer) implements LogCompactor.Taking {
        @Override
        public boolean take(SnapshotStore snapshots) throws IOException {
            try (writer) {
                return writer.finish();
            }
        }

        @Override
        public boolean holdsRoom() {
            return true;
        }

        @Override
        public void giveUp() throws IOException {
            writer.close();
        }
    }

    /** What the machines begin with. */
    record Loaded(AppliedState state, ResultCache results) {}

    /** From the current snapshot into new machines; what is not in it stays as it is. */
    Loaded load(Collection<HostedMachine<?, ?>> machines) throws IOException {
        logBytes = 0;
        entries = 0;
        notBeforeBytes = 0;
        sinceNanos = parts.machinesLoop().nanoTime();
        try (SnapshotStore.Reader reader = store.open()) {
            if (reader == null) {
                return new Loaded(AppliedState.beginning(), new ResultCache());
            }
            SnapshotCodec.Input in = new SnapshotCodec.Input(reader);
            AppliedState state = AppliedState.of(reader.snapshot().point(), in.sessions());
            if (!in.isOfMachines()) {
                throw new InvalidDataException("The snapshot up to "
                        + reader.snapshot().point().index()
                        + " is of a log that was compacted by its user: this cluster has no machines. Resume the member"
                        + " without any.");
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
                throw new InvalidDataException("The snapshot holds a machine named '" + name
                        + "', which was not registered at this member; it has "
                        + MachineRegistry.names(machines.stream().map(HostedMachine::type)) + ".");
            }
            InputStream content = in.content();
            try {
                machine.machine().restore(content);
            } catch (IOException | RuntimeException e) {
                throwIfStored(e);
                throw new InvalidDataException("The machine '" + name + "' can't read its snapshot: " + e, e);
            }
            content.transferTo(java.io.OutputStream.nullOutputStream()); // it need not have asked for the end
        }
    }

    /** What the disk is to blame for is mended, however the machine has wrapped it. */
    private static void throwIfStored(Exception failure) throws StorageException {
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

    /** The next time that none is under way one is taken, though none is due, unless there is one by then. */
    void want(long upTo) {
        wantedUpTo = Math.max(wantedUpTo, upTo);
    }

    /** Any thread. */
    boolean isUnderWay() {
        return underWay;
    }

    private boolean isWanted() {
        SnapshotStore.Snapshot current = store.current();
        boolean isThere = current != null && current.point().index() >= wantedUpTo && !store.isDamaged();
        return wantedUpTo >= 0 && !isThere;
    }

    /** Takes one if the policy says so, and none is under way. */
    void takeIfDue(AppliedState state, ResultCache results, Collection<HostedMachine<?, ?>> machines) {
        if (underWay) {
            return;
        }
        boolean isWanted = isWanted();
        wantedUpTo = -1; // if it comes to nothing, whoever wants it says so again
        if (!isWanted && (entries == 0 || isTooSoon())) {
            return;
        }
        SnapshotStore.Snapshot current = store.current();
        CompactionPolicy.Situation situation = new CompactionPolicy.Situation(
                logBytes,
                entries,
                current == null ? 0 : current.fileBytes(),
                java.time.Duration.ofNanos(parts.machinesLoop().nanoTime() - sinceNanos));
        underWay = true;
        try {
            if (!isWanted && !parts.compactionPolicy().isDue(situation)) {
                underWay = false;
                return;
            }
            take(state, results, machines);
        } catch (IOException | RuntimeException e) {
            ended(e);
        }
    }

    private boolean isTooSoon() {
        return logBytes < notBeforeBytes && parts.machinesLoop().nanoTime() - againAtNanos < 0;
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
        done.whenComplete((nothing, failure) -> parts.machinesLoop().execute(() -> {
            if (failure == null) {
                logBytes = Math.max(0, logBytes - takenBytes); // less where another has come from elsewhere
                entries = Math.max(0, entries - takenEntries);
                sinceNanos = parts.machinesLoop().nanoTime();
            }
            ended(failure);
        }));
        node.loop().execute(() -> compactor.begin(point.index(), taking, done));
    }

    /** Some machine hands out no view: all are written now, and commands wait. */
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
        underWay = false;
        notBeforeBytes = 0;
        if (failure == null) {
            return;
        }
        notBeforeBytes = logBytes + logBytes / 4;
        againAtNanos = parts.machinesLoop().nanoTime() + AGAIN_NANOS;
        if (failure instanceof IOException storage && !(failure instanceof StorageFullException)) {
            node.loop().execute(() -> node.storageFailed(storage));
        } else {
            node.log()
                    .say(
                            Level.WARN,
                            failure,
                            "No snapshot of the machines came about; it is tried again later: {}",
                            failure.toString());
        }
    }
}
