package dev.pando.core.scenario;

import dev.pando.core.CoreOptions;
import dev.pando.core.Event;
import dev.pando.core.RaftCore;
import dev.pando.core.Ready;
import dev.pando.core.Ready.Persist;
import dev.pando.core.Role;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message;
import dev.pando.core.net.FakeDisk;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * One member of a {@link ScriptedCluster}: a Raft core and its disk, whose operations complete only when the script
 * says so. {@code pando explore} prints its counterexamples as scripts. For those to replay, each action must have the
 * same effect as in the testkit's {@code MemberStep}.
 */
final class ScriptedMember {
    static final long GROUP = 7;

    /** For {@link #crash}: no pending change of the log reaches the disk. */
    static final int LOG_UNCHANGED = -1;

    /** A seed whose first randomized timeout is the longest, so an election timeout can pass without a campaign. */
    private static final long SEED = 1;

    /** The entries covered by the longest snapshot that this member has fetched. */
    private final List<LogEntry> fetched = new ArrayList<>();

    final FakeDisk disk = new FakeDisk(fetched);

    /** Each Ready whose write or messages wait for the disk, oldest first. */
    final Deque<Ready> writes = new ArrayDeque<>();

    final Deque<Ready.Load> loads = new ArrayDeque<>();
    RaftCore core;

    private final CoreOptions options;

    /** The messages that an fsync has released since the last {@link #drain}. */
    private final List<Message> released = new ArrayList<>();

    /** Starts a member and lets an election timeout pass, because a member that has just started grants no votes. */
    ScriptedMember(CoreOptions options, MemberId id, Persist stored) {
        this.options = options;
        disk.write(stored);
        core = start(id);
        boolean isOnlyVoter =
                configuration().voters().size() == 1 && configuration().isVoter(id);
        if (isOnlyVoter) {
            return; // it would elect itself
        }
        for (int i = 0; i < options.electionTicks(); i++) {
            tick(1);
            restartTimer();
        }
    }

    private RaftCore start(MemberId id) {
        return new RaftCore(options, GROUP, id, disk.hardState, disk.stored(), SEED);
    }

    Configuration configuration() {
        return core.configuration().configuration();
    }

    void restartTimer() {
        core = core.copyWithTimerStarted(SEED);
    }

    void tick(int ticks) {
        for (int i = 0; i < ticks; i++) {
            core.step(new Event.Tick());
        }
    }

    /** Ticks until the member starts a pre-vote or an election, for at most three election timeouts. */
    void campaign() {
        long term = core.term();
        Role role = core.role();
        for (int i = 0; i < 3 * options.electionTicks() && core.term() == term; i++) {
            tick(1);
            if (core.role() == Role.PRE_CANDIDATE && role != Role.PRE_CANDIDATE) {
                return;
            }
        }
    }

    /** Completes the oldest writes, and releases the messages that waited for them. */
    void fsync(int count) {
        if (count < 1 || count > writes.size()) {
            throw new IllegalArgumentException("The member has " + writes.size() + " pending writes.");
        }
        boolean hasLogChanged = false;
        for (int i = 0; i < count || nextHasOnlyMessages(); i++) {
            Ready ready = writes.remove();
            Persist persist = ready.persist();
            if (persist != null) {
                disk.write(persist);
                hasLogChanged |= persist.restart() != null || !persist.entries().isEmpty();
            }
            released.addAll(ready.messagesAfterPersist());
        }
        int lastIndex = hasLogChanged ? disk.entries.size() : 0;
        long lastTerm = hasLogChanged ? disk.entries.get(lastIndex - 1).term() : 0;
        core.step(new Event.Persisted(disk.hardState, lastIndex, lastTerm));
    }

    /** Returns whether the oldest waiting Ready has no write of its own, and waited only for earlier ones. */
    private boolean nextHasOnlyMessages() {
        return !writes.isEmpty() && writes.element().persist() == null;
    }

    boolean hasDiskOperation() {
        return !writes.isEmpty() || !loads.isEmpty();
    }

    /** Completes the oldest write, or else the oldest read. */
    void completeDiskOperation() {
        if (writes.isEmpty()) {
            load();
        } else {
            fsync(1);
        }
    }

    /** Completes the oldest read of entries. */
    void load() {
        if (loads.isEmpty()) {
            throw new IllegalArgumentException("The member has no pending load.");
        }
        Ready.Load load = loads.remove();
        List<LogEntry> entries = new ArrayList<>();
        int bytes = 0;
        for (int index = (int) load.fromIndex(); index > disk.base && index <= disk.entries.size(); index++) {
            LogEntry entry = disk.entries.get(index - 1);
            bytes += entry.length();
            if (entries.isEmpty() || bytes <= load.maxBytes()) {
                entries.add(entry);
            }
        }
        core.step(new Event.Loaded(load.follower(), load.fromIndex(), entries));
    }

    void compact() {
        int index = (int) Math.min(core.commitIndex(), core.durableIndex());
        disk.compact(index, index);
        core.step(new Event.Compacted(index));
    }

    /** Completes the download of the snapshot on another member's disk, which covers the entries up to its base. */
    void fetch(FakeDisk source) {
        if (fetched.size() < source.base) {
            fetched.addAll(source.entries.subList(fetched.size(), source.base));
        }
        core.step(new Event.SnapshotFetched(FakeDisk.pointAt(source.entries, source.base)));
    }

    /**
     * Restarts from the disk. Pending writes are lost, except for the given part of the oldest.
     *
     * @param keptEntries how many entries survive, with the write's vote, snapshot and truncation; or
     *     {@link #LOG_UNCHANGED}
     */
    void crash(boolean keepsVote, int keptEntries) {
        Persist torn = writes.isEmpty() ? null : writes.element().persist();
        if (torn != null && keptEntries >= 0) {
            List<LogEntry> kept = torn.entries().subList(0, keptEntries);
            disk.write(new Persist(torn.hardState(), torn.restart(), torn.truncateFrom(), kept, torn.commitIndex()));
        } else if (torn != null && keepsVote) {
            disk.write(new Persist(torn.hardState(), /* truncateFrom= */ 0, List.of(), /* commitIndex= */ 0));
        }
        writes.clear();
        loads.clear();
        core = start(core.self());
    }

    /** Processes the next Ready as the runtime would, and returns its description. */
    List<String> drain(List<Message> network) {
        List<String> lines = new ArrayList<>();
        released.forEach(message -> lines.add("send " + Notation.message(message)));
        network.addAll(released);
        released.clear();
        if (core.hasReady()) {
            Ready ready = core.ready();
            lines.addAll(Notation.ready(ready));
            network.addAll(ready.messages());
            loads.addAll(ready.loads());
            if (ready.persist() == null && writes.isEmpty()) {
                ready.messagesAfterPersist().forEach(message -> lines.add("send " + Notation.message(message)));
                network.addAll(ready.messagesAfterPersist());
            } else if (ready.persist() != null || !ready.messagesAfterPersist().isEmpty()) {
                writes.add(ready);
            }
        }
        return lines;
    }
}
