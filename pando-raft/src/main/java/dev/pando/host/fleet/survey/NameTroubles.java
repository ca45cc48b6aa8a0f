package dev.pando.host.fleet.survey;

import dev.pando.Fleet;
import dev.pando.Trouble;
import dev.pando.Trouble.Action;
import dev.pando.Trouble.Kind;
import dev.pando.Trouble.Remedy;
import dev.pando.core.membership.ClusterId;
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
 * Finds the troubles of one group name: which cluster owns it, and which other copies exist. Pure.
 *
 * @param clusters the name's owners and orphans
 */
record NameTroubles(Survey survey, Diagnosis diagnosis, String name, List<GroupView> clusters) {
    /** What the commands of {@link Action#RESTORE} and {@link Action#ENSURE} ask for. */
    private static final int DEFAULT_REPLICAS = 3;

    List<Trouble> find() {
        List<Trouble> troubles = new ArrayList<>();
        List<GroupView> owners = survey.named(name);
        if (owners.size() > 1) {
            troubles.add(conflict(owners));
        } else if (owners.size() == 1) {
            troubles.addAll(ofOwner(owners.get(0)));
        }
        orphans().forEach(orphan -> troubles.add(isUndecided(orphan) ? pending(orphan) : orphan(orphan)));
        survey.trashOf(name).forEach(trashed -> troubles.add(trash(trashed)));
        return troubles;
    }

    private List<Trouble> ofOwner(GroupView owner) {
        if (orphans().anyMatch(this::isUndecided)) {
            return List.of(); // the owner may be about to change, and a second recovery would fork the group
        }
        if (survey.isLost(owner)
                && owner.hosts(replica -> diagnosis.awaitsDecision(replica.host()))
                        .isEmpty()) {
            return List.of(lost(owner));
        }
        List<Remedy> replacements = new ArrayList<>(adoptionsInPlaceOf(owner));
        if (survey.isRestorable(owner)) {
            replacements.add(restoring());
        }
        List<Trouble> troubles = new ClusterTroubles(survey, diagnosis, owner)
                .find(replacements, orphans().filter(this::isRedundant).toList());
        if (troubles.isEmpty()
                && owner.voters() == 1
                && !successionOf(owner).lostHosts().isEmpty()) {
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
        List<Remedy> remedies = new ArrayList<>(diagnosis.starting(down));
        present.forEach(owner -> remedies.add(adopting(owner)));
        if (present.isEmpty()) {
            down.stream()
                    .filter(host -> !survey.isGivenUp(host))
                    .forEach(host -> remedies.add(Remedies.removing(host)));
            owners.stream().filter(survey::isLost).forEach(owner -> remedies.add(deletingLost(owner)));
        }
        String all = owners.stream()
                .map(owner -> "cluster " + owner.cluster() + " on " + String.join(", ", owner.hosts(replica -> true)))
                .collect(Collectors.joining(", and to "));
        String description = "The name belongs to " + all + ". Each may have writes that the others lack.";
        return new Trouble(Kind.GROUP_CONFLICT, name, Optional.empty(), "", description, remedies);
    }

    private Trouble lost(GroupView owner) {
        List<Remedy> remedies = new ArrayList<>(diagnosis.starting(owner.unreachableHosts()));
        remedies.addAll(adoptionsInPlaceOf(owner));
        remedies.add(restoring());
        remedies.add(deletingLost(owner));
        return owner.troubled(Kind.GROUP_LOST, "", "The group is lost: no replica has survived.", remedies);
    }

    private Remedy deletingLost(GroupView owner) {
        return Remedies.onCluster(Action.DELETE, "if neither a disk nor a backup of it remains", name, owner.cluster());
    }

    /** Returns the next of the steps that restore a backup. The fleet creates no group while it awaits a host. */
    private Remedy restoring() {
        Optional<String> awaited = survey.fleet().stream()
                .flatMap(fleet -> fleet.hosts().stream())
                .filter(host -> host.condition().equals("enrolling") && !host.isDrained())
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
        return owner.troubled(Kind.SINGLE_VOTER, "", description, List.of(remedy));
    }

    private Trouble pending(GroupView claimant) {
        String hosts = String.join(", ", claimant.holders());
        String description = "The recovered or returned replica on " + hosts + " is stopped until the metadata group"
                + " decides whether it gets the name. That needs the metadata group's quorum.";
        return claimant.troubled(Kind.RECOVERY_PENDING, "", description, List.of());
    }

    private Trouble orphan(GroupView orphan) {
        String subject = "Cluster " + orphan.cluster() + " on " + String.join(", ", orphan.holders());
        if (isRedundant(orphan)) {
            String description = subject + " is a recovery that was rejected, and has never served. The group works.";
            Remedy deletion = Remedies.onCluster(Action.DELETE, "", name, orphan.cluster());
            return orphan.troubled(Kind.ORPHAN, "", description, List.of(deletion));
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
        return orphan.troubled(Kind.ORPHAN, "", description, List.of(backup, adopting(orphan)));
    }

    private Trouble trash(Survey.Trashed trashed) {
        TrashEntry entry = trashed.entry();
        Instant expiry = Instant.ofEpochMilli(entry.expiresAtMs()).truncatedTo(ChronoUnit.SECONDS);
        String description = "Host " + trashed.host() + " keeps a replica of " + entry.bytes()
                + " bytes in its trash until " + expiry + ", unless it needs the space: " + entry.reason();
        Optional<ClusterId> cluster = Optional.of(entry.cluster()).filter(id -> !id.equals(ClusterId.UNKNOWN));
        List<Remedy> remedies = new ArrayList<>();
        remedies.add(new Remedy(Action.BACKUP, "to save its data", name, cluster, trashed.host(), List.of(), ""));
        adopting(trashed).ifPresent(remedies::add);
        return new Trouble(Kind.TRASH, name, cluster, trashed.host(), description, remedies);
    }

    /** Returns a remedy for each other copy of the group. The owner's own replicas in a trash come first. */
    private List<Remedy> adoptionsInPlaceOf(GroupView owner) {
        return Stream.concat(
                        orphans().map(this::adopting),
                        survey.trashOf(name).stream().flatMap(trashed -> adopting(trashed).stream()))
                .sorted(Comparator.comparing(remedy -> !remedy.cluster().equals(owner.id())))
                .toList();
    }

    private Remedy adopting(GroupView cluster) {
        String condition =
                "to serve the data on " + String.join(", ", cluster.holders()) + consentToAdopt(cluster.cluster());
        return Remedies.onCluster(Action.ADOPT, condition, name, cluster.cluster());
    }

    /** A replica in the trash stays there while its cluster has others, or another replica is in its place. */
    private Optional<Remedy> adopting(Survey.Trashed trashed) {
        ClusterId cluster = trashed.entry().cluster();
        boolean hasOthers = clusters.stream().anyMatch(each -> each.cluster().equals(cluster) && !survey.isLost(each));
        boolean isOccupied =
                survey.reports(name).stream().anyMatch(report -> report.host().equals(trashed.host()));
        if (hasOthers || isOccupied || cluster.equals(ClusterId.UNKNOWN)) {
            return Optional.empty();
        }
        String condition = "to serve the data in the trash of " + trashed.host() + consentToAdopt(cluster);
        return Optional.of(Remedies.onCluster(Action.ADOPT, condition, name, cluster));
    }

    /** The command itself has no {@code --yes}, so that pasting it cannot stop a working group. */
    private String consentToAdopt(ClusterId cluster) {
        boolean stopsOwner = survey.named(name).stream()
                .anyMatch(owner ->
                        !owner.cluster().equals(cluster) && owner.listed().canServe());
        return stopsOwner ? " (needs --yes, because it stops the serving cluster)" : "";
    }

    private Stream<GroupView> orphans() {
        return clusters.stream().filter(GroupView::isOrphan);
    }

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

    private Succession successionOf(GroupView group) {
        return survey.ledger()
                .map(ledger -> ledger.successions().get(group.cluster()))
                .orElse(Succession.NONE);
    }
}
