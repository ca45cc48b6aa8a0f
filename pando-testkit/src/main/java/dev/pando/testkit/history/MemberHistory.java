package dev.pando.testkit.history;

import dev.pando.core.HardState;
import dev.pando.core.RaftCore;
import dev.pando.core.Ready;
import dev.pando.core.Role;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.SnapshotStore;
import dev.pando.testkit.world.SimulatedMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The externally observed state of one member, across restarts. {@link ClusterHistory} updates it; observers only read
 * it.
 */
public final class MemberHistory {
    private final MemberId id;
    private final SimulatedMachine machine;

    /** The log as the Raft core sees it. The disk may lag behind. */
    final List<LogEntry> log = new ArrayList<>();

    /** The entries that the last {@link Ready.Persist} truncated. */
    private List<LogEntry> lastTruncated = List.of();

    /** The configuration entries in {@link #log}. */
    private final ArrayDeque<LogEntry> configurations = new ArrayDeque<>();

    /** The entries that the store has reported durable, across restarts. */
    final List<LogEntry> durable = new ArrayList<>();

    /**
     * The durable index before the last write, and ({@link #markedIndex}) before the one preceding it. Later sync marks
     * follow those entries.
     */
    private long durableBeforeLast;

    private long markedIndex;

    /**
     * The start indexes of requested truncations that may not be durable yet. After a crash, each may or may not have
     * happened.
     */
    final List<Long> pendingTruncations = new ArrayList<>();

    HardState durableHardState = HardState.INITIAL;

    /** The Raft core, while the process runs. */
    @Nullable RaftCore core;

    /** The log store, while the process runs. */
    @Nullable LogStore store;

    /** The commit index at the last Ready, or at startup. */
    long reportedCommit;

    /** The last index delivered to listeners since startup. */
    long applied;

    /** Whether the member has been leader at any time since its last Ready. */
    boolean hasLed;

    /** The term in which the member was leader at its last Ready, or 0. */
    long ledAtLastReady;

    /** The member's term at its last Ready, or at startup. */
    long termAtLastReady;

    /** The latest term in which the member was leader, or 0. */
    long lastLedTerm;

    /**
     * Whether the disk was wiped or corrupted. The member may then lose durable data, provided that it reports this.
     */
    boolean damaged;

    /** The index up to which the last repair discarded the log. The corrupt data may still be on disk. */
    long discardedIndex;

    /**
     * Whether the stored term and vote were lost. The member restarts with new ones, and its votes for itself no longer
     * count.
     */
    boolean voteLost;

    MemberHistory(MemberId id, SimulatedMachine machine) {
        this.id = id;
        this.machine = machine;
    }

    public MemberId id() {
        return id;
    }

    public SimulatedMachine machine() {
        return machine;
    }

    public boolean isUp() {
        return core != null;
    }

    /** Returns the Raft core. The member must be up. */
    public RaftCore core() {
        return Objects.requireNonNull(core, "The member is down.");
    }

    /** Reads all entries after {@link #baseIndex} from disk. The member must be up. */
    public List<LogEntry> stored() throws IOException {
        LogStore open = Objects.requireNonNull(store, "The member is down.");
        List<LogEntry> entries = new ArrayList<>();
        long next = open.baseIndex() + 1;
        while (next <= open.lastIndex()) {
            entries.addAll(open.read(next, open.lastIndex(), Integer.MAX_VALUE));
            next = open.baseIndex() + 1 + entries.size();
        }
        return entries;
    }

    /** Returns whether a read has failed at a corrupt entry that a repair discarded, and a restart brought back. */
    public boolean hasDiscarded(IOException failure) {
        return failure instanceof CorruptLogException corruption
                && corruption.index() > 0
                && corruption.index() <= discardedIndex;
    }

    /** Returns the index up to which the stored log is compacted. The member must be up. */
    public long baseIndex() {
        return Objects.requireNonNull(store, "The member is down.").baseIndex();
    }

    /** Returns the current snapshot; null if there is none, or the member is down. */
    public SnapshotStore.@Nullable Snapshot snapshot() {
        return store == null ? null : store.snapshots().current();
    }

    /** Returns an entry's term from the Raft core, or from the history if it was compacted. The member must be up. */
    public long termInCore(long index) {
        boolean isDropped = index > 0 && index < core().baseIndex();
        return isDropped ? log.get((int) index - 1).term() : index == 0 ? 0 : core().termAt(index);
    }

    public boolean leads() {
        return core != null && core.role() == Role.LEADER;
    }

    /** Returns whether the member is leader or has been since its last Ready. */
    public boolean hasLed() {
        return hasLed || leads();
    }

    /** Returns the term in which the member was leader at its last Ready, or 0. */
    public long ledAtLastReady() {
        return ledAtLastReady;
    }

    /** Returns the member's term at its last Ready, or at startup. */
    public long termAtLastReady() {
        return termAtLastReady;
    }

    /** Returns the latest term in which the member was leader, across restarts, or 0. */
    public long lastLedTerm() {
        return lastLedTerm;
    }

    /** Returns the log as the Raft core sees it. */
    public List<LogEntry> log() {
        return log;
    }

    /** Returns the entries that the last {@link Ready.Persist} truncated. */
    public List<LogEntry> lastTruncated() {
        return lastTruncated;
    }

    /** Returns the entries that the store has reported durable, across restarts. */
    public List<LogEntry> durable() {
        return durable;
    }

    /** Returns how much of {@link #durable} must survive a crash now: all but what a pending truncation may remove. */
    public long firmIndex() {
        long firm = durable.size();
        for (long cut : pendingTruncations) {
            firm = Math.min(firm, cut - 1);
        }
        return firm;
    }

    /** Returns the last durable index that a later write's sync mark follows, so that corruption is detectable. */
    public long markedIndex() {
        return Math.min(markedIndex, firmIndex());
    }

    void writing() {
        markedIndex = durableBeforeLast;
        durableBeforeLast = durable.size();
    }

    void resetWriteMarks() {
        markedIndex = 0;
        durableBeforeLast = 0;
    }

    public HardState durableHardState() {
        return durableHardState;
    }

    /** Returns the commit index at the last Ready, or at startup. */
    public long reportedCommit() {
        return reportedCommit;
    }

    /** Returns the file on which a write or fsync has failed since startup, or null. */
    public @Nullable Path failed() {
        return machine.disk().failed();
    }

    /** Returns the last index applied since startup. */
    public long applied() {
        return applied;
    }

    public boolean isDamaged() {
        return damaged;
    }

    /**
     * Returns whether the stored term and vote were lost since the last start. Any candidacy of the member ended with
     * its process.
     */
    public boolean hasLostItsVote() {
        return voteLost;
    }

    /** Returns whether an entry with this index and term is durable. Always true for index 0. */
    public boolean holds(long index, long term) {
        return index == 0
                || (index <= durable.size() && durable.get((int) index - 1).term() == term);
    }

    void mirror(Ready.@Nullable Persist persist) {
        if (persist == null) {
            return;
        }
        if (persist.restart() == null) {
            lastTruncated = List.of();
        }
        if (persist.truncateFrom() != 0) {
            lastTruncated = List.copyOf(log.subList((int) persist.truncateFrom() - 1, log.size()));
            pendingTruncations.add(persist.truncateFrom());
            while (!configurations.isEmpty() && configurations.getLast().index() >= persist.truncateFrom()) {
                configurations.removeLast();
            }
        }
        append(persist, log);
        noteConfigurations(persist.entries());
    }

    /** Restarts the log from a snapshot, which covers the given committed entries. */
    void restart(List<LogEntry> covered) {
        int same = 0;
        while (same < log.size() && same < covered.size() && log.get(same).equals(covered.get(same))) {
            same++;
        }
        lastTruncated = List.copyOf(log.subList(same, log.size()));
        pendingTruncations.add(same + 1L);
        begin(covered);
    }

    /** Sets the log with which the Raft core starts. */
    void begin(List<LogEntry> found) {
        log.clear();
        log.addAll(found);
        configurations.clear();
        noteConfigurations(found);
    }

    private void noteConfigurations(List<LogEntry> entries) {
        entries.stream().filter(entry -> entry.kind() == EntryKind.CONFIG).forEach(configurations::add);
    }

    /** Returns the last configuration entry at or before an index, or null. */
    public @Nullable LogEntry configuration(long upTo) {
        Iterator<LogEntry> latestFirst = configurations.descendingIterator();
        while (latestFirst.hasNext()) {
            LogEntry configuration = latestFirst.next();
            if (configuration.index() <= upTo) {
                return configuration;
            }
        }
        return null;
    }

    static void append(Ready.@Nullable Persist persist, List<LogEntry> to) {
        if (persist == null) {
            return;
        }
        if (persist.truncateFrom() != 0) {
            to.subList((int) persist.truncateFrom() - 1, to.size()).clear();
        }
        to.addAll(persist.entries());
    }

    @Override
    public String toString() {
        return machine + (core == null ? " (down)" : " (" + core + ")");
    }
}
