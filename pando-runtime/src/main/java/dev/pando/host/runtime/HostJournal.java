package dev.pando.host.runtime;

import dev.pando.InvalidDataException;
import dev.pando.StorageFailedException;
import dev.pando.internal.Failures;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.LoopKind;
import dev.pando.storage.StorageException;
import dev.pando.storage.host.HostDirectory;
import dev.pando.storage.host.ReplicaRecord;
import dev.pando.storage.journal.Journal;
import dev.pando.storage.journal.JournalOptions;
import dev.pando.storage.journal.JournaledDisk;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/** Runs a host's {@link Journal} on the host's loops. An ephemeral host has none. Thread-safe. */
final class HostJournal {
    private final HostDirectory directory;
    private final HostLogger log;
    private final @Nullable Journal journal;
    private final List<EventLoop> loops;

    private HostJournal(HostDirectory directory, HostLogger log, @Nullable Journal journal, List<EventLoop> loops) {
        this.directory = directory;
        this.log = log;
        this.journal = journal;
        this.loops = loops;
    }

    static HostJournal none(HostDirectory directory, HostLogger log) {
        return new HostJournal(directory, log, null, List.of());
    }

    /**
     * Replays the journal on the calling thread, and opens it.
     *
     * @param fail stops the host
     */
    static HostJournal open(
            Environment environment, HostDirectory directory, HostLogger log, Consumer<Throwable> fail) {
        EventLoop commits = environment.loop(LoopKind.LOG_WRITER, "pando-host-journal-writer", fail);
        EventLoop checkpoints = environment.loop(LoopKind.DISK, "pando-host-checkpoint-filler", fail);
        List<EventLoop> loops = List.of(commits, checkpoints);
        JournalOptions options = new JournalOptions(
                environment.journalFileBytes(),
                commits,
                checkpoints,
                task -> checkpoints.schedule(JournalOptions.CHECKPOINT_DELAY_NANOS, task),
                commits::nanoTime,
                environment::random,
                log,
                e -> fail.accept(new StorageFailedException("The host has stopped. " + Failures.messageOf(e), e)),
                environment::observe);
        try {
            return new HostJournal(directory, log, Journal.open(environment.disk(), directory, options), loops);
        } catch (IOException e) {
            loops.forEach(EventLoop::close);
            throw new InvalidDataException(Failures.messageOf(e), e);
        }
    }

    /** Returns the disk of a replica with the built-in log; null if there is no journal. */
    @Nullable JournaledDisk diskOf(ReplicaRecord replica) {
        return journal == null ? null : journal.disk(replica);
    }

    /** Durably deletes the directory of a replica that is not running, and what the journal holds for it. */
    void deleteFiles(ReplicaRecord replica) throws IOException {
        if (journal == null) {
            directory.deleteFiles(replica, directory.replicaDisk());
        } else {
            journal.deleteFiles(replica);
        }
    }

    /** See {@link Journal#flush}. */
    void flush(ReplicaRecord replica) throws IOException {
        if (journal != null) {
            journal.flush(replica);
        }
    }

    /** See {@link Journal#forget}. */
    void forget(long replica) throws IOException {
        if (journal != null) {
            journal.forget(replica);
        }
    }

    /** Returns how long the oldest write has waited for its commit; 0 if none is waiting. */
    long waitingNanos() {
        return journal == null ? 0 : journal.waitingNanos();
    }

    Journal.Counts counts() {
        return journal == null ? new Journal.Counts(0, 0, 0) : journal.counts();
    }

    void checkInPlace() throws StorageException {
        if (journal != null) {
            journal.checkInPlace();
        }
    }

    /** Runs the last checkpoint on the calling thread. The replicas must have stopped. */
    void close() {
        loops.forEach(EventLoop::close);
        try {
            if (journal != null) {
                journal.close();
            }
        } catch (IOException e) {
            log.log(
                    Level.WARN,
                    null,
                    "The journal was not closed cleanly, so the next start replays it: {}",
                    Failures.messageOf(e));
        }
    }
}
