package dev.pando.campaigns.hosts;

import dev.pando.core.Event;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message;
import dev.pando.runtime.env.CoreObserver;
import dev.pando.testkit.Violation;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.history.MemberHistory;
import dev.pando.testkit.history.Observer;
import dev.pando.testkit.invariant.Majorities;
import dev.pando.testkit.world.World;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The history of one cluster on simulated hosts. A name that is started again, or twice, has several. */
public final class GroupHistory {
    private final String name;
    private final World world;
    private final Consumer<Violation> onViolation;
    private final ClusterHistory history;
    private final ReplicaFileChecks files;
    private Configuration configuration = Configuration.EMPTY;
    private long steps;
    private long messages;
    private long lastStepNanos;
    private long lastCommitNanos;
    private Standing standing = Standing.ACTIVE;

    /** Whether a cluster's data must be kept. */
    enum Standing {
        /** Started in a fleet that has not activated it, and may abandon it. */
        PROVISIONAL,
        ACTIVE,
        /** Deleted by its fleet, whose hosts then delete voters without removing them. */
        DELETED
    }

    GroupHistory(String name, World world, Consumer<Violation> onViolation) {
        this.name = name;
        this.world = world;
        this.onViolation = found -> onViolation.accept(
                new Violation(found.what(), "in group " + name + ", " + found.detail(), found.getCause()));
        this.history = new ClusterHistory(this.onViolation);
        this.files = new ReplicaFileChecks(history, () -> standing == Standing.ACTIVE);
        history.add(files);
        history.add(new Progress());
    }

    CoreObserver replicaStarts(SimulatedHost host, MemberId member) {
        files.replicaStarts(host, member, name);
        MemberHistory known = history.member(member);
        if (known != null && history.isSuspect(host.machine())) {
            history.repaired(known); // a host repairs a log without being asked
        }
        return history.coreObserver(host.machine());
    }

    Standing standing() {
        return standing;
    }

    void setStanding(Standing changed) {
        files.scan(); // the last moment at which a deleted cluster needs its files
        standing = changed;
    }

    public String name() {
        return name;
    }

    public ClusterHistory history() {
        return history;
    }

    /** Reports a violation, with the group's name. */
    public void violated(Violation violation) {
        onViolation.accept(violation);
    }

    /** Returns the latest committed configuration; empty until the cluster has been bootstrapped. */
    public Configuration configuration() {
        return configuration;
    }

    /** Returns the leader that a quorum of running voters follows, or null. */
    public @Nullable MemberHistory leader() {
        return history.members().stream()
                .filter(member -> member.leads()
                        && Majorities.isQuorum(
                                member.core().configuration().configuration(), voter -> follows(voter, member)))
                .findFirst()
                .orElse(null);
    }

    private boolean follows(MemberId voter, MemberHistory leader) {
        MemberHistory member = history.member(voter);
        return member != null
                && member.isUp()
                && member.core().term() == leader.core().term()
                && leader.id().equals(member.core().leader());
    }

    /** Returns the number of events, including ticks, that the group's Raft cores have processed. */
    public long steps() {
        return steps;
    }

    /** Returns the number of Raft messages that the group's members have sent. */
    public long messages() {
        return messages;
    }

    /** Returns the time since one of the group's Raft cores last processed an event. */
    public long silentNanos() {
        return world.nowNanos() - lastStepNanos;
    }

    /** Returns the virtual time at which the last entry was committed. */
    public long lastCommitNanos() {
        return lastCommitNanos;
    }

    @Override
    public String toString() {
        return "group " + name;
    }

    private final class Progress implements Observer {
        @Override
        public void beforeStep(MemberHistory member, Event event) {
            steps++;
            lastStepNanos = world.nowNanos();
        }

        @Override
        public void beforeSend(MemberHistory member, Message message) {
            messages++;
        }

        @Override
        public void onCommit(MemberHistory member, LogEntry entry) {
            lastCommitNanos = world.nowNanos();
            if (entry.kind() == EntryKind.CONFIG) {
                configuration = Configuration.decode(entry.payload());
            }
        }
    }
}
