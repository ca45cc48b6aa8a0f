package dev.pando.campaigns.hosts;

import dev.pando.core.Event;
import dev.pando.core.RaftCore;
import dev.pando.core.Ready;
import dev.pando.core.Role;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message;
import dev.pando.runtime.env.CoreObserver;
import dev.pando.runtime.env.WakeCause;
import dev.pando.storage.store.LogStore;
import dev.pando.testkit.Violation;
import dev.pando.testkit.situation.Situation;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Passes the steps of one run of a replica to the history of its cluster. One name can stand for several clusters, so a
 * new member is assigned only when it bootstraps one or receives its first message. Until then it stores nothing.
 */
final class ReplicaObserver implements CoreObserver {
    private final SimulatedHosts hosts;
    private final SimulatedHost host;
    private final String name;
    private @Nullable LogStore store;
    private @Nullable GroupHistory group;
    private boolean isStopped;

    /** Receives the steps once the cluster is known, until the replica stops. */
    private CoreObserver delegate = NONE;

    /** Also receives the writes that finish after the stop. */
    private CoreObserver writes = NONE;

    ReplicaObserver(SimulatedHosts hosts, SimulatedHost host, String name) {
        this.hosts = hosts;
        this.host = host;
        this.name = name;
    }

    @Override
    public void onStart(RaftCore core, LogStore opened) {
        if (host.hasCopiedDisk() && hosts.historyOf(core.self()) != null) {
            isStopped = true;
            return;
        }
        store = opened;
        host.started(name, core.self());
        assign(core, hosts.historyOf(core.self()));
    }

    private void assign(RaftCore core, @Nullable GroupHistory cluster) {
        if (cluster != null && !host.disk().isDead()) {
            group = cluster;
            delegate = cluster.replicaStarts(host, core.self());
            writes = delegate;
            delegate.onStart(core, Objects.requireNonNull(store));
        }
    }

    @Override
    public void beforeStep(RaftCore core, Event event) {
        if (isStopped) {
            return;
        }
        if (group == null && event instanceof Event.Found) {
            assign(core, hosts.newHistory(name, host));
        } else if (event instanceof Event.Received received) {
            receives(core, received.message());
        }
        delegate.beforeStep(core, event);
    }

    private void receives(RaftCore core, Message message) {
        GroupHistory senders = hosts.historyOf(message.from());
        if (group == null) {
            assign(core, senders);
        }
        if (senders != null && (senders != group || !senders.name().equals(name))) {
            hosts.violated(new Violation(
                    "ClustersStayApart",
                    host + " receives " + message + " of " + senders + " as a member of " + group));
        }
    }

    @Override
    public void onReady(RaftCore core, Ready ready) {
        delegate.onReady(core, ready);
    }

    @Override
    public void onPersisted(List<Ready.Persist> batch) {
        writes.onPersisted(batch);
    }

    @Override
    public void beforeSend(RaftCore core, Message message) {
        delegate.beforeSend(core, message);
    }

    @Override
    public void onSnapshotFetched(RaftCore core, MemberId from) {
        delegate.onSnapshotFetched(core, from);
    }

    @Override
    public void beforeSnapshotInstall(RaftCore core, SnapshotPoint point) {
        delegate.beforeSnapshotInstall(core, point);
    }

    @Override
    public void beforeLeaseRead(RaftCore core) {
        delegate.beforeLeaseRead(core);
    }

    @Override
    public void onQuiesced(RaftCore core) {
        hosts.reached().reached(Situation.QUIESCED);
        if (core.commitIndex() < core.lastIndex() || core.durableIndex() < core.lastIndex()) {
            hosts.violated(new Violation(
                    "QuiescentIsCommitted",
                    name + " quiesces on " + host + " with entries up to " + core.lastIndex() + ", committed up to "
                            + core.commitIndex() + " and durable up to " + core.durableIndex()));
        }
        if (group != null && core.role() == Role.LEADER) {
            boolean lacksMember = group.history().members().stream()
                    .anyMatch(member -> !member.isUp()
                            && core.configuration().configuration().contains(member.id()));
            hosts.reached().reachedIf(lacksMember, Situation.QUIESCED_WITHOUT_MEMBER);
        }
    }

    @Override
    public void beforeWake(RaftCore core, WakeCause cause) {
        hosts.reached().reached(Situation.valueOf("WOKEN_BY_" + cause));
    }

    @Override
    public void beforeApply(RaftCore core, List<LogEntry> entries) {
        delegate.beforeApply(core, entries);
    }

    @Override
    public void onStop() {
        isStopped = true;
        delegate = NONE;
        if (group != null) {
            group.history().ended(host.machine());
        }
    }
}
