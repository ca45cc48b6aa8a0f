package dev.pando.runtime.statemachine;

import dev.pando.InvalidDataException;
import dev.pando.MachineType;
import dev.pando.RaftException;
import dev.pando.RegisteredMachine;
import dev.pando.StateMachine;
import dev.pando.internal.LongMap;
import dev.pando.runtime.context.MachineRegistry;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.session.ResultCache;
import dev.pando.runtime.snapshot.AppliedState;
import dev.pando.runtime.snapshot.SnapshotCodec;
import dev.pando.storage.SnapshotStore;
import dev.pando.storage.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A member's state machines, with the state that a snapshot holds beside them: the last applied index, the client
 * sessions and the cached command results. Runs on the state machine loop, except where a method says otherwise.
 */
final class HostedMachines {
    private final NodeResources resources;

    /** The state machines, sorted by the id that their commands carry. */
    private final Map<Integer, HostedMachine<?, ?>> sorted = new TreeMap<>();

    /** The same state machines, in a map for fast lookup on each command. */
    private final LongMap<HostedMachine<?, ?>> byId = new LongMap<>();

    private SkipRegistry skips = new SkipRegistry();
    private ResultCache results = new ResultCache();
    private @Nullable AppliedState state;
    private volatile boolean isLoaded;
    private volatile @Nullable RaftException stopReason;

    HostedMachines(NodeResources resources) {
        this.resources = resources;
    }

    /** Replaces the state machines with new ones, and restores them from the current snapshot if there is one. */
    AppliedState load() throws IOException {
        state = null; // reads wait until loading completes
        isLoaded = false;
        SortedSet<Long> skipped = skips.skipped();
        skips = new SkipRegistry();
        sorted.clear();
        byId.clear();
        add(SkipRegistry.TYPE, skips);
        resources.config().options().machines().forEach(this::create);
        AppliedState loaded = AppliedState.beginning();
        ResultCache loadedResults = new ResultCache();
        try (SnapshotStore.Reader reader = resources.store().snapshots().open()) {
            if (reader != null) {
                SnapshotCodec.Input in = new SnapshotCodec.Input(reader);
                loaded = AppliedState.of(reader.snapshot().point(), in.sessions());
                if (!in.hasStateMachines()) {
                    throw new InvalidDataException("The snapshot up to index "
                            + reader.snapshot().point().index()
                            + " holds events from an application-compacted log, so this cluster does not use state"
                            + " machines. Resume the member without state machines.");
                }
                loadedResults = in.results();
                restore(in);
            }
        }
        skipped.forEach(skips::skip);
        results = loadedResults;
        state = loaded;
        isLoaded = true;
        return loaded;
    }

    private <C, R> void create(RegisteredMachine<C, R> spec) {
        add(
                spec.type(),
                Objects.requireNonNull(spec.factory().get(), "The factory of " + spec.type() + " returned null."));
    }

    private <C, R> void add(MachineType<C, R> type, StateMachine<C, R> machine) {
        HostedMachine<C, R> hosted = new HostedMachine<>(type, machine);
        sorted.put(type.id(), hosted);
        byId.put(type.id(), hosted);
    }

    /** Restores the state machines that the snapshot contains. The others stay unchanged. */
    private void restore(SnapshotCodec.Input in) throws IOException {
        Map<String, HostedMachine<?, ?>> byName = new HashMap<>();
        all().forEach(machine -> byName.put(machine.type().name(), machine));
        for (String name = in.machine(); name != null; name = in.machine()) {
            HostedMachine<?, ?> machine = byName.get(name);
            if (machine == null) {
                throw new InvalidDataException("The snapshot contains state machine '" + name
                        + "', which is not registered on this member. Registered state machines: "
                        + names() + ".");
            }
            InputStream content = in.content();
            try {
                machine.machine().restore(content);
            } catch (IOException | RuntimeException e) {
                rethrowStorageFailure(e);
                throw new InvalidDataException("State machine '" + name + "' failed to restore its snapshot: " + e, e);
            }
            content.transferTo(OutputStream.nullOutputStream()); // restore() may not have read to the end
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

    @Nullable HostedMachine<?, ?> get(int id) {
        return byId.get(id);
    }

    Collection<HostedMachine<?, ?>> all() {
        return sorted.values();
    }

    String names() {
        return MachineRegistry.names(all().stream().map(HostedMachine::type));
    }

    SkipRegistry skips() {
        return skips;
    }

    ResultCache results() {
        return results;
    }

    /** The state at the last applied entry; null while loading, and after {@link #invalidate}. */
    @Nullable AppliedState state() {
        return state;
    }

    /** Discards the state after a command was partly applied, so that no snapshot or read sees its effects. */
    void invalidate() {
        state = null;
    }

    /** Whether the last {@link #load} has completed. Called by any thread. */
    boolean isLoaded() {
        return isLoaded;
    }

    /** Called by the thread that stops the member, before the event loops end. */
    void stop(RaftException reason) {
        stopReason = reason;
    }

    /** Why the member stopped; null while it runs. Called by any thread. */
    @Nullable RaftException stopReason() {
        return stopReason;
    }

    boolean isStopped() {
        return stopReason != null;
    }
}
