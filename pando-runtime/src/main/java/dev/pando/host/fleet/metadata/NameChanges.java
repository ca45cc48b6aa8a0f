package dev.pando.host.fleet.metadata;

import dev.pando.NotDoneException;
import dev.pando.core.membership.ClusterId;
import java.util.List;
import java.util.Set;

/**
 * Decides which cluster owns a group name. After a recovery, a rebuild or a merge, several Raft clusters can have the
 * same name. The <em>owner</em> serves clients. An <em>orphan</em> keeps its data, but is stopped. If the records do
 * not decide, the name gets several owners: a <em>conflict</em>, in which none serves until an operator chooses.
 *
 * <p>Runs in {@link MetadataMachine}.
 *
 * <p>A {@link Command.Claim} is a host's request to record a cluster. It may name an owner to <em>depose</em>: one from
 * which the cluster was recovered, and which has lost its quorum.
 *
 * <p>The first matching rule decides what a claiming cluster becomes:
 *
 * <ul>
 *   <li>An orphan, if the host or the metadata knows that the cluster has lost the name.
 *   <li>The owner, if the claim deposes the former one.
 *   <li>An owner, if clients may have used the cluster. If the name has an owner already, that is a conflict.
 *   <li>An orphan, if the name has another cluster or the cluster's predecessor was deleted.
 *   <li>Otherwise the owner.
 * </ul>
 *
 * @param ledger holds each cluster's {@link Succession}: which clusters it replaces, and whether it has served
 * @param groups changes the records of the clusters in the state
 */
record NameChanges(Metadata state, Ledger ledger, GroupChanges groups) {
    /** Records a cluster that a host has found: as the owner, as one of several owners in conflict, or as an orphan. */
    void decide(Command.Claim claim) {
        GroupRecord group = claim.group();
        List<GroupRecord> deposed = claim.deposed().stream().toList();
        if (state.hasMissedAdoption(claim)) {
            contest(claim);
            return;
        }
        if (!state.isUnknown(group.name(), group.cluster())) {
            return;
        }
        if (!deposed.isEmpty() && !deposed.equals(state.active(group.name()))) {
            return; // the owner has changed since the host examined it, so the host examines it again
        }
        boolean isOrphan = isRejected(claim);
        state.imported().add(group.cluster());
        groups.put(group.asOrphan(isOrphan));
        Succession succession = claim.succession();
        if (!succession.predecessors().isEmpty()) {
            Succession recorded = isOrphan ? succession : succession.asServed();
            ledger.successions().put(group.cluster(), recorded);
        }
        if (!isOrphan) {
            deposed.forEach(owner -> groups.put(owner.asOrphan(true)));
            new HostChanges(state.hosts()).expectMembers(List.of(), group.members());
        }
    }

    /** Records that an orphan has served, and puts it in conflict with the name's owner, if there is one. */
    private void contest(Command.Claim claim) {
        GroupRecord orphan =
                state.find(claim.group().name(), claim.group().cluster()).orElseThrow();
        Succession served = state.successionOf(orphan.cluster())
                .replacing(claim.succession().predecessors());
        ledger.successions().put(orphan.cluster(), served);
        if (!state.owners(orphan.name()).isEmpty()) {
            groups.put(orphan.asOrphan(false));
        }
    }

    /** Returns whether the claiming cluster becomes an orphan. */
    private boolean isRejected(Command.Claim claim) {
        GroupRecord group = claim.group();
        boolean hasLostName = group.isOrphan() || state.superseded(group.name()).contains(group.cluster());
        if (hasLostName) {
            return true;
        }
        if (claim.deposed().isPresent() || claim.mayHaveOwned()) {
            return false;
        }
        boolean revivesDeletedGroup = claim.succession().predecessors().stream()
                .anyMatch(predecessor -> state.isDeleted(group.name(), predecessor));
        boolean hasOtherCluster = !state.named(group.name()).isEmpty();
        return revivesDeletedGroup || hasOtherCluster;
    }

    /** Makes the cluster that an operator has chosen the only owner of its name. */
    void assign(Command.Assign decision) {
        String name = decision.name();
        ClusterId chosen = decision.cluster();
        List<ClusterId> owners = state.owners(name);
        if (owners.equals(List.of(chosen))) {
            return;
        }
        if (!Set.copyOf(owners).equals(decision.expectedOwners())) {
            throw new NotDoneException("Another caller has just changed which cluster owns the name '" + name
                    + "'. Nothing has changed. List the groups again.");
        }
        if (state.isBeingDeleted(chosen)) {
            throw new NotDoneException("Cluster " + chosen + " of group '" + name
                    + "' is being deleted. Nothing has changed. When that operation has ended, list the groups again.");
        }
        new OperationChanges(state, groups).withdraw(Set.of(name));
        List<ClusterId> replaced =
                owners.stream().filter(owner -> !owner.equals(chosen)).toList();
        state.active(name).forEach(owner -> groups.put(owner.asOrphan(true)));
        // A deleted cluster that the operator takes back from a host's trash has no record.
        GroupRecord record = state.find(name, chosen).orElse(GroupRecord.withoutMembers(name, chosen));
        groups.put(record.asOrphan(false));
        state.imported().add(chosen);
        ledger.successions().put(chosen, state.successionOf(chosen).replacing(replaced));
    }

    /**
     * Takes over the names of a predecessor, or of a fleet that is merged on request. A cluster that only one fleet has
     * deleted is kept, because the other may have gone on writing to it.
     */
    void inherit(Metadata other) {
        for (String name : other.groups().keySet()) {
            inheritName(name, other);
        }
    }

    /** An owner in either fleet stays an owner, unless one of the fleets knows that it was replaced. */
    private void inheritName(String name, Metadata other) {
        List<ClusterId> owners = Progress.concat(state.owners(name), other.owners(name));
        List<ClusterId> superseded = Progress.concat(state.superseded(name), other.superseded(name));
        for (GroupRecord theirs : other.named(name)) {
            GroupRecord newest = state.find(name, theirs.cluster())
                    .filter(ours -> ours.rosterIndex() >= theirs.rosterIndex())
                    .orElse(theirs);
            groups.put(newest);
            state.imported().add(theirs.cluster());
        }
        // If each fleet has replaced the other's owner, no owner would remain. All stay instead, in conflict.
        boolean haveDecidedDifferently = superseded.containsAll(owners);
        for (GroupRecord group : state.named(name)) {
            boolean isReplaced = superseded.contains(group.cluster()) && !haveDecidedDifferently;
            boolean isOwner = owners.contains(group.cluster()) && !isReplaced;
            groups.put(group.asOrphan(!isOwner));
        }
    }

    /** Keeps the names that a predecessor was creating, because its lost majority may have activated them. */
    void inheritBindings(Metadata predecessor) {
        for (Command.Bind binding : predecessor.bindings().values()) {
            groups.put(GroupRecord.withoutMembers(binding.name(), binding.cluster()));
            state.imported().add(binding.cluster());
        }
    }
}
