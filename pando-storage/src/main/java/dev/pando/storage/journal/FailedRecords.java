package dev.pando.storage.journal;

import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.journal.MarkFile.Mark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Preserves the records of failed replicas, whose files may not hold them, by {@linkplain SetAside setting them aside}.
 * If that fails, as on a full disk, the journal is <i>suspended</i>: it holds those records where they are, the mark
 * voids all others, and the healthy replicas use their own fsyncs. Guarded by the {@link Checkpointer}'s monitor.
 */
final class FailedRecords {
    private final Path directory;
    private final List<SharedFile> files;
    private final MarkFile marks;
    private final JournalOptions options;
    private final Map<Long, LiveFiles> replicas;
    private final JournalWriter writer;
    private final SetAside setAside;

    /** Why records could not be set aside; null unless the journal is suspended. */
    private @Nullable IOException copyFailure;

    FailedRecords(
            Disk disk,
            Path directory,
            List<SharedFile> files,
            MarkFile marks,
            JournalOptions options,
            Map<Long, LiveFiles> replicas,
            JournalWriter writer) {
        this.directory = directory;
        this.files = files;
        this.marks = marks;
        this.options = options;
        this.replicas = replicas;
        this.writer = writer;
        this.setAside = new SetAside(disk, directory);
    }

    boolean isSuspended() {
        return copyFailure != null;
    }

    /** Returns whether the journal is suspended for this replica's records. */
    boolean holds(long replica) {
        return marks.mark().held().contains(replica);
    }

    /** Returns true if the retired generation may be recycled. Otherwise the journal is now suspended. */
    boolean setAsideOrSuspend(BatchQueue.Retired retired) throws IOException {
        Set<Long> failed = select(retired.replicas(), LiveFiles::hasFailed);
        try {
            copy(failed, List.of(marks.mark().first()), retired.endSequence());
            return true;
        } catch (IOException e) {
            suspend(e);
            return false;
        }
    }

    private void suspend(IOException cause) throws IOException {
        Set<Long> withRecords = writer.suspend();
        writer.commit(writer.lastSequence());
        replicas.values().forEach(replica -> replica.all().forEach(replica::sync));
        Set<Long> failed = select(withRecords, LiveFiles::hasFailed);
        if (failed.size() > MarkFile.MAX_HELD) {
            throw cause;
        }
        marks.hold(failed);
        replicas.values().forEach(replica -> replica.closeBefore(Long.MAX_VALUE));
        copyFailure = cause;
        options.notices()
                .warn(
                        "{} Until then, each group uses its own fsyncs.",
                        describe().getMessage());
    }

    /** Ends the suspension if the records can be set aside now, or their replicas have been deleted. */
    void tryResume() throws IOException {
        Mark old = marks.mark();
        long endSequence = writer.lastSequence() + 1;
        try {
            copy(select(old.held(), replica -> true), List.of(old.first(), old.second()), endSequence);
        } catch (IOException e) {
            copyFailure = e;
            return;
        }
        Mark next = new Mark(successor(old.first()), successor(old.second()), endSequence, false);
        marks.advance(next);
        writer.resume(next);
        copyFailure = null;
        options.notices().info("The journal in {} is in use again.", directory);
    }

    private Generation successor(Generation old) {
        return new Generation(old.number() + Generation.FILES, options.random().getAsLong(), old.bytes());
    }

    /** Returns why the journal is suspended. */
    StorageException describe() {
        return new StorageException(
                "The journal in " + directory + " is suspended, because it holds writes of a failed replica that could"
                        + " not be copied: " + copyFailure + ". No data is lost. Free disk space or fix the disk, then"
                        + " resume the replica.",
                Objects.requireNonNull(copyFailure));
    }

    /** Returns the replicas among these that exist and meet a condition. */
    private Set<Long> select(Set<Long> numbers, Predicate<LiveFiles> condition) {
        Set<Long> selected = new TreeSet<>();
        for (long number : numbers) {
            LiveFiles replica = replicas.get(number);
            if (replica != null && condition.test(replica)) {
                selected.add(number);
            }
        }
        return selected;
    }

    private void copy(Set<Long> failed, List<Generation> generations, long endSequence) throws IOException {
        if (failed.isEmpty()) {
            return;
        }
        JournalReader reader = new JournalReader(marks.mark().sequence(), failed::contains);
        for (Generation generation : generations) {
            int index = generation.file();
            reader.scan(files.get(index).forReading(), Generation.path(directory, index), generation);
        }
        reader.finishAt(endSequence);
        for (long replica : failed) {
            ReplicaChanges changes = setAside.read(replica);
            reader.addTo(changes, replica);
            setAside.write(replica, changes);
        }
        setAside.sync();
        writer.report(JournalEvent.SET_ASIDE);
    }
}
