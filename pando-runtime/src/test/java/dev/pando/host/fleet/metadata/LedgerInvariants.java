package dev.pando.host.fleet.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.ClusterId;
import java.util.List;

/**
 * The rules that every command must keep once a fleet's metadata has a {@link Ledger}. An instance is one step of
 * {@link LedgerInvariantsTest}: a command, and the states before and after it.
 *
 * <p>Several clusters can have the same group name, for example after a recovery. An <i>owner</i> holds the name; an
 * <i>orphan</i> keeps its data without holding the name. To <i>depose</i> an owner is to make it an orphan. A
 * <i>tombstone</i> records that a cluster was deleted.
 */
record LedgerInvariants(Metadata before, Command command, Metadata after) {

    static void checkStep(Metadata before, Command command, Metadata after) {
        if (before.ledger().isPresent()) {
            Command inner = command instanceof Command.Fenced fenced ? fenced.command() : command;
            new LedgerInvariants(before, inner, after).check();
        }
    }

    /** Checks that rebuilding a fleet's metadata loses no cluster and no owner. */
    static void checkRebuild(Metadata predecessor, Metadata rebuilt) {
        assertThat(clustersOf(rebuilt)).containsAll(clustersOf(predecessor));
        for (GroupRecord group : predecessor.allGroups().toList()) {
            assertThat(rebuilt.owners(group.name())).containsAll(predecessor.owners(group.name()));
            if (isBeingReplaced(predecessor, group)) {
                assertThat(rebuilt.owners(group.name()))
                        .as("owners after an interrupted restore")
                        .isNotEmpty();
            }
        }
    }

    private void check() {
        Ledger ledger = after.ledger().orElseThrow();
        assertThat(ledger.tombstones())
                .containsAll(before.ledger().orElseThrow().tombstones());
        assertThat(clustersOf(after))
                .doesNotHaveDuplicates()
                .containsAll(ledger.successions().keySet());
        assertThat(ledger.lostHosts()).extracting(HostRecord::address).doesNotHaveDuplicates();
        before.allGroups().forEach(this::checkFormerRecord);
        after.allGroups().forEach(this::checkRecord);
    }

    /** Checks that a cluster of the earlier state is removed or deposed only by a command that may do so. */
    private void checkFormerRecord(GroupRecord group) {
        GroupRecord now = after.find(group.name(), group.cluster()).orElse(null);
        if (now == null) {
            assertThat(isDeletionOf(group))
                    .as("only a deletion removes a record")
                    .isTrue();
            assertThat(after.hasTombstone(group.cluster()))
                    .as("a deletion leaves a tombstone")
                    .isTrue();
            assertThat(after.removals()).isGreaterThan(before.removals());
        } else if (now.isOrphan() && !group.isOrphan()) {
            assertThat(mayDepose(group))
                    .as("only a command that names an owner deposes it")
                    .isTrue();
            boolean isTaken = !after.owners(group.name()).isEmpty() || isBeingReplaced(after, group);
            assertThat(isTaken).as("only a deletion frees a name").isTrue();
        }
    }

    /** Checks that a cluster of the later state was not revived by a host, or brought back during its deletion. */
    private void checkRecord(GroupRecord group) {
        GroupRecord former = before.find(group.name(), group.cluster()).orElse(null);
        if (command instanceof Command.Import || command instanceof Command.Report) {
            assertThat(before.isDeleted(group.name(), group.cluster()))
                    .as("a host revives a deleted cluster")
                    .isFalse();
            boolean hasLostName = former != null && former.isOrphan();
            boolean isServing = after.owners(group.name()).equals(List.of(group.cluster()));
            assertThat(hasLostName && isServing).as("a host revives an orphan").isFalse();
        }
        if (former == null && (command instanceof Command.Assign || command instanceof Command.Absorb)) {
            assertThat(after.running())
                    .as("deletions of a cluster that has come back")
                    .noneMatch(operation -> operation.goal().deletes()
                            && operation.goal().clusters().contains(group.cluster()));
        }
    }

    private boolean isDeletionOf(GroupRecord group) {
        if (command instanceof Command.Submit submit && submit.goal().deletes()) {
            Goal goal = submit.goal();
            if (goal.kind() == Goal.Kind.DELETE) {
                return !group.isOrphan() && goal.names().contains(group.name());
            }
            return goal.clusters().contains(group.cluster());
        }
        return command.equals(new Command.Forget(group.name(), group.cluster()));
    }

    private boolean mayDepose(GroupRecord owner) {
        if (command instanceof Command.Import found) {
            return found.claims().stream()
                    .flatMap(claim -> claim.deposed().stream())
                    .anyMatch(owner::equals);
        } else if (command instanceof Command.Assign decision) {
            return decision.expectedOwners().contains(owner.cluster());
        } else if (command instanceof Command.Absorb merge) {
            return merge.dissolved().superseded(owner.name()).contains(owner.cluster());
        }
        return isBeingReplaced(after, owner);
    }

    private static boolean isBeingReplaced(Metadata state, GroupRecord group) {
        return state.running()
                .map(OperationRecord::goal)
                .filter(goal -> goal.kind() == Goal.Kind.RESTORE)
                .anyMatch(goal ->
                        goal.names().contains(group.name()) && goal.clusters().contains(group.cluster()));
    }

    private static List<ClusterId> clustersOf(Metadata state) {
        return state.allGroups().map(GroupRecord::cluster).toList();
    }
}
