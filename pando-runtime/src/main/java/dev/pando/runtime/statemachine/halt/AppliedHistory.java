package dev.pando.runtime.statemachine.halt;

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
 * Remembers across restarts how far each state machine has applied the log on this member. Runs on the state machine
 * loop.
 *
 * <p>When a command {@linkplain Halt halts} a state machine, an operator may skip that command. A skip is safe only if
 * the command has never taken effect. Yet an earlier <em>run</em> of the member (one start, up to its stop) may have
 * applied the command with other code. An {@link AppliedFile} therefore keeps three kinds of evidence:
 *
 * <ul>
 *   <li>The <em>applied index</em> is a lower bound. It is saved when the member has replayed its log and when it
 *       closes. After a crash it is too low, and the member may have applied any entry in its log.
 *   <li>A <em>ceiling</em> is an upper bound: no run has applied a later entry. The member records one when a state
 *       machine halts, and durably removes it before that state machine applies a later entry.
 *   <li>The {@link Runs} that this member has seen of other members, because a run may leave no trace on its own disk.
 * </ul>
 *
 * <p>If a member has crashed before it halted, the operator must force the skip. That holds even if the crash came
 * before the command was submitted, and the member returned afterwards.
 */
public final class AppliedHistory {
    private static final long NO_CEILING = Long.MAX_VALUE;
    private static final long NOT_HALTED = 0;

    private final NodeContext node;
    private final NodeResources resources;
    private final LongMap<Position> byId = new LongMap<>();
    private boolean isLoaded;
    private boolean hasReplayed;

    /** The end of the log when the member started. */
    private final long startIndex;

    /** Whether the file could not be read, and so may hold any ceiling. */
    private boolean isFileUnreadable;

    /** The runs to store. The current run is added only when it closes, so a run that crashes stays unaccounted for. */
    private volatile Runs runs = Runs.NONE;

    /** What is known about one state machine. */
    private static final class Position {
        final int machine;
        /** The highest index that any run is known to have applied. */
        long index;
        /** The value of {@link #index} in the file. */
        long savedIndex;

        /** The highest index that an earlier process may have applied. */
        long earlierLimit;

        /** The ceiling that the file may hold. */
        long ceiling = NO_CEILING;

        /** Where the state machine last halted in this run. Reset when it passes its ceiling. */
        long haltIndex = NOT_HALTED;

        Position(int machine, long earlierLimit) {
            this.earlierLimit = earlierLimit;
            this.machine = machine;
        }
    }

    public AppliedHistory(NodeContext node, NodeResources resources) {
        this.node = node;
        this.resources = resources;
        this.startIndex = resources.store().lastIndex();
    }

    /** Notes that a state machine has applied the entry at an index. */
    void add(int machine, long index) {
        Position position = positionOf(machine);
        position.index = Math.max(position.index, index);
    }

    long highestOf(int machine) {
        loadOnce();
        return positionOf(machine).index;
    }

    /** Returns the highest index that an earlier process may have applied. */
    long earlierLimitOf(int machine) {
        loadOnce();
        return positionOf(machine).earlierLimit;
    }

    /** Returns the runs to report, which include the current one. Called by any thread. */
    Runs runs() {
        return runs.withAccounted(resources.incarnation(), Runs.ALL_MACHINES, Long.MAX_VALUE);
    }

    /** Notes another member's current run. Unless a state machine is halted, the next halt or close saves it. */
    void sawRun(MemberId member, long run, long lastIndex) {
        loadOnce();
        Runs before = runs;
        runs = before.withSeen(member.toString(), run, lastIndex);
        if (!runs.equals(before) && isAnyHalted()) {
            tryWrite(/* isDurable= */ true);
        }
    }

    private boolean isAnyHalted() {
        return byId.values().stream().anyMatch(position -> position.haltIndex != NOT_HALTED);
    }

    /** Records a halted state machine's ceiling, once for each halt. */
    void halted(int machine, long index) {
        loadOnce();
        Position position = positionOf(machine);
        if (position.haltIndex != index) {
            position.haltIndex = index;
            setCeiling(position);
            tryWrite(/* isDurable= */ true);
        }
    }

    private static void setCeiling(Position position) {
        position.ceiling = Math.max(position.earlierLimit, position.index);
    }

    /** Removes a ceiling below an index. If that fails, the state machine must not apply the entry. */
    void beforeApplying(int machine, long index) throws IOException {
        loadOnce();
        Position position = positionOf(machine);
        long ceiling = position.ceiling;
        if (index <= ceiling && !isFileUnreadable) {
            return;
        }
        position.ceiling = NO_CEILING;
        position.haltIndex = NOT_HALTED;
        try {
            removeCeiling(machine);
        } catch (IOException e) {
            position.ceiling = ceiling;
            stopUnlessDiskIsFull(e);
            throw e;
        }
        isFileUnreadable = false;
    }

    private void removeCeiling(int machine) throws IOException {
        try {
            write(/* isDurable= */ true);
        } catch (DiskFullException e) {
            // If the disk was already full at the halt, the file has no ceiling to remove.
            if (isFileUnreadable || file().read().ceilings().containsKey(machine)) {
                deleteFile();
            } else {
                file().sync();
            }
        }
    }

    /** Removes all ceilings without needing disk space. The next write restores the evidence, which stays in memory. */
    private void deleteFile() throws IOException {
        byId.values().forEach(position -> position.savedIndex = 0);
        file().delete();
    }

    /** Stops the member, because the file shares directories with the log, and a failed fsync must never be retried. */
    private void stopUnlessDiskIsFull(IOException failure) {
        if (!(failure instanceof DiskFullException)) {
            node.executeUnlessStopped(() -> node.storageFailed(failure));
        }
    }

    /** Saves the indexes of a closing member, with ceilings if its log has entries after the applied index. */
    public void close(long appliedIndex) {
        loadOnce();
        runs = runs();
        if (appliedIndex < resources.store().lastIndex()) {
            for (RegisteredMachine<?, ?> machine : resources.config().options().machines()) {
                setCeiling(positionOf(machine.type().id()));
            }
            tryWrite(/* isDurable= */ false);
        } else if (runs.seen().isEmpty()) {
            save();
        } else {
            tryWrite(/* isDurable= */ false); // other members have seen this run, so the file must account for it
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

    /**
     * Saves the indexes once the member has replayed its log; later calls do nothing. If the member was restarted with
     * corrected code, the replay has just applied the command that used to fail.
     */
    public void afterReplay() {
        if (!hasReplayed) {
            hasReplayed = true;
            save();
        }
    }

    /** Writes the indexes, unless the file or the snapshot covers them. */
    private void save() {
        loadOnce();
        long snapshotIndex = resources.snapshotIndex();
        boolean hasUnsavedIndex = byId.values().stream()
                .anyMatch(position -> position.index > Math.max(snapshotIndex, position.savedIndex));
        if (hasUnsavedIndex) {
            tryWrite(/* isDurable= */ false);
        }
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
            if (position.haltIndex != NOT_HALTED) {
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
        byId.values().forEach(position -> position.savedIndex = position.index);
    }

    private void loadOnce() {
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
            isFileUnreadable = true;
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
