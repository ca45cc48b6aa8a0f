package dev.pando.runtime.statemachine;

import dev.pando.RegisteredMachine;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.LongMap;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.storage.DiskFullException;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.snapshot.AppliedFile;
import dev.pando.storage.snapshot.Runs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/**
 * The last entry that any instance of each state machine has applied on this member. Other code may fail on that entry
 * after a restart, and a skip must not undo it then. The member saves the indexes when it has replayed its log and when
 * it closes.
 *
 * <p>After a crash, these indexes are too low, so the member may have applied any entry that it finds in its log. Only a
 * <em>ceiling</em> proves otherwise. The member records one when a state machine halts, and durably removes it before
 * that state machine applies a later entry.
 *
 * <p>A run can also leave no trace on its own disk, so members record each other's {@link Runs}. Runs on the state
 * machine loop.
 */
final class AppliedHistory {
    private static final long NO_CEILING = Long.MAX_VALUE;

    private final NodeContext node;
    private final NodeResources resources;
    private final LongMap<Position> byId = new LongMap<>();
    private boolean isLoaded;
    private boolean hasReplayed;

    /** The end of the log when the member started. */
    private final long startIndex;

    /** Whether the file could not be read, and so may hold any ceiling. */
    private boolean isUnread;

    /** Accounts for the current run only once that has closed. */
    private volatile Runs runs = Runs.NONE;

    private static final class Position {
        final int machine;
        long index;
        long savedIndex;

        /** The highest index that an earlier process may have applied. */
        long earlierLimit;

        /** The ceiling that the file may hold. */
        long ceiling = NO_CEILING;

        /** Where the state machine last halted in this run; 0 if it has not, or has passed its ceiling since. */
        long haltIndex;

        Position(int machine, long earlierLimit) {
            this.earlierLimit = earlierLimit;
            this.machine = machine;
        }
    }

    AppliedHistory(NodeContext node, NodeResources resources) {
        this.node = node;
        this.resources = resources;
        this.startIndex = resources.store().lastIndex();
    }

    void add(int machine, long index) {
        Position position = positionOf(machine);
        position.index = Math.max(position.index, index);
    }

    long highestOf(int machine) {
        load();
        return positionOf(machine).index;
    }

    /** Returns the highest index that an earlier process may have applied. */
    long earlierLimitOf(int machine) {
        load();
        return positionOf(machine).earlierLimit;
    }

    /** Returns the runs to report, which include the current one. Called by any thread. */
    Runs runs() {
        return runs.withAccounted(resources.incarnation(), Runs.ALL_MACHINES, Long.MAX_VALUE);
    }

    /** Notes another member's current run. Unless a state machine is halted, the next halt or close saves it. */
    void sawRun(MemberId member, long run, long lastIndex) {
        load();
        Runs before = runs;
        runs = before.withSeen(member.toString(), run, lastIndex);
        if (!runs.equals(before) && byId.values().stream().anyMatch(each -> each.haltIndex != 0)) {
            tryWrite(true);
        }
    }

    /** Records a halted state machine's ceiling, once for each halt. */
    void halted(int machine, long index) {
        load();
        Position position = positionOf(machine);
        if (position.haltIndex != index) {
            position.haltIndex = index;
            setCeiling(position);
            tryWrite(true);
        }
    }

    private static void setCeiling(Position position) {
        position.ceiling = Math.max(position.earlierLimit, position.index);
    }

    /** Removes a ceiling below an index. If that fails, the state machine must not apply the entry. */
    void beforeApplying(int machine, long index) throws IOException {
        load();
        Position position = positionOf(machine);
        long ceiling = position.ceiling;
        if (index <= ceiling && !isUnread) {
            return;
        }
        position.ceiling = NO_CEILING;
        position.haltIndex = 0;
        try {
            removeCeiling(machine);
        } catch (IOException e) {
            position.ceiling = ceiling;
            stopUnlessDiskIsFull(e);
            throw e;
        }
        isUnread = false;
    }

    private void removeCeiling(int machine) throws IOException {
        try {
            write(true);
        } catch (DiskFullException e) {
            // If the disk was already full at the halt, the file has no ceiling to remove.
            if (isUnread || file().read().ceilings().containsKey(machine)) {
                throw e;
            }
            file().sync();
        }
    }

    /** The file shares directories with the log, and a failed fsync must never be retried. */
    private void stopUnlessDiskIsFull(IOException failure) {
        if (!(failure instanceof DiskFullException)) {
            node.executeUnlessStopped(() -> node.storageFailed(failure));
        }
    }

    /** Saves the indexes of a closing member, with ceilings if its log has entries after the applied index. */
    void close(long appliedIndex) {
        load();
        runs = runs();
        if (appliedIndex < resources.store().lastIndex()) {
            for (RegisteredMachine<?, ?> machine : resources.config().options().machines()) {
                setCeiling(positionOf(machine.type().id()));
            }
            tryWrite(false);
        } else if (runs.seen().isEmpty()) {
            save();
        } else {
            tryWrite(false); // other members have seen this run
        }
    }

    private Position positionOf(int machine) {
        Position position = byId.get(machine);
        if (position == null) {
            position = new Position(machine, startIndex);
            byId.put(machine, position);
        }
        return position;
    }

    /** Saves the indexes on the first call, because a fix applies the command that had failed during the replay. */
    void afterReplay() {
        if (!hasReplayed) {
            hasReplayed = true;
            save();
        }
    }

    /** Writes the indexes, unless the file or the snapshot covers them. */
    private void save() {
        load();
        long covered = resources.snapshotIndex();
        if (byId.values().stream().allMatch(each -> each.index <= Math.max(covered, each.savedIndex))) {
            return;
        }
        tryWrite(false);
    }

    private void tryWrite(boolean isDurable) {
        try {
            write(isDurable);
        } catch (IOException e) {
            warn("written", e);
            stopUnlessDiskIsFull(e);
        }
    }

    private void write(boolean isDurable) throws IOException {
        Map<Integer, Long> indexes = new TreeMap<>();
        Map<Integer, Long> ceilings = new TreeMap<>();
        Runs saved = runs;
        for (Position position : byId.values()) {
            if (position.haltIndex != 0) {
                saved = saved.withAccounted(resources.incarnation(), position.machine, position.haltIndex);
            }
            indexes.put(position.machine, position.index);
            if (position.ceiling != NO_CEILING) {
                ceilings.put(position.machine, position.ceiling);
            }
        }
        AppliedFile file = file();
        file.write(new AppliedFile.Bounds(indexes, ceilings, saved));
        if (isDurable) {
            file.sync();
        }
        byId.values().forEach(each -> each.savedIndex = each.index);
    }

    private void load() {
        if (isLoaded) {
            return;
        }
        isLoaded = true;
        try {
            AppliedFile.Bounds bounds = file().read();
            runs = bounds.runs();
            bounds.ceilings().forEach((machine, index) -> {
                positionOf(machine).ceiling = index;
                positionOf(machine).earlierLimit = index;
            });
            bounds.applied().forEach((machine, index) -> {
                add(machine, index);
                positionOf(machine).savedIndex = index;
            });
        } catch (IOException e) {
            isUnread = true;
            warn("read", e);
        }
    }

    private void warn(String action, IOException failure) {
        String message = "The record of applied commands could not be {}, so a skip may have to be forced: {}";
        resources.log().warn(message, action, failure.toString());
    }

    private AppliedFile file() {
        Path folder = DataDirectory.groupFolder(resources.dataDirectory(), NodeConfig.GROUP);
        return new AppliedFile(
                resources.environment().disk(), folder, resources.identity().cluster());
    }
}
