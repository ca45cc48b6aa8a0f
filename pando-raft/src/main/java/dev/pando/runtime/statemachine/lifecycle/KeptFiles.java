package dev.pando.runtime.statemachine.lifecycle;

import dev.pando.RegisteredMachine;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.LogEntry;
import dev.pando.internal.format.MachineKinds;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.snapshot.AppliedState;
import dev.pando.runtime.statemachine.instance.HostedMachine;
import dev.pando.storage.Disk;
import dev.pando.storage.FileDisk;
import dev.pando.storage.snapshot.CleanStop;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the directory of a state machine {@linkplain Evaluator#hasCostlyReplay whose replay is costly} over a clean
 * stop, and decides whether the next start may use it. The files only save time: whenever there is a doubt, the member
 * starts from its checkpoint. Runs on the state machine loop.
 */
final class KeptFiles {
    private final NodeResources resources;

    /** The directories of state machines are on the real file system, even if the member's disk is simulated. */
    private final Disk disk = new FileDisk();

    KeptFiles(NodeResources resources) {
        this.resources = resources;
    }

    /** Returns the record for an instance that has applied the log up to a state. */
    CleanStop describe(HostedMachine<?, ?> machine, AppliedState state, long replayNanos) {
        CleanStop earlier = machine.keptSince();
        if (earlier != null && earlier.index() > state.index()) {
            return earlier; // the member stops before it has passed the entries that the files hold
        }
        return new CleanStop(cluster(), resources.snapshotIndex(), state.index(), state.term(), replayNanos);
    }

    /** Closes an instance, and leaves its directory. After a failure, the directory has no valid record. */
    void keep(HostedMachine<?, ?> machine, CleanStop stop) throws Exception {
        machine.closeInstance();
        stop.writeTo(disk, Objects.requireNonNull(machine.directory()));
    }

    /** Removes the record from a directory, and returns it if the files continue the snapshot and match the log. */
    @Nullable CleanStop take(RegisteredMachine<?, ?> spec, Path directory, SnapshotPoint snapshot) {
        if (!MachineKinds.isTransactional(spec.type().kind()) || !CleanStop.existsIn(directory)) {
            return null;
        }
        String problem;
        try {
            CleanStop stop = CleanStop.takeFrom(disk, directory);
            if (stop != null && matches(stop, snapshot)) {
                return stop;
            }
            problem = stop == null ? "they have changed since" : "they do not match the log";
        } catch (IOException e) {
            problem = e.toString();
        }
        String message = "State {} starts from its checkpoint, and not from the files of its last stop: {}.";
        resources.log().info(message, spec.type(), problem);
        return null;
    }

    /** An entry's index and term identify the whole log up to that entry (§3.5). */
    private boolean matches(CleanStop stop, SnapshotPoint snapshot) throws IOException {
        if (!stop.cluster().equals(cluster())) {
            return false;
        }
        if (snapshot.index() < stop.snapshotIndex() || snapshot.index() > stop.index()) {
            return false;
        }
        if (snapshot.index() == stop.index()) {
            return snapshot.term() == stop.term();
        }
        if (resources.store().lastIndex() < stop.index()) {
            return false;
        }
        List<LogEntry> last = resources.store().read(stop.index(), stop.index(), /* maxBytes= */ 1);
        return !last.isEmpty() && last.get(0).term() == stop.term();
    }

    private String cluster() {
        return resources.identity().cluster().toString();
    }
}
