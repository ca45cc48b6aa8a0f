package dev.pando.runtime.statemachine.lifecycle;

import dev.pando.MachineType;
import dev.pando.RaftException;
import dev.pando.RegisteredMachine;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.configuration.CatalogEntry;
import dev.pando.core.configuration.Configuration;
import dev.pando.internal.LongMap;
import dev.pando.internal.argument.DirectoryFactory;
import dev.pando.internal.argument.GroupNames;
import dev.pando.internal.evolution.CatalogHistory;
import dev.pando.internal.format.MachineIds;
import dev.pando.internal.format.OperatorEntries;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.divergence.ResultRecorder;
import dev.pando.runtime.session.ResultCache;
import dev.pando.runtime.snapshot.AppliedState;
import dev.pando.runtime.snapshot.SnapshotCodec;
import dev.pando.runtime.statemachine.halt.FullDisks;
import dev.pando.runtime.statemachine.halt.Halt;
import dev.pando.runtime.statemachine.halt.HaltController;
import dev.pando.runtime.statemachine.halt.SkipRegistry;
import dev.pando.runtime.statemachine.instance.HostedMachine;
import dev.pando.runtime.statemachine.instance.InstanceRecord;
import dev.pando.storage.snapshot.CleanStop;
import dev.pando.storage.snapshot.FileSnapshotReader;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.store.CorruptLogException;
import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A member's state machine instances, with the state that a snapshot holds beside them: the last applied index, the
 * client sessions and the cached command results. Runs on the state machine loop, except where a method says otherwise.
 *
 * <p>A state machine that failed is discarded and rebuilt alone: it is restored from the current snapshot and then
 * replays its own entries. The others keep their instances, so they never see an entry twice.
 */
public final class HostedMachines {
    private final NodeResources resources;
    private final HaltController halts;
    private final MachineMemory memory;
    private final MachineLifecycle lifecycle;
    private final MachineLoader loader;
    private final FileSnapshotStore store;
    private final SkipRegistry skips = new SkipRegistry();
    private final CatalogHistory catalogs = new CatalogHistory();
    private final ReplayCost replayCost = new ReplayCost(this::checkpointBytes);

    /** The instances by id. A state machine has none if it is retired, discarded or not registered. */
    private final LongMap<HostedMachine<?, ?>> byId = new LongMap<>();

    /** The same instances, sorted by id. Read by any thread. */
    private volatile List<HostedMachine<?, ?>> sorted = List.of();

    /** The ids of the state machines that wait to be rebuilt. */
    private final Set<Integer> discarded = new TreeSet<>();

    /** For each state machine that is behind {@link #state} and catching up, the next index that it needs. */
    private final Map<Integer, Long> replayFrom = new TreeMap<>();

    /** The ids that occurred in a snapshot or an entry. Only grows. Read by any thread. */
    private final Set<Integer> used = ConcurrentHashMap.newKeySet();

    /** By id, for the state machines whose replay runs the application's code. */
    private final Map<Integer, ResultRecorder> recorders = new TreeMap<>();

    private ResultCache results = new ResultCache();
    private @Nullable AppliedState state;

    /** The configuration at the last applied entry. Read by any thread. */
    private volatile Configuration configuration = Configuration.EMPTY;

    /** The last corruption of a shared file after which the instances were rebuilt. Read by any thread. */
    private volatile @Nullable CorruptLogException repaired;

    private volatile boolean isLoaded;
    private volatile @Nullable RaftException stopReason;

    public HostedMachines(NodeResources resources, HaltController halts) {
        this.resources = resources;
        this.halts = halts;
        this.memory = new MachineMemory(resources, this);
        this.lifecycle = new MachineLifecycle(resources, this::isCaughtUp);
        this.loader = new MachineLoader(resources, this, halts);
        this.store = FileSnapshotStore.of(resources.store());
    }

    /**
     * Brings the instances up to the current snapshot: all of them if it is ahead of the applied index, and otherwise
     * those that were discarded or need compacted entries. It creates none while the {@link #lifecycle} is busy.
     *
     * @return whether all were replaced
     */
    public boolean recover() throws IOException {
        long covered = resources.snapshotIndex();
        long baseIndex = resources.store().baseIndex();
        replayFrom.keySet().stream()
                .filter(id -> nextIndexOf(id) <= baseIndex)
                .toList()
                .forEach(this::discard);
        halts.all().stream()
                .filter(halt -> halt.awaitsSnapshot() || halts.isRepairAllowed(halt))
                .filter(halt -> halt.isEndedBy(covered))
                .forEach(halt -> discard(halt.machine()));
        discardIfFilesWereRepaired();
        if (state != null && covered <= state.index() && discarded.isEmpty()) {
            return false;
        }
        try (FileSnapshotReader reader = store.open()) {
            SnapshotPoint point =
                    reader == null ? SnapshotPoint.NONE : reader.snapshot().point();
            boolean isAhead = state == null || point.index() > state.index();
            if (isAhead) {
                state = null; // reads wait until loading completes
                isLoaded = false;
            }
            sorted.stream()
                    .map(HostedMachine::id)
                    .filter(id -> isAhead || discarded.contains(id))
                    .toList()
                    .forEach(this::remove);
            publishInstances();
            if (lifecycle.isBusy()) {
                return false;
            }
            if (reader != null && corruptFile() != null) {
                reader.checkpoints().verify(resources.loops()::checkNotStopped);
            }
            if (isAhead) {
                loadAll(reader, point);
            } else {
                rebuildDiscarded(reader, point);
            }
            return isAhead;
        }
    }

    /** Returns the corruption of a file that the instances may have read; null if there is none. Called by any thread. */
    public @Nullable CorruptLogException corruptFile() {
        CorruptLogException latest = store.sharedCorruption();
        return Objects.equals(latest, repaired) ? null : latest;
    }

    public void checkFilesAreIntact() throws CorruptLogException {
        CorruptLogException corruption = corruptFile();
        if (corruption != null) {
            throw corruption;
        }
    }

    private void discardIfFilesWereRepaired() {
        CorruptLogException corruption = corruptFile();
        if (corruption == null || store.isDamaged()) {
            return;
        }
        repaired = corruption;
        for (RegisteredMachine<?, ?> spec : resources.config().options().machines()) {
            if (spec.factory() instanceof DirectoryFactory && !loader.isExcluded(spec.type())) {
                halts.end(halt ->
                        halt.machine() == spec.type().id() && !halt.awaitsSnapshot()); // may recur in the replay
                discard(spec.type().id());
            }
        }
    }

    private void remove(int id) {
        HostedMachine<?, ?> machine = byId.get(id);
        if (machine != null) {
            byId.remove(id);
            lifecycle.end(machine);
        }
    }

    /**
     * Ends the batch of each state machine, and halts those that fail to. An operator cannot skip such a failure,
     * because batches differ between members, so no entry is to blame.
     */
    public void endBatch() {
        List<HostedMachine<?, ?>> all = sorted;
        for (int i = 0; i < all.size(); i++) { // allocates no iterator
            HostedMachine<?, ?> machine = all.get(i);
            boolean wantsCheckpoint = machine.takeCheckpointRequest();
            if (wantsCheckpoint) {
                replayCost.requestCheckpoint();
            }
            Throwable failure = machine.endBatch();
            if (failure == null || machine.corruption() != null) {
                continue; // StoreRepair handles corruption
            }
            if (halts.of(machine.id()) == null) {
                haltWithoutState(
                        machine.id(),
                        "failed in endBatch(): " + failure
                                + ". No command is lost. Remove the cause, and restart the member.",
                        failure);
            }
            drop(machine.id());
            HostedMachine.rethrowFatal(failure);
        }
        lifecycle.closeUnused();
    }

    /** See {@link HostedMachine#allowsEarlyResults}. */
    public boolean allowEarlyResults() {
        return !anyInstance(machine -> !machine.allowsEarlyResults());
    }

    /** Makes {@link #close} keep the directories that save a costly replay. Called after a clean stop. */
    public void keepFiles() {
        // After a skip, the outcome of a later effect depends on the state before it, which only a replay has.
        if (state == null || !isCaughtUp() || skips.hasSkipAfter(resources.snapshotIndex())) {
            return;
        }
        endBatch();
        for (HostedMachine<?, ?> machine : sorted) {
            Halt halt = halts.of(machine.id());
            boolean isExact = halt == null || halt.reason() == Halt.Reason.MISMATCH; // then rebuilt up to its halt
            if (machine.hasCostlyReplay() && isExact && corruptFile() == null) {
                lifecycle.keepAtStop(
                        machine, state, halt == null ? state.index() : halt.index() - 1, replayCost.nanos());
            }
        }
    }

    /** Returns whether an instance's kept files are ahead of the applied index, so that no snapshot would be exact. */
    public boolean isAheadOfLog() {
        long nextIndex = state == null ? 0 : state.index() + 1;
        return anyInstance(machine -> machine.holds(nextIndex));
    }

    /** Returns the sum of the instances' {@linkplain HostedMachine#progress progress}. Called by any thread. */
    public long progress() {
        long sum = 0;
        for (HostedMachine<?, ?> machine : sorted) {
            sum += machine.progress();
        }
        return sum;
    }

    /** Counts the time of a batch, if a state machine's replay is costly. */
    public void addApplyingTime(long nanos) {
        if (anyInstance(HostedMachine::hasCostlyReplay)) {
            replayCost.add(nanos);
            for (HostedMachine<?, ?> machine : sorted) {
                replayCost.add(machine.takeBackgroundNanos());
            }
        }
    }

    /** Estimates what a checkpoint would copy. The files may have grown since the last one. */
    private long checkpointBytes() {
        long liveBytes = sorted.stream()
                .filter(HostedMachine::hasCostlyReplay)
                .mapToLong(HostedMachine::directoryBytes)
                .sum();
        return Math.max(liveBytes, store.copiedBytes());
    }

    private boolean anyInstance(Predicate<HostedMachine<?, ?>> condition) {
        List<HostedMachine<?, ?>> all = sorted;
        for (int i = 0; i < all.size(); i++) { // allocates no iterator
            if (condition.test(all.get(i))) {
                return true;
            }
        }
        return false;
    }

    public ReplayCost replayCost() {
        return replayCost;
    }

    /** Closes all instances, and then runs a task. */
    public void close(Runnable then) {
        state = null;
        recorders.values().forEach(ResultRecorder::close);
        lifecycle.stop(sorted, then);
    }

    public MachineLifecycle lifecycle() {
        return lifecycle;
    }

    private void loadAll(@Nullable FileSnapshotReader reader, SnapshotPoint point) throws IOException {
        halts.end(halt -> true);

        discarded.clear();
        replayFrom.clear();

        configuration = point.configuration().configuration();
        catalogs.reset(configuration);
        loader.haltDiverged(point.index());
        replayCost.cover(replayCost.nanos());
        create(id -> true, reader);
        lifecycle.deleteUnusedFiles();
        lifecycle.created.complete(null);
        AppliedState loaded = AppliedState.beginning();
        results = memory.newResultCache();
        if (reader != null) {
            SnapshotCodec.Input in = memory.restoreFrom(reader);
            loaded = AppliedState.of(point, in.sessions());
            results = loader.readResults(in, point);
            loader.restore(in, reader, id -> halts.of(id) == null);
        }
        haltUsedInstances(point.index());
        withholdWrongResults();
        state = loaded;
        isLoaded = true;
    }

    private void rebuildDiscarded(@Nullable FileSnapshotReader reader, SnapshotPoint point) throws IOException {
        halts.end(halt -> discarded.contains(halt.machine()) && halt.isEndedBy(point.index()));
        for (int id : List.copyOf(discarded)) {
            recreate(id, reader);
        }
        if (reader != null) {
            SnapshotCodec.Input in = new SnapshotCodec.Input(reader);
            in.sessions();
            // A copied snapshot has the right results for commands that this member missed or got wrong.
            loader.readResults(in, point)
                    .all()
                    .forEach(result -> results.replace(result.session(), result.sequence(), result.encoded()));
            loader.restore(in, reader, id -> discarded.contains(id) || id == OperatorEntries.MACHINE);
        }
        haltUsedInstances(point.index());
        withholdWrongResults();
        discarded.forEach(id -> replay(id, point.index() + 1));
        discarded.clear();
    }

    private void adopt(HostedMachine<?, ?> machine, long snapshotIndex) {
        boolean isAcquired = lifecycle.acquire(machine);
        if (isAcquired) {
            machine.setPostponed(skips.postponed());
            attachRecorder(machine, snapshotIndex);
            byId.put(machine.id(), machine);
            CleanStop stop = machine.keptSince();
            if (stop != null && stop.snapshotIndex() == resources.snapshotIndex()) {
                replayCost.add(Math.max(0, stop.replayNanos() - replayCost.nanos())); // each record has the whole cost
            }
            if (stop != null && !stop.code().equals(machine.replayCode())) {
                replayCost.requestCheckpoint(); // after a crash, this code may not reproduce the kept entries
            }
        } else {
            loader.haltAsUnusable(machine, resources.snapshotIndex(), InstanceRecord.SHARED);
        }
    }

    /** An ephemeral member never restarts, and the fleet's metadata has Pando's own state machines. */
    private void attachRecorder(HostedMachine<?, ?> machine, long snapshotIndex) {
        boolean isExempt = resources.config().options().isEphemeral()
                || GroupNames.METADATA.equals(resources.environment().groupName());
        if (machine.replaysApplicationCode() && !isExempt) {
            String name = machine.type().name();
            ResultRecorder recorder =
                    recorders.computeIfAbsent(machine.id(), id -> new ResultRecorder(resources, name, id));
            machine.recordWith(recorder, snapshotIndex);
        }
    }

    public Collection<ResultRecorder> recorders() {
        return recorders.values();
    }

    /** Halts the state machines that the snapshot has not reset, because a replay would apply their entries twice. */
    private void haltUsedInstances(long snapshotIndex) {
        for (HostedMachine<?, ?> machine : sorted) {
            machine.acceptIfStateless();
            if (machine.needsReset()) {
                loader.haltAsUnusable(machine, snapshotIndex, InstanceRecord.USED);
                remove(machine.id());
            }
        }
        publishInstances();
    }

    /** Sends retries to another member while a state is wrong. The cache does not know which results came from it. */
    public void withholdWrongResults() {
        halts.all().stream().filter(Halt::awaitsSnapshot).findFirst().ifPresent(this::withholdResults);
    }

    /** Replaces all cached results by the outcome of a halt. */
    public void withholdResults(Halt halt) {
        byte[] outcome = halt.encodedOutcome();
        results.all().forEach(result -> results.replace(result.session(), result.sequence(), outcome));
    }

    /** Creates a discarded state machine again. If its factory fails, it stays halted and the others continue. */
    private void recreate(int id, @Nullable FileSnapshotReader reader) throws CorruptLogException {
        try {
            create(other -> other == id, reader);
        } catch (CorruptLogException e) {
            throw e;
        } catch (Exception | Error e) {
            HostedMachine.rethrowFatal(e);
            discarded.remove(id);
            if (halts.of(id) == null) {
                haltWithoutState(id, "could not be created again by its factory: " + e, e);
            }
        }
    }

    void haltWithoutState(int id, String problem, @Nullable Throwable cause) {
        long index = Objects.requireNonNull(state).index();
        if (cause != null && FullDisks.hasCaused(cause)) {
            halts.add(Halt.fullDisk(id, nameOf(id), index, cause));
            return;
        }
        String message = "State machine " + nameOf(id) + " is halted on this member, because it " + problem;
        halts.add(new Halt(id, nameOf(id), index, Halt.Reason.NO_STATE, message, cause));
    }

    private void create(IntPredicate which, @Nullable FileSnapshotReader reader) throws IOException {
        try {
            for (RegisteredMachine<?, ?> spec : resources.config().options().machines()) {
                if (which.test(spec.type().id()) && !loader.isExcluded(spec.type())) {
                    HostedMachine<?, ?> machine = loader.create(spec, reader);
                    if (machine != null) {
                        adopt(
                                machine,
                                reader == null ? 0 : reader.snapshot().point().index());
                    }
                }
            }
        } finally {
            publishInstances();
        }
    }

    private void publishInstances() {
        sorted = byId.values().stream()
                .sorted(Comparator.comparingInt(HostedMachine::id))
                .toList();
    }

    public MachineLoader loader() {
        return loader;
    }

    /** Adopts an applied configuration: drops the instances that it excludes, and has those rebuilt that it readmits. */
    public void configure(long index, Configuration next) {
        lifecycle.initialFiles().onConfiguration(index, configuration, next, halts);
        configuration = next;
        catalogs.add(index, next);
        for (HostedMachine<?, ?> machine : sorted) {
            if (loader.isExcluded(machine.type())) {
                remove(machine.id());
                if (used.contains(machine.id()) && !isRetired(machine.id())) { // a snapshot must not omit it
                    haltWithoutState(
                            machine.id(), "is registered with another name or kind than in the cluster.", null);
                }
            }
        }
        sorted.forEach(machine -> haltIfOutdated(machine.id(), index));
        halts.end(halt -> isRetired(halt.machine()));

        publishInstances();
        for (RegisteredMachine<?, ?> spec : resources.config().options().machines()) {
            int id = spec.type().id();
            if (byId.get(id) == null && halts.of(id) == null && !used.contains(id) && !loader.isExcluded(spec.type())) {
                discard(id);
            }
        }
    }

    /** Halts a state machine whose code is older than its version at a configuration entry. */
    public void haltIfOutdated(int id, long index) {
        HostedMachine<?, ?> machine = byId.get(id);
        if (machine != null && loader.isOutdated(machine.type(), index)) {
            loader.haltAsOutdated(machine.type(), index);
        }
    }

    /** Returns a state machine's version in the latest applied configuration. Called by any thread. */
    public int activeVersionOf(MachineType<?, ?> type) {
        return configuration.machines().stream()
                .filter(entry -> entry.name().equals(type.name()))
                .mapToInt(CatalogEntry::version)
                .findAny()
                .orElse(0);
    }

    public CatalogHistory catalogs() {
        return catalogs;
    }

    /** Drops a state machine's instance, whose state may be partly changed. {@link #recover} rebuilds it. */
    public void discard(int id) {
        drop(id);
        discarded.add(id);
    }

    /** Drops the instance of a halted state machine, without a successor. */
    public void drop(int id) {
        remove(id);
        replayFrom.remove(id);
        publishInstances();
    }

    public boolean isDiscarded(int id) {
        return discarded.contains(id);
    }

    /** Makes a state machine whose halt has ended catch up from its halting entry. */
    public void resume(int id, long fromIndex) {
        boolean isRegistered = resources.config().options().machines().stream()
                .anyMatch(spec -> spec.type().id() == id && !loader.isExcluded(spec.type()));
        if (isRegistered && byId.get(id) == null) {
            discard(id); // its factory failed when it was rebuilt
        } else {
            replay(id, fromIndex);
        }
    }

    /** Makes a state machine catch up from an index, or records how far it has come. Ends at its halt, if it has one. */
    public void replay(int id, long fromIndex) {
        Halt halt = halts.of(id);
        if (state != null && fromIndex <= state.index() && (halt == null || fromIndex < halt.stopIndex())) {
            replayFrom.put(id, fromIndex);
        } else {
            replayFrom.remove(id);
        }
    }

    /** Returns the ids of the state machines that are catching up. */
    public List<Integer> replaying() {
        return List.copyOf(replayFrom.keySet());
    }

    /** Returns the next index that a state machine needs; {@link Long#MAX_VALUE} unless it is catching up. */
    public long nextIndexOf(int id) {
        return replayFrom.getOrDefault(id, Long.MAX_VALUE);
    }

    /** Returns the lowest index that any state machine needs next. */
    public long nextIndex(AppliedState applied) {
        return replayFrom.values().stream().reduce(applied.index() + 1, Math::min);
    }

    /** Returns whether every state machine is at the applied index or at its halt. */
    public boolean isCaughtUp() {
        return state != null && discarded.isEmpty() && replayFrom.isEmpty() && !halts.isRecording();
    }

    /** Returns the instance with this id, or null if there is none. */
    public @Nullable HostedMachine<?, ?> get(int id) {
        return byId.get(id);
    }

    /** Called by any thread. */
    public List<HostedMachine<?, ?>> all() {
        return sorted;
    }

    /** Returns a state machine's name, or an empty string if neither the catalog nor this member has it. */
    public String nameOf(int id) {
        CatalogEntry entry = catalogEntry(id);
        HostedMachine<?, ?> machine = byId.get(id);
        return entry != null ? entry.name() : machine != null ? machine.type().name() : "";
    }

    public boolean isRetired(int id) {
        CatalogEntry entry = catalogEntry(id);
        return entry != null && entry.isRetired();
    }

    @Nullable CatalogEntry catalogEntry(int id) {
        return configuration.machines().stream()
                .filter(entry -> MachineIds.of(entry.name()) == id)
                .findAny()
                .orElse(null);
    }

    /** Called by any thread. */
    public Configuration configuration() {
        return configuration;
    }

    /** Called by any thread. */
    public Set<Integer> used() {
        return used;
    }

    public MachineMemory memory() {
        return memory;
    }

    public SkipRegistry skips() {
        return skips;
    }

    public ResultCache results() {
        return results;
    }

    /** The state at the last applied entry; null while loading, and after {@link #invalidate}. */
    public @Nullable AppliedState state() {
        return state;
    }

    /** Discards the state after a failure that stops the member, so that no snapshot or read sees partial effects. */
    public void invalidate() {
        state = null;
    }

    /** Whether the state machines have been loaded from the snapshot. Called by any thread. */
    public boolean isLoaded() {
        return isLoaded;
    }

    /** Called by the thread that stops the member, before the event loops end. */
    public void stop(RaftException reason) {
        stopReason = reason;
    }

    /** Why the member stopped; null while it runs. Called by any thread. */
    public @Nullable RaftException stopReason() {
        return stopReason;
    }

    public boolean isStopped() {
        return stopReason != null;
    }
}
