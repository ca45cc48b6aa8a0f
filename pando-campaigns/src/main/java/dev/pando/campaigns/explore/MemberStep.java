package dev.pando.campaigns.explore;

import dev.pando.core.CoreOptions;
import dev.pando.core.Event;
import dev.pando.core.Outcome;
import dev.pando.core.RaftCore;
import dev.pando.core.Ready;
import dev.pando.core.Ready.Persist;
import dev.pando.core.Role;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies one {@link Action} to a copy of a member, producing a new member state. Single use.
 *
 * <p>All output of an event is drained from the Raft core immediately, so none stays pending. Time is not part of the
 * state: it passes only within an action, for as long as that action needs.
 */
final class MemberStep {
    /** A seed whose first randomized timeout is the longest, so an election timeout can pass without a campaign. */
    static final long RANDOM_SEED = 1;

    private final Cluster cluster;
    private final Logs logs;
    private final ExploredMember before;
    private RaftCore core;
    private DiskState disk;
    private int log;
    private final List<Write> writes;
    private final List<Ready.Load> loads;

    /** The log covered by the snapshot that arrived in this step. */
    private int fetched = Logs.EMPTY;

    private final List<Message> sent = new ArrayList<>();

    /** The index that a read has received in this step; 0 if none has. */
    private long readIndex;

    MemberStep(Cluster cluster, ExploredMember before) {
        this.cluster = cluster;
        logs = cluster.logs;
        this.before = before;
        core = before.core.copy();
        disk = before.disk;
        log = before.log;
        writes = new ArrayList<>(before.writes);
        loads = new ArrayList<>(before.loads);
    }

    void step(Event event) {
        core.step(event);
    }

    /** Begins a follower's read if its request confirms the leadership. Otherwise it would be an ordinary read. */
    void forwardedRead(MemberId sender, long term) {
        if (core.isConfirmedBy(sender, term)) {
            core.step(new Event.ConfirmedRead(0));
        }
    }

    /** Advances time by an election timeout, with no messages received. */
    void passElectionTimeout() {
        for (int i = 0; i < cluster.options.electionTicks(); i++) {
            core.step(new Event.Tick());
        }
    }

    /** Advances time until the member campaigns. Changes nothing if it never does. */
    void passUntilCampaign() {
        long term = core.term();
        Role role = core.role();
        CoreOptions options = cluster.options;
        for (int i = 0; i < 3 * options.electionTicks() && core.term() == term; i++) {
            core.step(new Event.Tick());
            if (core.role() == Role.PRE_CANDIDATE && role != Role.PRE_CANDIDATE) {
                return;
            }
        }
        if (core.term() == term) {
            core = before.core.copy();
        }
    }

    /** Completes some writes with one fsync, sends the messages that waited for them, and notifies the Raft core. */
    void finishWrites(int count) {
        long lastIndex = 0;
        long lastTerm = 0;
        for (int i = 0; i < count || (!writes.isEmpty() && writes.get(0).persist() == null); i++) {
            Write write = writes.remove(0);
            Persist persist = write.persist();
            if (persist != null) {
                disk = disk.write(logs, write, persist);
                SnapshotPoint restart = persist.restart();
                if (restart != null) {
                    lastIndex = restart.index();
                    lastTerm = restart.term();
                }
            }
            send(write.messages());
            if (persist != null && !persist.entries().isEmpty()) {
                LogEntry last = persist.entries().get(persist.entries().size() - 1);
                lastIndex = last.index();
                lastTerm = last.term();
            }
        }
        core.step(new Event.Persisted(disk.hardState(), lastIndex, lastTerm));
    }

    /** Takes a snapshot at the highest possible index and compacts the log up to it. */
    void compact() {
        int index = compactableIndex(before);
        disk = disk.compacted(index);
        core.step(new Event.Compacted(index));
    }

    /** Returns the highest index that is both committed and durable. */
    static int compactableIndex(ExploredMember member) {
        return (int) Math.min(member.core.commitIndex(), member.core.durableIndex());
    }

    /** Delivers a fetched snapshot that covers the given log. */
    void fetched(int covered) {
        fetched = covered;
        core.step(new Event.SnapshotFetched(logs.point(covered)));
    }

    void finishLoad() {
        Ready.Load load = loads.remove(0);
        List<LogEntry> entries = new ArrayList<>();
        int bytes = 0;
        boolean isThere = load.fromIndex() > disk.base();
        for (long index = load.fromIndex(); isThere && index <= logs.length(disk.log()); index++) {
            LogEntry entry = logs.entry(disk.log(), index);
            bytes += entry.length();
            if (!entries.isEmpty() && bytes > load.maxBytes()) {
                break;
            }
            entries.add(entry);
        }
        core.step(new Event.Loaded(load.follower(), load.fromIndex(), entries));
    }

    /** Returns the number of ways in which a crash can tear the oldest write. Some have the same result. */
    static int waysToTear(ExploredMember member) {
        Persist persist = member.writes.isEmpty() ? null : member.writes.get(0).persist();
        return persist == null ? 1 : 2 + persist.entries().size();
    }

    /**
     * Crashes and restarts the member. A completed but unreported write is modelled as a write that completes before
     * the crash and whose messages never arrive. Downtime is modelled as late messages.
     *
     * @param torn how much of the oldest write is durable: 0 for nothing, 1 for the term and vote, otherwise also the
     *     log restart, the truncation and {@code torn - 2} entries
     */
    void crash(int torn) {
        Write write = before.writes.isEmpty() ? null : before.writes.get(0);
        Persist persist = write == null ? null : write.persist();
        if (write != null && persist != null && torn > 0) {
            disk = disk.withHardState(persist);
            disk = torn == 1 ? disk : disk.withEntries(logs, write, persist, torn - 2);
        }
        writes.clear();
        loads.clear();
        log = disk.log();
        core = cluster.start(core.self(), disk);
    }

    /** Drains the core's output and returns the resulting member state. */
    ExploredMember finish() {
        if (cluster.bounds.announces()) {
            core.followers().forEach(follower -> core.step(new Event.Awaited(follower.member(), Long.MAX_VALUE)));
        }
        if (core.hasReady()) {
            drain(core.ready());
        }
        return new ExploredMember(core.copyWithTimerStarted(RANDOM_SEED), disk, log, writes, loads);
    }

    private void drain(Ready ready) {
        Persist persist = ready.persist();
        int covered = persist != null && persist.restart() != null ? fetched : Logs.EMPTY;
        if (persist != null) {
            LocalProperties.truncatesNothingCommitted(before, persist);
            int whole = covered == Logs.EMPTY ? log : covered;
            int kept = persist.truncateFrom() == 0 ? whole : logs.prefix(whole, persist.truncateFrom() - 1);
            log = logs.append(kept, persist.entries());
        }
        LocalProperties.committedIsInTheLog(logs, log, ready);
        send(ready.messages());
        boolean hasToWait = persist != null || !writes.isEmpty();
        if (!hasToWait) {
            send(ready.messagesAfterPersist());
        } else if (persist != null || !ready.messagesAfterPersist().isEmpty()) {
            writes.add(new Write(persist, covered, ready.messagesAfterPersist()));
        }
        loads.addAll(ready.loads());
        for (Outcome outcome : ready.outcomes()) {
            if (outcome instanceof Outcome.ReadIndex read) {
                readIndex = read.index();
            }
        }
    }

    private void send(List<Message> messages) {
        messages.forEach(message -> LocalProperties.sentOnlyWhenDurable(logs, core.term(), log, disk, message));
        sent.addAll(messages);
    }

    long readIndex() {
        return readIndex;
    }

    List<Message> sent() {
        return sent;
    }
}
