package dev.pando.testkit.history;

import dev.pando.core.Event;
import dev.pando.core.HardState;
import dev.pando.core.RaftCore;
import dev.pando.core.Ready;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message;
import dev.pando.runtime.env.CoreObserver;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.SnapshotStore;
import dev.pando.testkit.Violation;
import dev.pando.testkit.world.SimulatedMachine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Records what the members of a run have logged, made durable and committed, through each member's
 * {@link CoreObserver}. Observers are notified of each step, before or after it is recorded, as documented in
 * {@link Observer}.
 */
public final class ClusterHistory {
    private static final int READ_ENTRIES = 100;

    private final TreeMap<MemberId, MemberHistory> members = new TreeMap<>();
    private final List<Observer> observers = new ArrayList<>();
    private final Consumer<Violation> onViolation;

    /** Machines whose disk has been corrupted. */
    private final Set<SimulatedMachine> suspects = new HashSet<>();

    /** The longest log prefix that any member has known to be committed. Append-only. */
    private final List<LogEntry> committed = new ArrayList<>();

    /**
     * Creates an empty history.
     *
     * @param onViolation receives the violations that observers find; must not throw, because members' code calls it
     */
    public ClusterHistory(Consumer<Violation> onViolation) {
        this.onViolation = onViolation;
    }

    public void add(Observer observer) {
        observers.add(observer);
    }

    public Collection<MemberHistory> members() {
        return Collections.unmodifiableCollection(members.values());
    }

    /** Returns the member's history, or null if it has never run. */
    public @Nullable MemberHistory member(MemberId id) {
        return members.get(id);
    }

    /** Returns the longest log prefix that any member has known to be committed. */
    public List<LogEntry> committed() {
        return Collections.unmodifiableList(committed);
    }

    /** Returns the length of the committed prefix. */
    public long committedIndex() {
        return committed.size();
    }

    /** Returns the member that runs or last ran on a machine, or null if there is none. */
    public @Nullable MemberHistory on(SimulatedMachine machine) {
        MemberHistory last = null;
        for (MemberHistory member : members.values()) {
            if (member.machine() == machine && (last == null || member.isUp() || !member.isDamaged())) {
                last = member;
            }
        }
        return last;
    }

    /** Records that data on a machine was corrupted and may be unreadable. */
    public void suspect(SimulatedMachine machine) {
        suspects.add(machine);
    }

    /** Records a log repair. The log is as it was before, except that uncommitted entries may now be a leader's. */
    public void repaired(SimulatedMachine machine) {
        MemberHistory member = on(machine);
        if (member != null) {
            repaired(member);
        }
    }

    /** Like {@link #repaired(SimulatedMachine)}, for a machine that may have had several members. */
    public void repaired(MemberHistory member) {
        int same = Math.min(member.durable.size(), committed.size());
        while (same > 0 && !member.durable.get(same - 1).equals(committed.get(same - 1))) {
            same--;
        }
        member.pendingTruncations.add(same + 1L);
    }

    /** Records that all copies of the term and vote on a machine are corrupt. */
    public void voteLost(SimulatedMachine machine) {
        MemberHistory member = on(machine);
        if (member != null) {
            member.voteLost = true;
        }
    }

    /** Records an online repair: data was either restored, or discarded because a snapshot covers it. */
    public void repairedOnline(SimulatedMachine machine) {
        MemberHistory member = on(machine);
        if (member == null || member.store == null) {
            return;
        }
        SnapshotStore.Snapshot snapshot = member.store.snapshots().current();
        if (snapshot != null && snapshot.point().index() == member.store.baseIndex()) { // as after discarding
            member.discardedIndex =
                    Math.max(member.discardedIndex, snapshot.point().index());
        }
    }

    /** Records that the machine no longer has corrupt data. */
    public void markIntact(SimulatedMachine machine) {
        suspects.remove(machine);
    }

    /** Returns whether the machine may have undetected corruption. */
    public boolean isSuspect(SimulatedMachine machine) {
        return suspects.contains(machine);
    }

    /** Records that a member's data is or may be lost, so that its durable state is no longer relied on. */
    public void damaged(SimulatedMachine machine) {
        for (MemberHistory member : members.values()) {
            if (member.machine() == machine) {
                member.damaged = true;
            }
        }
    }

    /** Records that a machine's process has ended. */
    public void ended(SimulatedMachine machine) {
        for (MemberHistory member : members.values()) {
            if (member.machine() == machine && member.isUp()) {
                notifyObservers(observer -> observer.beforeProcessEnd(member));
                member.core = null;
                member.store = null;
            }
        }
    }

    /** Runs the checks that are too expensive for every step. */
    public void scan() {
        notifyObservers(Observer::scan);
    }

    /** Returns an observer that records the actions of this machine's member. */
    public CoreObserver coreObserver(SimulatedMachine machine) {
        return new ProcessObserver(machine);
    }

    private void notifyObservers(Consumer<Observer> callback) {
        for (Observer observer : observers) {
            try {
                callback.accept(observer);
            } catch (Violation violation) {
                onViolation.accept(violation);
            }
        }
    }

    /** Records the actions of one member process. */
    private final class ProcessObserver implements CoreObserver {
        private final SimulatedMachine machine;
        private @Nullable MemberHistory known;

        /** Corruption that an earlier process left unrepaired, or null if none was encountered. */
        private @Nullable CorruptLogException discardedCorruption;

        ProcessObserver(SimulatedMachine machine) {
            this.machine = machine;
        }

        private MemberHistory member() {
            MemberHistory member = known;
            if (member == null) {
                throw new IllegalStateException("A member event was reported before the member started.");
            }
            return member;
        }

        @Override
        public void onStart(RaftCore core, LogStore store) {
            MemberHistory member = members.computeIfAbsent(core.self(), id -> new MemberHistory(id, machine));
            known = member;
            member.core = core;
            member.store = store;
            List<LogEntry> found = readAll(store, member);
            HardState hardState = store.recoveredHardState();
            notifyObservers(observer -> observer.onStart(member, hardState, found));
            member.voteLost = false;
            member.begin(found);
            member.durable.clear();
            member.durable.addAll(found);
            member.durableHardState = hardState;
            member.pendingTruncations.clear();
            member.resetWriteMarks();
            member.reportedCommit = core.commitIndex();
            member.applied = 0;
            member.hasLed = false;
            member.ledAtLastReady = 0;
            member.termAtLastReady = core.term();
        }

        @Override
        public void onSnapshotFetched(RaftCore core, MemberId from) {
            MemberHistory member = member();
            notifyObservers(observer -> observer.onSnapshotFetched(member, from));
        }

        @Override
        public void beforeSnapshotInstall(RaftCore core, SnapshotPoint point) {
            MemberHistory member = member();
            notifyObservers(observer -> observer.beforeSnapshotInstall(member, point));
            member.applied = point.index();
        }

        /**
         * Reads the whole log. A corrupt entry is detected only when the member reads it, so its original is used here.
         */
        private List<LogEntry> readAll(LogStore store, MemberHistory member) {
            List<LogEntry> entries = new ArrayList<>(prefix(member, store.baseIndex()));
            while (entries.size() < store.lastIndex()) {
                long next = entries.size() + 1L;
                try {
                    entries.addAll(store.read(next, next + READ_ENTRIES, Integer.MAX_VALUE));
                } catch (IOException damaged) {
                    entries.add(readOne(store, next, member));
                }
            }
            return entries;
        }

        /** Returns the committed prefix that a snapshot covers. A snapshot of uncommitted entries is a violation. */
        private List<LogEntry> prefix(MemberHistory member, long index) {
            if (index > committed.size()) {
                onViolation.accept(new Violation(
                        "SnapshotIsCommitted",
                        member + " has a snapshot up to " + index + ", but only " + committed.size()
                                + " entries were ever committed"));
            }
            return committed.subList(0, (int) Math.min(index, committed.size()));
        }

        private LogEntry readOne(LogStore store, long index, MemberHistory member) {
            try {
                return store.read(index, index, Integer.MAX_VALUE).get(0);
            } catch (IOException unreadable) {
                if (!member.isDamaged() && !suspects.contains(machine) && !isDiscarded(unreadable, index, member)) {
                    onViolation.accept(
                            new Violation("DurableIsFound", member + " cannot read back entry " + index, unreadable));
                }
                // The first entries of a failed batch may be durable in the previous segment without having been
                // acknowledged.
                List<LogEntry> written = index <= member.durable.size() ? member.durable : member.log;
                return written.get((int) index - 1);
            }
        }

        /** Discarded corruption also blocks reads of later entries, until the member has examined that segment. */
        private boolean isDiscarded(IOException unreadable, long index, MemberHistory member) {
            if (!(unreadable instanceof CorruptLogException damage)) {
                return false;
            }
            if (index <= member.discardedIndex) {
                discardedCorruption = damage;
            }
            return discardedCorruption != null
                    && discardedCorruption.file().equals(damage.file())
                    && discardedCorruption.offset() == damage.offset();
        }

        @Override
        public void beforeStep(RaftCore core, Event event) {
            MemberHistory member = member();
            member.hasLed |= member.leads();
            notifyObservers(observer -> observer.beforeStep(member, event));
        }

        @Override
        public void onReady(RaftCore core, Ready ready) {
            MemberHistory member = member();
            Ready.Persist persist = ready.persist();
            SnapshotPoint restart = persist == null ? null : persist.restart();
            if (restart != null) {
                member.restart(prefix(member, restart.index()));
            }
            member.mirror(persist);
            notifyObservers(observer -> observer.onReady(member, ready));
            for (long index = committed.size() + 1L; index <= ready.commitIndex(); index++) {
                if (index > member.log.size()) {
                    break; // the commit index invariant has already reported this
                }
                LogEntry entry = member.log.get((int) index - 1);
                notifyObservers(observer -> observer.onCommit(member, entry));
                committed.add(entry);
            }
            member.reportedCommit = ready.commitIndex();
            member.hasLed = false;
            member.ledAtLastReady = member.leads() ? core.term() : 0;
            member.termAtLastReady = core.term();
            member.lastLedTerm = Math.max(member.lastLedTerm, member.ledAtLastReady);
        }

        @Override
        public void onPersisted(List<Ready.Persist> batch) {
            MemberHistory member = member();
            member.writing();
            for (Ready.Persist persist : batch) {
                notifyObservers(observer -> observer.onPersisted(member, persist));
                SnapshotPoint restart = persist.restart();
                if (restart != null) {
                    member.durable.clear();
                    member.durable.addAll(prefix(member, restart.index()));
                    member.pendingTruncations.remove(0);
                }
                MemberHistory.append(persist, member.durable);
                if (persist.truncateFrom() != 0) {
                    member.pendingTruncations.remove(0);
                }
                HardState hardState = persist.hardState();
                member.durableHardState = hardState == null ? member.durableHardState : hardState;
            }
        }

        @Override
        public void beforeSend(RaftCore core, Message message) {
            MemberHistory member = member();
            notifyObservers(observer -> observer.beforeSend(member, message));
        }

        @Override
        public void beforeLeaseRead(RaftCore core) {
            MemberHistory member = member();
            notifyObservers(observer -> observer.beforeLeaseRead(member));
        }

        @Override
        public void beforeApply(RaftCore core, List<LogEntry> entries) {
            MemberHistory member = member();
            notifyObservers(observer -> observer.beforeApply(member, entries));
            member.applied = entries.get(entries.size() - 1).index();
        }
    }
}
