package dev.pando.host.fleet.metadata;

import dev.pando.Fleet;
import dev.pando.NotDoneException;
import dev.pando.core.membership.ClusterId;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** Applies the commands that concern operations, and bounds their number. Runs in the state machine. */
record OperationChanges(Metadata state, GroupChanges groups) {
    static final int MAX_RUNNING = 256;
    static final int MAX_ENDED = 1_024;

    /** Bounds the names and steps of the running operations, and likewise of the ended ones. */
    static final int MAX_SIZE = 4 * Goal.MAX_NAMES;

    void submit(long token, Goal goal) {
        if (state.operations().containsKey(token)) {
            return;
        }
        state.requireCapacity(token);
        if (goal.deletes()) {
            delete(token, goal);
            return;
        }
        if (goal.creates() && goal.kind() != Goal.Kind.ENSURE) {
            groups.reserve(goal);
        }
        add(token, goal, Progress.running(List.of(), List.of(), goal.names().size(), ""));
    }

    private void delete(long token, Goal goal) {
        List<GroupRecord> deleted = groups.delete(goal);
        List<String> names = deleted.stream().map(GroupRecord::name).toList();
        withdraw(
                goal.kind() == Goal.Kind.DELETE
                        ? goal.names()
                        : deleted.stream()
                                .filter(group -> !group.isOrphan())
                                .map(GroupRecord::name)
                                .collect(Collectors.toSet()));
        add(
                token,
                goal.with(
                        goal.names(),
                        deleted.stream()
                                .map(GroupRecord::cluster)
                                .collect(Collectors.toCollection(LinkedHashSet::new))),
                Progress.running(names, List.of(), 0, ""));
    }

    /** Takes deleted names from earlier operations, which would otherwise create them again. */
    void withdraw(Set<String> names) {
        groups.abandon(binding -> names.contains(binding.name()));
        for (OperationRecord earlier : state.running().toList()) {
            Goal goal = earlier.goal();
            if (goal.creates() && !Collections.disjoint(goal.names(), names)) {
                Set<String> rest = new LinkedHashSet<>(goal.names());
                rest.removeAll(names);
                setGoal(earlier, goal.with(rest, goal.clusters()));
            }
        }
    }

    /** A merge keeps a cluster that only one fleet has deleted, so that deletion must not go on to remove its files. */
    void spareRecordedClusters() {
        for (OperationRecord operation : state.running().toList()) {
            Goal goal = operation.goal();
            if (goal.deletes()) {
                Set<ClusterId> rest = new LinkedHashSet<>(goal.clusters());
                goal.names().stream()
                        .flatMap(name -> state.named(name).stream())
                        .map(GroupRecord::cluster)
                        .forEach(rest::remove);
                setGoal(operation, goal.with(goal.names(), rest));
            }
        }
    }

    private void setGoal(OperationRecord operation, Goal goal) {
        state.operations()
                .put(
                        operation.token(),
                        new OperationRecord(operation.token(), operation.id(), goal, operation.progress()));
    }

    void add(long token, Goal goal, Progress progress) {
        state.operations().put(token, new OperationRecord(token, lastId() + 1, goal, progress));
    }

    private long lastId() {
        return state.operations().values().stream()
                .mapToLong(OperationRecord::id)
                .max()
                .orElse(0);
    }

    boolean cancel(long reference) {
        OperationRecord operation = state.operation(reference);
        if (operation.isRunning() && operation.goal().deletes()) {
            throw new NotDoneException("Operation " + operation.id()
                    + " is a deletion, which took effect when it was recorded. It is only removing the files.");
        }
        advance(operation.token(), Progress.ended(Fleet.Operation.State.CANCELLED, null, List.of()));
        return operation.isRunning();
    }

    void cancelDrainsOf(String host) {
        state.running()
                .filter(operation -> operation.goal().movesReplicas()
                        && operation.goal().hosts().contains(host))
                .toList()
                .forEach(drain -> cancel(drain.id()));
    }

    void created(Command.Bind binding) {
        OperationRecord operation = state.operations().get(binding.token());
        if (operation != null) {
            advance(
                    binding.token(),
                    Progress.running(
                            List.of(binding.name()),
                            List.of(),
                            Math.max(0, operation.progress().remaining() - 1),
                            ""));
        }
    }

    void advance(long token, Progress progress) {
        if (!state.isRunning(token)) {
            return;
        }
        OperationRecord before = Objects.requireNonNull(state.operations().remove(token));
        state.operations()
                .put(
                        token,
                        new OperationRecord(
                                token,
                                before.id(),
                                before.goal(),
                                before.progress().then(progress)));
        if (!state.isRunning(token)) {
            groups.abandon(binding -> binding.token() == token);
            groups.release(before.goal());
            forgetOldest();
        }
    }

    /** Keeps the operation that ended last, and the one with the highest id, so that no id is used twice. */
    private void forgetOldest() {
        List<OperationRecord> ended = state.operations().values().stream()
                .filter(operation -> !operation.isRunning())
                .toList();
        int size = ended.stream().mapToInt(OperationChanges::size).sum();
        long lastId = lastId();
        for (int i = 0; i < ended.size() - 1 && (ended.size() - i > MAX_ENDED || size > MAX_SIZE); i++) {
            if (ended.get(i).id() != lastId) {
                size -= size(ended.get(i));
                state.operations().remove(ended.get(i).token());
            }
        }
    }

    static int size(OperationRecord operation) {
        return operation.goal().names().size()
                + operation.progress().steps().size()
                + operation.progress().warnings().size();
    }
}
