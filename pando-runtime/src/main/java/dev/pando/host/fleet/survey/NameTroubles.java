package dev.pando.host.fleet.survey;

import dev.pando.Fleet;
import dev.pando.Trouble;
import dev.pando.Trouble.Action;
import dev.pando.Trouble.Kind;
import dev.pando.Trouble.Remedy;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.HostConditions;
import dev.pando.host.fleet.metadata.Succession;
import dev.pando.storage.host.TrashEntry;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The part of a {@link Diagnosis} that examines one group name. A name should have exactly one Raft cluster, its
 * <em>owner</em>. After a disaster it may have several owners, a lost owner, <em>orphans</em> (stopped clusters that do
 * not own it), or deleted replicas in a host's trash. Each of these becomes a {@link Trouble}, with the commands that
 * may resolve it, its <em>remedies</em>. To <em>adopt</em> a cluster is to make it the owner.
 *
 * <p>Pure. The {@linkplain dev.pando.host.fleet.survey package comment} defines the other terms.
 *
 * @param clusters the name's owners and orphans
 */
record NameTroubles(Survey survey, Diagnosis diagnosis, String name, List<GroupView> clusters) {
    /** How many replicas the suggested restore and ensure commands create. */
    private static final int DEFAULT_REPLICAS = 3;

    List<Trouble> find() {
        List<Trouble> troubles = new ArrayList<>();
        List<GroupView> owners = survey.named(name);
        if (owners.size() > 1) {
            troubles.add(conflict(owners));
        } else if (owners.size() == 1) {
            troubles.addAll(ofOwner(owners.get(0)));
        }
        for (GroupView orphan : orphans().toList()) {
            Trouble trouble = isUndecided(orphan) ? recoveryPending(orphan) : ofOrphan(orphan);
            troubles.add(trouble);
        }
        survey.trashOf(name).forEach(trashed -> troubles.add(ofTrashed(trashed)));
        return troubles;
    }

    private List<Trouble> ofOwner(GroupView owner) {
        if (orphans().anyMatch(this::isUndecided)) {
            return List.of(); // the owner may be about to change, and a second recovery would fork the group
        }
        boolean mayHaveIntactReplica =
                owner.replicas().stream().map(ReplicaState::host).anyMatch(diagnosis::awaitsDecision);
        if (survey.isLost(owner) && !mayHaveIntactReplica) {
            return List.of(lost(owner));
        }
        List<Remedy> replacements = new ArrayList<>(adoptionsInPlaceOf(owner));
        if (survey.isRestorable(owner)) {
            replacements.add(restoreRemedy());
        }
        List<GroupView> redundant = orphans().filter(this::isRedundant).toList();
        List<Trouble> troubles = new ClusterTroubles(survey, diagnosis, owner).find(replacements, redundant);
        boolean wasRecovered = !successionOf(owner).lostHosts().isEmpty();
        if (troubles.isEmpty() && wasRecovered && owner.voters() == 1) {
            return List.of(singleVoter(owner));
        }
        return troubles;
    }

    private Trouble conflict(List<GroupView> owners) {
        List<String> down = owners.stream()
                .flatMap(owner -> owner.unreachableHosts().stream())
                .distinct()
                .toList();
        List<GroupView> present = owners.stream()
                .filter(owner -> owner.id().isPresent() && !owner.holders().isEmpty())
                .toList();
        List<Remedy> remedies = new ArrayList<>(diagnosis.startRemedies(down));
        present.forEach(owner -> remedies.add(adoptRemedy(owner)));
        if (present.isEmpty()) {
            down.stream()
                    .filter(host -> !survey.isGivenUp(host))
                    .forEach(host -> remedies.add(Remedies.removing(host)));
            owners.stream().filter(survey::isLost).forEach(owner -> remedies.add(deleteLostRemedy(owner)));
        }
        String all = owners.stream()
                .map(owner -> "cluster " + owner.cluster() + " on " + String.join(", ", owner.hosts(replica -> true)))
                .collect(Collectors.joining(", and to "));
        String description = "The name belongs to " + all + ". Each may have writes that the others lack.";
        return new Trouble(Kind.GROUP_CONFLICT, name, Optional.empty(), "", description, remedies);
    }

    private Trouble lost(GroupView owner) {
        List<Remedy> remedies = new ArrayList<>(diagnosis.startRemedies(owner.unreachableHosts()));
        remedies.addAll(adoptionsInPlaceOf(owner));
        remedies.add(restoreRemedy());
        remedies.add(deleteLostRemedy(owner));
        return owner.newTrouble(Kind.GROUP_LOST, "", "The group is lost: no replica has survived.", remedies);
    }

    private Remedy deleteLostRemedy(GroupView owner) {
        return Remedies.onCluster(Action.DELETE, "if neither a disk nor a backup of it remains", name, owner.cluster());
    }

    /**
     * Returns the next step towards restoring a backup. The fleet creates no group until all its hosts have enrolled,
     * so a host that is down and has not enrolled must be removed first.
     */
    private Remedy restoreRemedy() {
        Optional<String> awaited = survey.fleet().stream()
                .flatMap(fleet -> fleet.hosts().stream())
                .filter(host -> host.condition().equals(HostConditions.ENROLLING) && !host.isDrained())
                .map(Fleet.HostState::address)
                .filter(host -> !survey.responds(host))
                .findFirst();
        if (awaited.isPresent()) {
            return Remedies.onHost(Action.REMOVE_HOST, "to restore a backup, first", awaited.get());
        }
        return diagnosis.spareHosts(name, List.of()) < DEFAULT_REPLICAS
                ? Remedies.of(Action.ADD_HOST, "to restore a backup, first")
                : Remedies.onGroup(Action.RESTORE, "if you have a backup", name);
    }

    private Trouble singleVoter(GroupView owner) {
        boolean lacksHosts = diagnosis.spareHosts(name, List.of()) < DEFAULT_REPLICAS - 1;
        Remedy remedy = lacksHosts
                ? Remedies.of(Action.ADD_HOST, "to add voters, first")
                : Remedies.onGroup(Action.ENSURE, "", name);
        String occupied = lacksHosts ? diagnosis.describeOccupied(name, host -> true) : "";
        String description = "The group was recovered, and has one voter." + occupied;
        return owner.newTrouble(Kind.SINGLE_VOTER, "", description, List.of(remedy));
    }

    private Trouble recoveryPending(GroupView claimant) {
        String hosts = String.join(", ", claimant.holders());
        String description = "The recovered or returned replica on " + hosts + " is stopped until the metadata group"
                + " decides whether it gets the name. That needs the metadata group's quorum.";
        return claimant.newTrouble(Kind.RECOVERY_PENDING, "", description, List.of());
    }

    private Trouble ofOrphan(GroupView orphan) {
        String subject = "Cluster " + orphan.cluster() + " on " + String.join(", ", orphan.holders());
        if (isRedundant(orphan)) {
            String description = subject + " is a recovery that was rejected, and has never served. The group works.";
            Remedy deletion = Remedies.onCluster(Action.DELETE, "", name, orphan.cluster());
            return orphan.newTrouble(Kind.ORPHAN, "", description, List.of(deletion, adoptRemedy(orphan)));
        }
        String description =
                subject + " does not own the name. It is kept, because it may have writes that no other has.";
        Remedy backup = new Remedy(
                Action.BACKUP,
                "to save its data",
                name,
                orphan.id(),
                orphan.holders().get(0),
                List.of(),
                "");
        return orphan.newTrouble(Kind.ORPHAN, "", description, List.of(backup, adoptRemedy(orphan)));
    }

    private Trouble ofTrashed(Survey.Trashed trashed) {
        TrashEntry entry = trashed.entry();
        Instant expiry = Instant.ofEpochMilli(entry.expiresAtMs()).truncatedTo(ChronoUnit.SECONDS);
        String description = "Host " + trashed.host() + " keeps a replica of " + entry.bytes()
                + " bytes in its trash until " + expiry + ", unless it needs the space: " + entry.reason();
        Optional<ClusterId> cluster = Optional.of(entry.cluster()).filter(id -> !id.equals(ClusterId.UNKNOWN));
        List<Remedy> remedies = new ArrayList<>();
        remedies.add(new Remedy(Action.BACKUP, "to save its data", name, cluster, trashed.host(), List.of(), ""));
        adoptFromTrashRemedy(trashed).ifPresent(remedies::add);
        return new Trouble(Kind.TRASH, name, cluster, trashed.host(), description, remedies);
    }

    /** Returns a remedy for each other copy of the group. The owner's own replicas in a trash come first. */
    private List<Remedy> adoptionsInPlaceOf(GroupView owner) {
        Stream<Remedy> ofOrphans = orphans().map(this::adoptRemedy);
        Stream<Remedy> fromTrash =
                survey.trashOf(name).stream().flatMap(trashed -> adoptFromTrashRemedy(trashed).stream());
        return Stream.concat(ofOrphans, fromTrash)
                .sorted(Comparator.comparing(remedy -> !remedy.cluster().equals(owner.id())))
                .toList();
    }

    private Remedy adoptRemedy(GroupView cluster) {
        String condition =
                "to serve the data on " + String.join(", ", cluster.holders()) + confirmationNote(cluster.cluster());
        return Remedies.onCluster(Action.ADOPT, condition, name, cluster.cluster());
    }

    /** Offers to adopt a replica from the trash, unless its cluster has other replicas, or its host is occupied. */
    private Optional<Remedy> adoptFromTrashRemedy(Survey.Trashed trashed) {
        ClusterId cluster = trashed.entry().cluster();
        boolean hasOthers = clusters.stream().anyMatch(view -> view.cluster().equals(cluster) && !survey.isLost(view));
        boolean isOccupied =
                survey.reports(name).stream().anyMatch(report -> report.host().equals(trashed.host()));
        if (hasOthers || isOccupied || cluster.equals(ClusterId.UNKNOWN)) {
            return Optional.empty();
        }
        String condition = "to serve the data in the trash of " + trashed.host() + confirmationNote(cluster);
        return Optional.of(Remedies.onCluster(Action.ADOPT, condition, name, cluster));
    }

    /**
     * Returns a note if adopting a cluster would stop one that serves; otherwise an empty string. The suggested command
     * lacks {@code --yes}, so that pasting it cannot stop a working group.
     */
    private String confirmationNote(ClusterId cluster) {
        boolean stopsOwner = survey.named(name).stream()
                .anyMatch(owner ->
                        !owner.cluster().equals(cluster) && owner.listed().canServe());
        return stopsOwner ? " (needs --yes, because it stops the serving cluster)" : "";
    }

    private Stream<GroupView> orphans() {
        return clusters.stream().filter(GroupView::isOrphan);
    }

    /** Returns whether the metadata has yet to decide about a cluster. The survey shows it as an orphan until then. */
    private boolean isUndecided(GroupView orphan) {
        return !survey.isRecorded(name, orphan.cluster());
    }

    /** Returns whether an orphan has no writes of its own, and the cluster that it was recovered from still works. */
    private boolean isRedundant(GroupView orphan) {
        Succession succession = successionOf(orphan);
        List<ClusterId> predecessors = succession.predecessors();
        if (succession.hasServed() || predecessors.isEmpty()) {
            return false;
        }
        ClusterId source = predecessors.get(predecessors.size() - 1);
        return survey.named(name).stream()
                .anyMatch(owner ->
                        owner.cluster().equals(source) && owner.listed().canServe());
    }

    /** Returns which clusters this one has replaced, from the ledger: the fleet's record of recoveries. */
    private Succession successionOf(GroupView group) {
        return survey.ledger()
                .map(ledger -> ledger.successions().get(group.cluster()))
                .orElse(Succession.NONE);
    }
}
