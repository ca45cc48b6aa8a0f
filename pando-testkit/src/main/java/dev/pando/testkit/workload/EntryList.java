package dev.pando.testkit.workload;

import dev.pando.CompactedException;
import dev.pando.Entry;
import dev.pando.Member;
import dev.pando.MemberEvent;
import dev.pando.RaftException;
import dev.pando.Snapshot;
import dev.pando.core.entry.InvalidEntryException;
import dev.pando.core.entry.LogEntry;
import dev.pando.testkit.Violation;
import dev.pando.testkit.world.SimulatedMachine;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;

/**
 * A subscriber that collects all entries that a member delivers, and checks that they arrive in order, exactly once and
 * without gaps. Its state is the entries themselves, so its snapshot shows exactly what it received. It starts from the
 * member's snapshot if there is one, and does so again whenever it falls behind compaction.
 */
final class EntryList implements Flow.Subscriber<Entry> {
    /** The id of the Raft group that the members run. */
    private static final long GROUP = 0;

    private final Member member;
    private final Executor executor;
    private final Reader reader;
    private final List<Entry> entries = new ArrayList<>();

    /** Whether the initial snapshot could not be read. */
    private boolean isWithoutSnapshot;

    /** Consumes the collected entries. */
    interface Reader {
        /** Called with the next entry, after it has been added to the list. */
        void next(Entry entry);

        /** Called when the list has been replaced from a snapshot. */
        default void restored(List<Entry> all) {}

        /** Called when the member has compacted the next entry away. */
        default void fellBehind() {}
    }

    private EntryList(Member member, Executor executor, Reader reader) {
        this.member = member;
        this.executor = executor;
        this.reader = reader;
    }

    static EntryList of(Member member, Executor executor, Reader reader) {
        EntryList list = new EntryList(member, executor, reader);
        list.begin();
        member.onEvent(event -> {
            if (event.kind() == MemberEvent.Kind.MENDED || event.kind() == MemberEvent.Kind.SNAPSHOT_RECEIVED) {
                executor.execute(list::beginAgain);
            }
        });
        return list;
    }

    private void beginAgain() {
        if (isWithoutSnapshot) {
            isWithoutSnapshot = false;
            begin();
        }
    }

    private void begin() {
        try (Snapshot snapshot = member.log().snapshot().orElse(null)) {
            if (snapshot != null) {
                restore(snapshot);
            }
        } catch (RaftException e) {
            isWithoutSnapshot =
                    true; // it is corrupt and will be replaced, or the member stops and its owner is notified
            return;
        }
        member.log().publisher(entries.size() + 1L, executor).subscribe(this);
    }

    private void restore(Snapshot snapshot) {
        List<Entry> restored = new ArrayList<>();
        for (byte[] event : snapshot) {
            restored.add(decode(event));
        }
        if (restored.size() != snapshot.index() || restored.size() < entries.size()) {
            throw new Violation(
                    "SnapshotOfPrograms",
                    member.self() + " has a snapshot up to " + snapshot.index() + " with " + restored.size()
                            + " entries, for an application that has " + entries.size());
        }
        entries.clear();
        entries.addAll(restored);
        reader.restored(entries);
    }

    private static Entry decode(byte[] event) {
        try {
            return new Entry(LogEntry.decode(GROUP, event, 0, event.length));
        } catch (InvalidEntryException e) {
            throw new Violation("SnapshotOfPrograms", "a snapshot event is corrupt: " + e.getMessage(), e);
        }
    }

    /** Returns the snapshot content: one event per entry. */
    List<byte[]> snapshot() {
        List<byte[]> events = new ArrayList<>(entries.size());
        for (Entry entry : entries) {
            ByteBuffer event = ByteBuffer.allocate(entry.encoded().length());
            entry.encoded().writeTo(event);
            events.add(event.array());
        }
        return events;
    }

    List<Entry> entries() {
        return entries;
    }

    /** Throws a {@link Violation} unless the machine received exactly the committed entries. */
    static void checkIsSame(SimulatedMachine machine, List<Entry> given, List<LogEntry> committed) {
        for (LogEntry entry : committed) {
            boolean isSame = entry.index() <= given.size()
                    && given.get((int) entry.index() - 1).encoded().equals(entry);
            if (!isSame) {
                throw new Violation("SameLog", machine + " did not receive the committed " + entry);
            }
        }
        if (given.size() != committed.size()) {
            throw new Violation("SameLog", machine + " received more entries than are committed");
        }
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
        subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(Entry entry) {
        if (entry.index() != entries.size() + 1L) {
            throw new Violation(
                    "DeliveryToPrograms", entry + " was delivered, but the next index is " + (entries.size() + 1));
        }
        entries.add(entry);
        reader.next(entry);
    }

    @Override
    public void onError(Throwable failure) {
        if (failure instanceof CompactedException compacted) {
            if (compacted.snapshotIndex() <= entries.size()) {
                throw new Violation(
                        "DeliveryToPrograms",
                        entries.size() + 1 + " is said to be covered by a snapshot up to " + compacted.snapshotIndex());
            }
            reader.fellBehind();
            begin();
        } // otherwise the member has stopped, and its owner has been given the cause
    }

    @Override
    public void onComplete() {
        throw new Violation(
                "DeliveryToPrograms", "the log stream of " + member.self() + " completed, but it must never end");
    }
}
