package dev.pando.runtime.node;

import dev.pando.core.Event;
import dev.pando.core.RaftCore;
import dev.pando.core.Ready;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.EntryRun;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message;
import dev.pando.internal.format.OperatorEntries;
import dev.pando.runtime.context.IdentityStore;
import dev.pando.runtime.context.MachineRegistry;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.env.CoreObserver;
import dev.pando.runtime.env.DiskBudget;
import dev.pando.runtime.log.Applier;
import dev.pando.runtime.log.AsyncLogWriter;
import dev.pando.runtime.snapshot.AppliedState;
import dev.pando.runtime.snapshot.SnapshotListener;
import java.io.IOException;
import java.util.List;

/**
 * Notifies the node's components of durable writes, committed entries and installed snapshots. The order in which it
 * calls the components matters. Runs on the node's event loop.
 */
final class CommitPipeline implements AsyncLogWriter.Listener, Applier.Listener, SnapshotListener {
    private final RaftNode node;
    private final IdentityStore identity;
    private final CoreObserver observer;
    private final DiskBudget diskBudget;
    private final NodeComponents components;

    CommitPipeline(RaftNode node, NodeResources resources, NodeComponents components) {
        this.node = node;
        this.identity = resources.identity();
        this.observer = resources.environment().observer();
        this.diskBudget = resources.diskBudget();
        this.components = components;
    }

    /** Called on the writer's loop. */
    @Override
    public void wrote(List<Ready.Persist> batch) {
        observer.onPersisted(batch);
        long bytes = 0;
        for (Ready.Persist persist : batch) {
            bytes += Entries.bytesOf(persist.entries());
        }
        diskBudget.wrote(bytes);
    }

    @Override
    public void persisted(Event event) {
        if (node.isStopped()) {
            return;
        }
        RaftCore core = node.core();
        node.step(event);
        components.installer.proceed();
        components.compactor.proceed();
        components.applier.readAhead();
        if (core.durableIndex() > 0) {
            identity.established(node.configuration().contains(node.self()));
        }
        components.dispatcher.durable(core.durableIndex());
        if (components.machines != null) {
            components.machines.durable(core.durableIndex());
        }
    }

    @Override
    public void send(Message message) {
        node.send(message);
    }

    @Override
    public void writeFailed(IOException cause) {
        node.storageFailed(cause);
    }

    @Override
    public void applied(List<LogEntry> entries) {
        RaftCore core = node.core();
        observer.beforeApply(core, entries);
        for (EntryRun run : Entries.runsOf(entries)) {
            if (run.first().kind() == EntryKind.CONFIG) {
                components.sessionCleanup.beforeApplying(run.first());
            }
            components.sessions.apply(run);
            components.retention.applied(run.first(), run.size());
            boolean isFirstUse = components.usage.applied(run.first());
            if (isFirstUse) {
                checkFirstUse(run.first());
            }
        }
        components.monitor.metrics().applied(entries);
        if (components.archive != null) {
            components.archive.applied(entries);
        }
        components.statusPublisher.progressed();
        if (components.machines == null) {
            components.dispatcher.applied(entries, core.durableIndex());
            components.memberSession.applied(entries);
        } else {
            components.memberSession.applied(entries); // register result waiters before the commands are applied
            components.machines.applied(entries, core.durableIndex());
            components.dispatcher.applied(entries, core.durableIndex());
        }
        components.appends.applied(entries);
        for (EntryRun run : Entries.runsOf(entries)) {
            LogEntry entry = run.first();
            if (entry.kind() == EntryKind.CONFIG) {
                components.lifecycle.applied(entry.index(), Configuration.decode(entry.payload()));
            }
        }
    }

    /**
     * Checks the first raw entry, or a state machine's first entry, against this member's options. A member that cannot
     * serve it keeps replicating and voting, so that the mistake does not cost the quorum.
     */
    private void checkFirstUse(LogEntry entry) {
        MachineRegistry registry = components.registry;
        int machine = entry.machine();
        boolean fits = machine == 0
                ? registry.isRaw()
                : registry.type(machine) != null || (machine == OperatorEntries.MACHINE && !registry.isRaw());
        if (fits || acceptsAnyContent()) {
            return;
        }
        String problem = describeMismatch("Entry " + entry.index()
                + (machine == 0 ? " is a raw entry" : " is for the state machine with id " + machine));
        boolean isRawByCatalog = node.configuration().level() >= FeatureLevel.MACHINE_CATALOG
                && node.configuration().machines().isEmpty();
        if (registry.isRaw() && !isRawByCatalog) {
            components.monitor.failed(problem, null); // state machines report their own halts
        }
    }

    private boolean acceptsAnyContent() {
        return node.config().isWitness() || node.config().options().acceptsMixedLog();
    }

    private String describeMismatch(String found) {
        return found + ", but this member's state machines are: " + components.registry.machineNames()
                + ". Register the same state machines as on the other members, with RaftOptions.machine"
                + " (in the CLI, --map, --locks, --queue or --counter).";
    }

    @Override
    public void compacted(long base) {
        node.step(new Event.Compacted(base));
        components.installer.compacted(base);
    }

    @Override
    public void fetched(MemberId from, SnapshotPoint point) {
        observer.onSnapshotFetched(node.core(), from);
        components.installer.fetched(from);
        node.step(new Event.SnapshotFetched(point));
    }

    @Override
    public void installed(AppliedState state) {
        SnapshotPoint point = state.point();
        observer.beforeSnapshotInstall(node.core(), point);
        components.sessions.replaceWith(state.sessions());
        components.dispatcher.installed(point.index());
        if (components.machines != null) {
            components.machines.installed(point.index());
        }
        components.memberSession.installed(components.sessions);
        components.lifecycle.applied(
                point.configuration().index(), point.configuration().configuration());
    }

    @Override
    public void diskSpaceFreed() {
        components.writer.spaceFreed();
    }
}
