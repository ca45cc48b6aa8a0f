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

/**
 * Applies the commands that start, advance and cancel operations. An <em>operation</em> is a recorded request, such as
 * a drain, that the controller works on. It is stored under its <em>token</em>, a random number that the caller repeats
 * in each retry. A bounded number of ended operations is kept, so that callers can read the outcome.
 *
 * <p>Runs in {@link MetadataMachine}. The {@linkplain dev.pando.host.fleet.metadata package comment} defines the other
 * terms.
 */
record OperationChanges(Metadata state, GroupChanges groups) {
    static final int MAX_RUNNING = 256;
    static final int MAX_ENDED = 1_024;

    /** The limit for the total {@link #size} of the running operations, and separately for that of the ended ones. */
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
        // Reserving fails for a name that exists, which an ensure must accept.
        if (goal.creates() && goal.kind() != Goal.Kind.ENSURE) {
            groups.reserve(goal);
        }
        add(token, goal, Progress.running(List.of(), List.of(), goal.names().size(), ""));
    }

    /** Deletes the groups' records at once. The operation that remains only removes their files from the hosts. */
    private void delete(long token, Goal goal) {
        List<GroupRecord> deleted = groups.delete(goal);
        withdraw(freedNames(goal, deleted));
        List<String> names = deleted.stream().map(GroupRecord::name).toList();
        Set<ClusterId> clusters = new LinkedHashSet<>();
        deleted.forEach(group -> clusters.add(group.cluster()));
        add(token, goal.with(goal.names(), clusters), Progress.running(names, List.of(), /* remaining= */ 0, ""));
    }

    private static Set<String> freedNames(Goal deletion, List<GroupRecord> deleted) {
        if (deletion.kind() == Goal.Kind.DELETE) {
            return deletion.names();
        }
        return deleted.stream()
                .filter(group -> !group.isOrphan())
                .map(GroupRecord::name)
                .collect(Collectors.toSet());
    }

    /** Stops all creations of these names. An earlier operation would otherwise create a deleted group again. */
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

    /**
     * Called after a merge of two fleets, which brings back a cluster that only one of them had deleted. Takes such
     * clusters out of the running deletions, which would otherwise remove their files.
     */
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
        OperationRecord changed = new OperationRecord(operation.token(), operation.id(), goal, operation.progress());
        state.operations().put(operation.token(), changed);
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

    /** Cancels the operation with this id or token, and returns whether it was still running. */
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
        for (OperationRecord operation : state.running().toList()) {
            Goal goal = operation.goal();
            if (goal.movesReplicas() && goal.hosts().contains(host)) {
                cancel(operation.id());
            }
        }
    }

    /** Counts a new group towards the progress of the operation that has created it, if there is one. */
    void created(Command.Bind binding) {
        OperationRecord operation = state.operations().get(binding.token());
        if (operation != null) {
            int remaining = Math.max(0, operation.progress().remaining() - 1);
            advance(binding.token(), Progress.running(List.of(binding.name()), List.of(), remaining, ""));
        }
    }

    /** Adds to a running operation's progress. If that ends the operation, it releases the names that it held. */
    void advance(long token, Progress progress) {
        if (!state.isRunning(token)) {
            return;
        }
        OperationRecord before = Objects.requireNonNull(state.operations().get(token));
        Progress total = before.progress().then(progress);
        OperationRecord after = new OperationRecord(token, before.id(), before.goal(), total);
        state.operations().remove(token); // moves the entry to the end, which keeps the ended operations in order
        state.operations().put(token, after);
        if (!after.isRunning()) {
            groups.abandon(binding -> binding.token() == token);
            groups.release(before.goal());
            forgetOldest();
        }
    }

    /**
     * Forgets the oldest ended operations that exceed the limits. Two always stay: the one that has just ended, and the
     * one with the highest id, from which the next id is derived.
     */
    private void forgetOldest() {
        List<OperationRecord> ended = state.operations().values().stream()
                .filter(operation -> !operation.isRunning())
                .toList();
        int size = ended.stream().mapToInt(OperationChanges::size).sum();
        long lastId = lastId();
        for (int i = 0; i < ended.size() - 1; i++) {
            int remaining = ended.size() - i;
            if (remaining <= MAX_ENDED && size <= MAX_SIZE) {
                return;
            }
            OperationRecord oldest = ended.get(i);
            if (oldest.id() != lastId) {
                size -= size(oldest);
                state.operations().remove(oldest.token());
            }
        }
    }

    /** Counts the items in an operation's record, as a measure of its memory. */
    static int size(OperationRecord operation) {
        return operation.goal().names().size()
                + operation.progress().steps().size()
                + operation.progress().warnings().size();
    }
}
