package dev.pando.host.runtime;

import dev.pando.core.membership.ClusterId;
import dev.pando.internal.Failures;
import dev.pando.internal.argument.GroupNames;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.env.LoopKind;
import dev.pando.storage.host.ReplicaRecord;
import dev.pando.storage.host.Trash;
import dev.pando.storage.host.TrashEntry;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.event.Level;

/**
 * Manages a host's {@link Trash}, which keeps the files of removed replicas so that an operator can get them back. It
 * deletes them when they expire or the disk needs the space. Thread-safe; the deletions run on a loop of their own.
 *
 * <p>Replicas age only while the host runs, so neither a wrong date nor a long outage empties the trash. Each
 * <em>sweep</em> adds the elapsed time to their ages in memory, and an occasional {@link Trash#tidy} stores the ages.
 *
 * <p>The oldest replicas are deleted early while the free space is less than 16 MiB plus the largest snapshot. An
 * ephemeral host has no trash.
 */
final class HostTrash {
    /** A restart forgets at most this much of the replicas' age. */
    private static final long TIDY_INTERVAL_MS = TimeUnit.MINUTES.toMillis(10);

    /** A longer time between two sweeps means that the process was suspended, and does not count as running time. */
    private static final long MAX_STEP_MS = TimeUnit.MINUTES.toMillis(1);

    private final HostResources host;
    private final Trash trash;
    private final EventLoop loop;
    private final AtomicBoolean isSweepQueued = new AtomicBoolean();

    /** The monotonic time up to which the replicas have aged. */
    private volatile long agedUntilMs;

    /** The running time until the next {@link #tidy}. Used only on the loop. */
    private long untilTidyMs;

    HostTrash(HostResources host) {
        this.host = host;
        this.trash = host.directory.trash();
        this.loop = host.loop(LoopKind.DISK, "pando-host-trash-reader");
        this.agedUntilMs = monotonicMs();
    }

    /** Leaves out the replicas of the metadata group, which only the host itself can take back. */
    List<TrashEntry> entries() {
        return trash.entries(host.environment.wallClockMs(loop)).stream()
                .filter(entry -> !entry.group().equals(GroupNames.METADATA))
                .toList();
    }

    /** Moves a replica that has stopped to the trash, on the calling thread. */
    void add(ReplicaRecord replica, String reason) throws IOException {
        try {
            host.journal.flush(replica);
        } catch (IOException e) {
            host.log.warn(
                    "The files of group '{}' may lack its last writes: {}", replica.group(), Failures.messageOf(e));
        }
        TrashEntry entry = trash.add(replica, reason, host.environment.wallClockMs(loop));
        if (entry.group().equals(GroupNames.METADATA)) {
            return;
        }
        host.log.logLimited(
                Level.WARN,
                "The replica of group '{}' was moved to the trash in {}. {} It is kept for {} days, unless the disk"
                        + " needs the space. {}",
                entry.group(),
                host.directory.path(),
                Failures.sentence(reason),
                Trash.RETENTION.toDays(),
                wayBack(entry));
    }

    private static String wayBack(TrashEntry entry) {
        return entry.cluster().equals(ClusterId.UNKNOWN)
                ? "Its identity is unreadable, but `pando dump` can salvage its entries."
                : "To get the group back, run `pando groups adopt " + entry.group() + " --cluster " + entry.cluster()
                        + "`.";
    }

    /** Called periodically. Does not block. */
    void tick() {
        if (trash.isEmpty()) {
            agedUntilMs = monotonicMs();
            return;
        }
        boolean wasQueued = isSweepQueued.getAndSet(true);
        if (!wasQueued) {
            loop.execute(this::sweep);
        }
    }

    private void sweep() {
        isSweepQueued.set(false);
        long nowMs = monotonicMs();
        long elapsedMs = Math.min(MAX_STEP_MS, nowMs - agedUntilMs);
        agedUntilMs = nowMs;
        trash.age(elapsedMs);
        deleteOldest();
        untilTidyMs -= elapsedMs;
        if (untilTidyMs <= 0) {
            untilTidyMs = TIDY_INTERVAL_MS;
            tidy();
        }
    }

    private void deleteOldest() {
        long nowMs = host.environment.wallClockMs(loop);
        for (TrashEntry entry : trash.entries(nowMs)) {
            if (entry.expiresAtMs() <= nowMs) {
                delete(entry, Level.INFO, "it has expired");
            } else if (host.diskBudget.needsSpace()) {
                delete(entry, Level.WARN, "the disk needs the space");
            } else {
                return;
            }
        }
    }

    private void delete(TrashEntry entry, Level level, String cause) {
        try {
            boolean isDeleted = trash.delete(entry.number());
            if (isDeleted) {
                host.journal.forget(entry.number());
                host.log.logLimited(
                        level,
                        "The replica of group '{}' (cluster {}) was deleted from the trash, because {}.",
                        entry.group(),
                        entry.cluster(),
                        cause);
            }
        } catch (IOException e) {
            reportFailure(e);
        }
    }

    private void tidy() {
        try {
            trash.tidy();
        } catch (IOException e) {
            reportFailure(e);
        }
    }

    private void reportFailure(IOException cause) {
        host.log.logLimited(Level.WARN, "The trash could not be updated: {}", Failures.messageOf(cause));
    }

    private long monotonicMs() {
        return TimeUnit.NANOSECONDS.toMillis(loop.nanoTime());
    }

    void close() {
        loop.close();
    }
}
