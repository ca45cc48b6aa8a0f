package dev.pando.host.fleet.metadata;

import dev.pando.GroupExistsException;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.core.membership.ClusterId;
import dev.pando.transport.HostPacket.RosterEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Applies the commands that create, update and delete groups. {@link MetadataMachine} makes one instance for each
 * command. A method that rejects the command throws before it has changed anything.
 *
 * <p>A group is created in two steps. {@link #bind} records a new cluster id before any replica starts. Once the
 * replicas have joined, {@link #activate} makes that cluster the <em>owner</em> of the name. A cluster that has lost
 * its name, but keeps its data, is an <em>orphan</em>. The {@linkplain dev.pando.host.fleet.metadata package comment}
 * defines the other terms.
 *
 * <p>A bound cluster that will not be activated is <em>abandoned</em>. From protocol level 4, the {@link Ledger} keeps
 * the id of an abandoned or deleted cluster as a <em>tombstone</em>.
 */
final class GroupChanges {
    private final Metadata state;

    /** What the present command adds to {@link Metadata#removals}. */
    private int removals;

    GroupChanges(Metadata state) {
        this.state = state;
    }

    int removals() {
        return removals;
    }

    /**
     * Reserves the names of a new creation or restore. Clusters that hosts have begun to create under these names are
     * abandoned. The lost clusters that a restore replaces become orphans.
     */
    void reserve(Goal goal) {
        String advice = goal.kind() == Goal.Kind.RESTORE
                ? " Delete a group before restoring it."
                : " To accept existing groups, " + Remedy.ENSURE.text() + ".";
        List<GroupRecord> replaced = replacedBy(goal);
        requireFree(goal.names(), replaced, operation -> true, advice);
        abandon(binding -> goal.names().contains(binding.name()));
        replaced.forEach(lost -> put(lost.asOrphan(true)));
    }

    /**
     * Called when an operation has ended. A restore that did not finish leaves names without an owner, and a caller
     * could then create an empty group there. Each such name therefore returns to its lost cluster.
     */
    void release(Goal ended) {
        replacedBy(ended).forEach(lost -> adopt(lost.name(), lost.cluster()));
    }

    /** Returns the lost clusters that a restore replaces; none for any other goal. */
    private List<GroupRecord> replacedBy(Goal goal) {
        if (goal.kind() != Goal.Kind.RESTORE || state.ledger().isEmpty()) {
            return List.of();
        }
        return goal.names().stream()
                .flatMap(name -> state.named(name).stream())
                .filter(group -> goal.clusters().contains(group.cluster()))
                .toList();
    }

    void bind(Command.Bind binding) {
        if (isCancelled(binding)) {
            throw new NotDoneException("The creation of group '" + binding.name() + "' was cancelled.");
        }
        requireFree(Set.of(binding.name()), List.of(), operation -> takesPrecedence(operation, binding), "");
        state.bindings().put(binding.cluster(), binding);
    }

    /** Returns whether the binding's operation has ended, or no longer includes the name. */
    private boolean isCancelled(Command.Bind binding) {
        long token = binding.token();
        if (token == Command.Bind.NO_OPERATION) {
            return false;
        }
        return !state.isRunning(token) || !state.operation(token).goal().names().contains(binding.name());
    }

    /** A host's own creation yields to every operation. An operation yields only to a restore other than itself. */
    private static boolean takesPrecedence(OperationRecord operation, Command.Bind binding) {
        if (binding.token() == Command.Bind.NO_OPERATION) {
            return true;
        }
        return operation.token() != binding.token() && operation.goal().kind() == Goal.Kind.RESTORE;
    }

    /**
     * Throws if one of the names has an owner, or is being created by a rival operation.
     *
     * @param replaced the owners that do not count, because the caller replaces them
     * @param advice appended to the error message
     */
    private void requireFree(
            Set<String> names, List<GroupRecord> replaced, Predicate<OperationRecord> isRival, String advice) {
        List<OperationRecord> rivals = state.running()
                .filter(other -> other.goal().creates())
                .filter(isRival)
                .toList();
        Set<GroupRecord> yielding = Set.copyOf(replaced);
        for (String name : names) {
            if (!yielding.containsAll(state.active(name))) {
                requireInactive(name, advice);
            }
            for (OperationRecord rival : rivals) {
                if (rival.goal().names().contains(name)) {
                    throw new GroupExistsException("Operation " + rival.id() + " is creating group '" + name
                            + "'. Nothing has changed." + advice);
                }
            }
        }
        requireNoAwaitedHost();
    }

    private void requireInactive(String name, String advice) {
        List<GroupRecord> active = state.active(name);
        if (!active.isEmpty()) {
            List<String> hosts = active.get(0).hosts();
            throw new GroupExistsException("Group '" + name + "' already exists"
                    + (hosts.isEmpty() ? "" : " on " + String.join(", ", new TreeSet<>(hosts)))
                    + ". Nothing has changed." + advice);
        }
    }

    /** A host that has not reported its groups yet may have any name. */
    private void requireNoAwaitedHost() {
        String problem = state.whyIncomplete();
        if (!problem.isEmpty()) {
            throw new NoLeaderException(problem + " Nothing has changed.");
        }
    }

    /** Makes a bound cluster the owner, abandons the name's other bindings, and returns the cluster's binding. */
    Command.Bind activate(GroupRecord group) {
        requireInactive(group.name(), "");
        Command.Bind binding = state.bindings().remove(group.cluster());
        if (binding == null) {
            throw new NotDoneException(
                    "Another caller deleted or began to create group '" + group.name() + "' while it was starting.");
        }
        put(group);
        abandon(other -> other.name().equals(group.name()));
        return binding;
    }

    void abandon(Predicate<Command.Bind> which) {
        List<Command.Bind> abandoned =
                state.bindings().values().stream().filter(which).toList();
        for (Command.Bind binding : abandoned) {
            state.bindings().remove(binding.cluster());
            state.ledger().ifPresent(ledger -> ledger.addTombstone(binding.cluster()));
        }
        if (!abandoned.isEmpty()) {
            removals++;
        }
    }

    /** Deletes the records of a goal's clusters, and returns them. */
    List<GroupRecord> delete(Goal goal) {
        List<GroupRecord> deleted = new ArrayList<>();
        for (String name : goal.names()) {
            List<GroupRecord> selected = selectForDeletion(goal, name);
            if (selected.size() > 1) {
                throw ambiguousName(name, selected);
            }
            if (selected.isEmpty()) {
                requireNoAwaitedHost();
            }
            deleted.addAll(selected);
        }
        deleted.forEach(group -> forget(group.name(), group.cluster()));
        return deleted;
    }

    /** A deletion by name selects the owners. An orphan is deleted only by its cluster id. */
    private List<GroupRecord> selectForDeletion(Goal goal, String name) {
        if (goal.kind() == Goal.Kind.DELETE) {
            return state.active(name);
        }
        return state.named(name).stream()
                .filter(group -> goal.clusters().contains(group.cluster()))
                .toList();
    }

    private static NotDoneException ambiguousName(String name, List<GroupRecord> owners) {
        String clusters = owners.stream()
                .map(group -> "cluster " + group.cluster() + " on " + String.join(", ", group.hosts()))
                .collect(Collectors.joining(" and "));
        return new NotDoneException("The name '" + name + "' belongs to " + clusters
                + ". Nothing has changed. Name the one to delete by its cluster id (in the CLI, with --cluster).");
    }

    /** Removes a cluster's record, and leaves a tombstone if the fleet has a ledger. */
    void forget(String name, ClusterId cluster) {
        List<GroupRecord> rest = without(name, cluster);
        if (rest.isEmpty()) {
            state.groups().remove(name);
        } else {
            state.groups().put(name, rest);
        }
        state.ledger().ifPresent(ledger -> {
            ledger.addTombstone(cluster);
            ledger.successions().remove(cluster);
        });
        removals++;
    }

    /** Makes an orphan the owner of its name, unless the name has an owner. */
    void adopt(String name, ClusterId cluster) {
        if (!state.active(name).isEmpty()) {
            return;
        }
        state.find(name, cluster).ifPresent(orphan -> put(orphan.asOrphan(false)));
        Ledger ledger = state.ledger().orElse(null);
        if (ledger != null) {
            ledger.successions().computeIfPresent(cluster, (id, succession) -> succession.asServed());
        }
    }

    /** Records the members that a host has seen in a group, if they are newer than the recorded ones. */
    void report(String host, Command.Sighting sighting) {
        GroupRecord seen = sighting.group();
        GroupRecord recorded = state.find(seen.name(), seen.cluster()).orElse(null);
        if (recorded == null) {
            if (state.ledger().isEmpty() && !state.hasRegistered(seen.cluster())) {
                importWithoutLedger(host, sighting);
            }
            return;
        }
        if (seen.rosterIndex() <= recorded.rosterIndex()) {
            return;
        }
        putAndExpectHosts(seen.asOrphan(recorded.isOrphan()), recorded.members());
    }

    /** Registers an unknown cluster below protocol level 4. From that level on, {@link NameChanges} decides instead. */
    private void importWithoutLedger(String host, Command.Sighting sighting) {
        GroupRecord seen = sighting.group();
        state.imported().add(seen.cluster());
        for (GroupRecord owner : state.active(seen.name())) {
            // Only a recovery moves a member to another cluster.
            boolean wasRecoveredFromOwner = owner.has(sighting.replica());
            if (wasRecoveredFromOwner) {
                put(owner.asOrphan(true));
            }
        }
        // A second cluster that a host brings into the fleet may have served clients, so it becomes a second owner.
        HostRecord reporter = state.hosts().get(host);
        boolean cameWithItsHost = reporter == null || reporter.isAwaited();
        boolean isOrphan = !cameWithItsHost && !state.active(seen.name()).isEmpty();
        putAndExpectHosts(seen.asOrphan(isOrphan), List.of());
    }

    private void putAndExpectHosts(GroupRecord group, List<RosterEntry> formerMembers) {
        put(group);
        if (!group.isOrphan()) {
            new HostChanges(state.hosts()).expectMembers(formerMembers, group.members());
        }
    }

    /** Adds or replaces the record of a cluster. */
    void put(GroupRecord group) {
        List<GroupRecord> clusters = new ArrayList<>(without(group.name(), group.cluster()));
        clusters.add(group);
        state.groups().put(group.name(), clusters);
    }

    private List<GroupRecord> without(String name, ClusterId cluster) {
        return state.named(name).stream()
                .filter(group -> !group.cluster().equals(cluster))
                .toList();
    }
}
