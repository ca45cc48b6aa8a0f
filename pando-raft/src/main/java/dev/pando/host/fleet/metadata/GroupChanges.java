package dev.pando.host.fleet.metadata;

import dev.pando.GroupExistsException;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.core.membership.ClusterId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Applies the commands that concern groups. Each method throws before it changes anything. Runs in the state machine. */
final class GroupChanges {
    private final Metadata state;

    /** How many clusters this instance has deleted or abandoned. */
    private int removals;

    GroupChanges(Metadata state) {
        this.state = state;
    }

    int removals() {
        return removals;
    }

    /** Checks that a creation or restore may have these names, and takes them from hosts that are starting them. */
    void reserve(Goal goal) {
        requireFree(
                goal.names(),
                replacedBy(goal),
                operation -> true,
                goal.kind() == Goal.Kind.RESTORE
                        ? " Delete a group before restoring it."
                        : " To accept existing groups, " + Remedy.ENSURE.text() + ".");
        abandon(binding -> goal.names().contains(binding.name()));
        replacedBy(goal).forEach(lost -> put(lost.asOrphan(true)));
    }

    /** Returns each name to its lost cluster unless the restore has replaced that, so that no caller creates it empty. */
    void release(Goal ended) {
        replacedBy(ended).forEach(lost -> adopt(lost.name(), lost.cluster()));
    }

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
        long token = binding.token();
        if (token != 0
                && !(state.isRunning(token)
                        && state.operation(token).goal().names().contains(binding.name()))) {
            throw new NotDoneException("The creation of group '" + binding.name() + "' was cancelled.");
        }
        requireFree(
                Set.of(binding.name()),
                List.of(),
                other -> token == 0 || (other.token() != token && other.goal().kind() == Goal.Kind.RESTORE),
                "");
        state.bindings().put(binding.cluster(), binding);
    }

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
        requireComplete();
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

    private void requireComplete() {
        String problem = state.whyIncomplete();
        if (!problem.isEmpty()) {
            throw new NoLeaderException(problem + " Nothing has changed.");
        }
    }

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

    /** Returns the deleted clusters. An orphan is deleted only by its cluster id. */
    List<GroupRecord> delete(Goal goal) {
        List<GroupRecord> deleted = new ArrayList<>();
        for (String name : goal.names()) {
            List<GroupRecord> selected = goal.kind() == Goal.Kind.DELETE
                    ? state.active(name)
                    : state.named(name).stream()
                            .filter(group -> goal.clusters().contains(group.cluster()))
                            .toList();
            if (selected.size() > 1) {
                throw new NotDoneException(
                        "The name '" + name + "' belongs to "
                                + selected.stream()
                                        .map(group -> "cluster " + group.cluster() + " on "
                                                + String.join(", ", group.hosts()))
                                        .collect(Collectors.joining(" and "))
                                + ". Nothing has changed. Name the one to delete by its cluster id (in the CLI, with --cluster).");
            } else if (selected.isEmpty()) {
                requireComplete();
            }
            deleted.addAll(selected);
        }
        deleted.forEach(group -> forget(group.name(), group.cluster()));
        return deleted;
    }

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

    void adopt(String name, ClusterId cluster) {
        if (state.active(name).isEmpty()) {
            state.find(name, cluster).ifPresent(orphan -> put(orphan.asOrphan(false)));
            state.ledger().ifPresent(ledger -> ledger.successions()
                    .computeIfPresent(cluster, (id, before) -> before.replacing(List.of())));
        }
    }

    void report(String host, Command.Sighting sighting) {
        GroupRecord seen = sighting.group();
        GroupRecord known = state.find(seen.name(), seen.cluster()).orElse(null);
        boolean mayImport = state.ledger().isEmpty() && !state.hasRegistered(seen.cluster());
        if (known == null ? !mayImport : seen.rosterIndex() <= known.rosterIndex()) {
            return;
        }
        boolean isOrphan = known == null ? importCluster(host, sighting) : known.isOrphan();
        put(seen.asOrphan(isOrphan));
        if (!isOrphan) {
            new HostChanges(state.hosts()).expectMembers(known == null ? List.of() : known.members(), seen.members());
        }
    }

    /**
     * Registers a cluster below protocol level 4, and returns whether it is an orphan. A sighting that names a member
     * of the owner makes that owner an orphan. Any other second cluster of a name is a conflict if it came with its
     * host, and an orphan if it appeared later.
     */
    private boolean importCluster(String host, Command.Sighting sighting) {
        String name = sighting.group().name();
        state.imported().add(sighting.group().cluster());
        state.active(name).stream().filter(old -> old.has(sighting.replica())).forEach(old -> put(old.asOrphan(true)));
        HostRecord reporter = state.hosts().get(host);
        return reporter != null && !reporter.isAwaited() && !state.active(name).isEmpty();
    }

    void put(GroupRecord group) {
        state.groups().put(group.name(), Progress.concat(without(group.name(), group.cluster()), List.of(group)));
    }

    private List<GroupRecord> without(String name, ClusterId cluster) {
        return state.named(name).stream()
                .filter(group -> !group.cluster().equals(cluster))
                .toList();
    }
}
