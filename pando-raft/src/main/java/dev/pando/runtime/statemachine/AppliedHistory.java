package dev.pando.runtime.statemachine;

import dev.pando.internal.LongMap;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.runtime.context.NodeResources;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.snapshot.AppliedFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/**
 * The last entry that any instance of each state machine has applied on this member. Other code may fail on that entry
 * after a restart, and a skip must not undo it then. The member saves the indexes when it has replayed its log and when
 * it closes. Runs on the state machine loop.
 */
final class AppliedHistory {
    private final NodeResources resources;
    private final LongMap<Position> byId = new LongMap<>();
    private boolean isLoaded;
    private boolean hasReplayed;

    private static final class Position {
        final int machine;
        long index;
        long savedIndex;

        Position(int machine) {
            this.machine = machine;
        }
    }

    AppliedHistory(NodeResources resources) {
        this.resources = resources;
    }

    void add(int machine, long index) {
        Position position = positionOf(machine);
        position.index = Math.max(position.index, index);
    }

    long highestOf(int machine) {
        load();
        return positionOf(machine).index;
    }

    private Position positionOf(int machine) {
        Position position = byId.get(machine);
        if (position == null) {
            position = new Position(machine);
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
    void save() {
        load();
        long covered = resources.snapshotIndex();
        if (byId.values().stream().allMatch(each -> each.index <= Math.max(covered, each.savedIndex))) {
            return;
        }
        Map<Integer, Long> indexes = new TreeMap<>();
        byId.values().forEach(each -> indexes.put(each.machine, each.index));
        try {
            file().write(indexes);
            byId.values().forEach(each -> each.savedIndex = each.index);
        } catch (IOException e) {
            warn("written", e);
        }
    }

    private void load() {
        if (isLoaded) {
            return;
        }
        isLoaded = true;
        try {
            file().read().forEach((machine, index) -> {
                add(machine, index);
                positionOf(machine).savedIndex = index;
            });
        } catch (IOException e) {
            warn("read", e);
        }
    }

    private void warn(String action, IOException failure) {
        String message = "The record of applied commands could not be {}, so it cannot prevent a skip of one: {}";
        resources.log().warn(message, action, failure.toString());
    }

    private AppliedFile file() {
        Path folder = DataDirectory.groupFolder(resources.dataDirectory(), NodeConfig.GROUP);
        return new AppliedFile(
                resources.environment().disk(), folder, resources.identity().cluster());
    }
}
