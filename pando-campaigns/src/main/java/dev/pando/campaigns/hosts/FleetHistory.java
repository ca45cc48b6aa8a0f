package dev.pando.campaigns.hosts;

import dev.pando.CommandContext;
import dev.pando.Fleet;
import dev.pando.QueryFailedException;
import dev.pando.RebalanceReport;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.Goal;
import dev.pando.host.fleet.metadata.GroupRecord;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.metadata.MetadataMachine;
import dev.pando.host.fleet.metadata.OperationRecord;
import dev.pando.host.fleet.metadata.Progress;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.Violation;
import dev.pando.testkit.history.MemberHistory;
import dev.pando.testkit.history.Observer;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.situation.SituationCounter;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.transport.HostPacket;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Tracks what the simulated fleets have decided, and checks those decisions.
 *
 * <p>A fleet is a set of hosts that manage many Raft groups together. It records which cluster owns each group name in
 * a Raft group of its own, the <i>metadata group</i>. This class applies each committed command of a metadata group to
 * a private copy of the state. It checks that a name has one cluster, that a group is deleted only on request, and that
 * a deleted cluster never returns. A run can have several fleets until they merge. Runs on the simulation's thread.
 */
public final class FleetHistory {
    private final SimulatedHosts hosts;

    /** Every cluster that a fleet has ever recorded. */
    private final Map<ClusterId, GroupHistory> clusters = new HashMap<>();

    /** The cluster that owns each group name now. */
    private final Map<String, GroupHistory> active = new HashMap<>();

    private Consumer<String> onDeleted = name -> {};

    /** The fleet that has most recently committed a command without being dissolved; null before the first. */
    private @Nullable MetadataChecker current;

    private record Context(long index, long timeMs, RandomGenerator random) implements CommandContext {}

    FleetHistory(SimulatedHosts hosts) {
        this.hosts = hosts;
    }

    void observe(GroupHistory metadata) {
        metadata.history().add(new MetadataChecker(metadata));
    }

    /** Sets the listener that receives a group's name as soon as its deletion is committed. */
    public void onDeleted(Consumer<String> listener) {
        onDeleted = listener;
    }

    /** Returns the committed state of the current fleet. */
    public Metadata state() {
        return current == null ? Metadata.EMPTY : current.state;
    }

    /** Returns the history of the current fleet's metadata group; null if no fleet has formed. */
    public @Nullable GroupHistory metadata() {
        return current == null ? null : current.group;
    }

    /** Returns the history of the cluster that a fleet has recorded for a name, or null. */
    @Nullable GroupHistory active(String name) {
        return active.get(name);
    }

    /** Returns whether the metadata group, if there is one, keeps its quorum if this host's replica loses data. */
    public boolean mayHarm(SimulatedHost host) {
        GroupHistory group = metadata();
        if (group == null) {
            return true;
        }
        boolean hasEnoughVoters = group.configuration().voters().size() >= Placement.REPLICAS;
        boolean mayVotersChange = group.configuration().isJoint()
                || state().running().findAny().isPresent()
                || hosts.all().stream().anyMatch(other -> state().isDrained(other.address()));
        boolean isAnotherHarmed = hosts.all().stream()
                .anyMatch(other -> other != host && group.history().isSuspect(other.machine()));
        return hasEnoughVoters && !mayVotersChange && !isAnotherHarmed;
    }

    /** Records that the host's replica of the metadata group, if it has one, may have lost data. */
    public void harm(SimulatedHost host) {
        if (current != null) {
            current.group.history().suspect(host.machine());
        }
    }

    /**
     * Checks that no host serves a provisional cluster to its application. A new cluster is provisional until the fleet
     * activates it, because a concurrent creation may still win the name.
     */
    void scan() {
        for (GroupHistory group : hosts.histories()) {
            if (group.standing() == GroupHistory.Standing.PROVISIONAL) {
                checkIsNotServed(group);
            }
        }
    }

    private void checkIsNotServed(GroupHistory group) {
        for (SimulatedHost host : hosts.all()) {
            LocalMember member = host.member(group.name());
            if (member != null && hosts.historyOf(member.self().id()) == group) {
                group.violated(new Violation(
                        "OneNameOneCluster",
                        host + " serves cluster " + member.cluster() + ", which was never activated"));
            }
        }
    }

    /** Replays the log of one metadata group. */
    private final class MetadataChecker implements Observer {
        private final GroupHistory group;
        private final MetadataMachine machine = new MetadataMachine(() -> {});
        private final Set<ClusterId> deleted = new HashSet<>();
        private Metadata state = Metadata.EMPTY;

        MetadataChecker(GroupHistory group) {
            this.group = group;
        }

        @Override
        public void onCommit(MemberHistory member, LogEntry entry) {
            if (entry.kind() != EntryKind.DATA || entry.machine() != MetadataMachine.TYPE.id()) {
                return;
            }
            Command sent = MetadataMachine.TYPE.commands().decode(entry.payload());
            Metadata before = state;
            machine.apply(new Context(entry.index(), entry.timeMs(), new SeededRandom(0)), sent);
            state = machine.read("");
            if (state.lineage().isDissolved()) {
                group.setStanding(GroupHistory.Standing.DELETED);
            } else {
                current = this;
            }
            Command command = sent instanceof Command.Fenced fenced ? fenced.command() : sent;
            checkChanges(command, before);
            countSituations(command, before);
        }

        /** Checks the groups that a command has deleted or left, and the operations that it has ended. */
        private void checkChanges(Command command, Metadata before) {
            before.allGroups()
                    .filter(old -> state.find(old.name(), old.cluster()).isEmpty())
                    .forEach(old -> noteDeleted(old, command));
            state.allGroups().forEach(record -> noteRecorded(record, command));
            before.running()
                    .filter(old -> !state.isRunning(old.token()))
                    .forEach(old -> noteEnded(state.operation(old.token())));
        }

        private static boolean requestsDeletion(Command command, GroupRecord record) {
            if (command instanceof Command.Submit submit) {
                return submit.goal().deletes() && submit.goal().names().contains(record.name());
            }
            return command instanceof Command.Forget forget && forget.cluster().equals(record.cluster());
        }

        private void noteDeleted(GroupRecord record, Command command) {
            if (!requestsDeletion(command, record)) {
                throw new Violation("DeletedOnlyOnRequest", command + " has deleted " + record);
            }
            deleted.add(record.cluster());
            hosts.reached().reached(Situation.GROUP_DELETED);
            GroupHistory history = clusters.get(record.cluster());
            if (history != null) {
                history.setStanding(GroupHistory.Standing.DELETED);
                active.remove(record.name(), history);
                onDeleted.accept(record.name());
            }
        }

        /**
         * Checks a group that the metadata lists. Two clusters may share a name only if the fleet has imported one of
         * them, instead of creating it.
         */
        private void noteRecorded(GroupRecord record, Command command) {
            if (deleted.contains(record.cluster())) {
                throw new Violation("DeletedNeverReturns", command + " has brought back " + record);
            }
            List<GroupRecord> rivals = state.active(record.name());
            boolean isAnyImported =
                    rivals.stream().anyMatch(rival -> state.imported().contains(rival.cluster()));
            if (rivals.size() > 1 && !isAnyImported) {
                throw new Violation("OneNameOneCluster", command + " has left " + rivals);
            }
            for (HostPacket.RosterEntry member : record.members()) {
                GroupHistory history = hosts.historyOf(member.server().id());
                if (history != null && !clusters.containsKey(record.cluster())) {
                    clusters.put(record.cluster(), history);
                    history.setStanding(GroupHistory.Standing.ACTIVE);
                    active.putIfAbsent(record.name(), history);
                }
            }
        }

        /** Checks that a failed operation names a specific Pando exception, and counts what the operation has done. */
        private void noteEnded(OperationRecord operation) {
            Progress end = operation.progress();
            String exceptionClass = end.exception();
            boolean isUntyped =
                    exceptionClass.startsWith("java.") || exceptionClass.equals(QueryFailedException.class.getName());
            if (isUntyped) {
                throw new Violation("TypedErrors", operation.summary() + " has failed with " + exceptionClass);
            }
            SituationCounter reached = hosts.reached();
            boolean hasMoved = end.steps().stream().anyMatch(step -> step.action() == RebalanceReport.Action.MOVE);
            reached.reachedIf(hasMoved, Situation.REPLICA_MOVED);
            reached.reachedIf(hasMoved && operation.goal().kind() == Goal.Kind.REPLACE, Situation.HOST_REPLACED);
            reached.reachedIf(
                    hasMoved && operation.goal().kind() == Goal.Kind.DRAIN && end.state() == Fleet.Operation.State.DONE,
                    Situation.HOST_DRAINED);
            reached.reachedIf(end.state() == Fleet.Operation.State.CANCELLED, Situation.OPERATION_CANCELLED);
        }

        private void countSituations(Command command, Metadata before) {
            SituationCounter reached = hosts.reached();
            boolean isNewController = command instanceof Command.TakeOver;
            boolean wasOperationRunning = before.running().findAny().isPresent();
            reached.reachedIf(isNewController && wasOperationRunning, Situation.OPERATION_INHERITED);
            // A binding is a cluster that is being created.
            boolean isCreationAbandoned = before.bindings().values().stream()
                    .anyMatch(binding -> state.isDeleted(binding.name(), binding.cluster()));
            reached.reachedIf(isCreationAbandoned, Situation.CREATION_ABANDONED);
        }
    }
}
