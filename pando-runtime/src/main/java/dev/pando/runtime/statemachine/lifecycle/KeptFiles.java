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
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the directory of a state machine {@linkplain Evaluator#hasCostlyReplay whose replay is costly} over a clean
 * stop, and decides whether the next start may use it. The files only save time: whenever there is a doubt, the member
 * starts from its checkpoint. Runs on the state machine loop.
 *
 * <p>The member writes the record of a clean stop once the files are durable, and durably deletes that record before it
 * opens them again.
 */
final class KeptFiles {
    private static final long NO_TERM = -1;

    private final NodeResources resources;

    /** The directories of state machines are on the real file system, even if the member's disk is simulated. */
    private final Disk disk = new FileDisk();

    KeptFiles(NodeResources resources) {
        this.resources = resources;
    }

    /** Returns the record for an instance that has applied the log up to an index; empty if its term is unknown. */
    Optional<CleanStop> describe(HostedMachine<?, ?> machine, AppliedState state, long index, long replayNanos) {
        CleanStop earlier = machine.keptSince();
        if (earlier != null && earlier.index() > index) {
            return Optional.of(earlier); // the member stops before it has passed the entries that the files hold
        }
        long term;
        try {
            term = index == state.index() ? state.term() : termAt(index);
        } catch (IOException e) {
            term = NO_TERM; // the scrubber reports any corruption
        }
        CleanStop stop =
                new CleanStop(cluster(), resources.snapshotIndex(), index, term, replayNanos, machine.replayCode());
        return term == NO_TERM ? Optional.empty() : Optional.of(stop);
    }

    private long termAt(long index) throws IOException {
        if (index <= resources.snapshotIndex() || index > resources.store().lastIndex()) {
            return NO_TERM;
        }
        List<LogEntry> entries = resources.store().read(index, index, /* maxBytes= */ 1);
        return entries.isEmpty() ? NO_TERM : entries.get(0).term();
    }

    /** Closes an instance, and keeps its directory. If this fails, the directory has no valid {@link CleanStop}. */
    void keep(HostedMachine<?, ?> machine, CleanStop stop) throws Exception {
        machine.closeInstance();
        if (machine.corruption() == null) { // a store may notice an edit of its files only as it closes
            stop.writeTo(disk, Objects.requireNonNull(machine.directory()));
        }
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
        return stop.term() == (snapshot.index() == stop.index() ? snapshot.term() : termAt(stop.index()));
    }

    private String cluster() {
        return resources.identity().cluster().toString();
    }
}
