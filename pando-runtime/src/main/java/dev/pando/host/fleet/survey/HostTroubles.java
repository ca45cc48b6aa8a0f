package dev.pando.host.fleet.survey;

import dev.pando.Fleet;
import dev.pando.Trouble;
import dev.pando.Trouble.Action;
import dev.pando.Trouble.Kind;
import dev.pando.Trouble.Remedy;
import dev.pando.host.fleet.metadata.HostConditions;
import dev.pando.host.fleet.metadata.Origin;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.storage.host.HostConflict;
import dev.pando.storage.host.HostFence;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The part of a {@link Diagnosis} that examines the hosts, and the quorum of the fleet's metadata group. Each finding
 * is a {@link Trouble}, with the commands that may resolve it, its <em>remedies</em>. A host gets at most one trouble:
 * the first that applies. Pure. The {@linkplain dev.pando.host.fleet.survey package comment} defines the terms.
 *
 * <p>A host has <em>enrolled</em> once it has reported its replicas to the fleet. It is <em>given up</em> if it was
 * removed, or has been missing since a rebuild. A {@link HostFence} keeps its groups stopped, because a data directory
 * may have been copied.
 *
 * @param diagnosis the facts about the whole fleet. Its <em>members</em> are the fleet's hosts that responded
 */
record HostTroubles(Survey survey, Diagnosis diagnosis) {
    /** @param named further addresses to examine, which the caller has given */
    List<Trouble> find(Collection<String> named) {
        Set<String> addresses = new TreeSet<>(survey.addresses());
        addresses.addAll(named);
        addresses.addAll(survey.census().excluded().keySet());
        List<Trouble> troubles = new ArrayList<>();
        if (!survey.rivalLeaders.isEmpty()) {
            troubles.add(split());
        } else if (lacksQuorum()) {
            troubles.add(noQuorum());
        }
        for (String address : addresses) {
            HostInfo host = survey.hostAt(address).orElse(null);
            if (host == null) {
                troubles.add(unreachable(address));
            } else {
                ofResponding(address, host).ifPresent(troubles::add);
            }
        }
        return troubles;
    }

    /** Returns whether the metadata group has lost its quorum, so that a rebuild of the fleet may be needed. */
    private boolean lacksQuorum() {
        List<HostInfo> members = diagnosis.members();
        // A host that is fenced, or that the metadata group does not know, is out of contact even if there is a quorum.
        boolean isAnyUnknown = members.stream().anyMatch(host -> host.details().isUnknown());
        boolean areAllFenced =
                members.stream().allMatch(host -> host.details().fence().isPresent());
        if (survey.isCurrent() || isAnyUnknown || areAllFenced) {
            return false;
        }
        return members.stream().noneMatch(HostInfo::hasQuorum) || areMostVotersDown();
    }

    /** Detects a quorum that was lost just now. The hosts themselves take an election timeout to notice. */
    private boolean areMostVotersDown() {
        List<Fleet.HostState> voters =
                survey.hosts().stream().filter(Fleet.HostState::isVoter).toList();
        long down = voters.stream()
                .filter(voter -> !survey.responds(voter.address()))
                .count();
        return down > 0 && 2 * down >= voters.size();
    }

    private Trouble split() {
        String description = "The fleet's metadata group has no common quorum. It has split, and each of the hosts "
                + String.join(", ", survey.rivalLeaders) + " leads a part of it.";
        return trouble(Kind.NO_METADATA_QUORUM, "", description, List.of(Remedies.of(Action.REBUILD_FLEET, "")));
    }

    private Trouble noQuorum() {
        List<String> down = survey.addresses().stream()
                .filter(host -> !survey.responds(host))
                .toList();
        List<Remedy> remedies = new ArrayList<>(diagnosis.startRemedies(down));
        diagnosis.members().stream()
                .filter(host -> host.condition().equals(HostConditions.FULL))
                .forEach(host -> remedies.add(Remedies.onHost(Action.FREE_SPACE, "", host.address())));
        if (down.isEmpty()) {
            remedies.add(Remedies.of(Action.REBUILD_FLEET, "if a majority of its voters have lost their disks"));
        } else {
            remedies.add(Remedies.givingUp(down, Action.REBUILD_FLEET, /* host= */ ""));
        }
        return trouble(
                Kind.NO_METADATA_QUORUM,
                "",
                "The fleet's metadata group has no quorum, so groups cannot be changed.",
                remedies);
    }

    private Trouble unreachable(String address) {
        Optional<String> newAddress = diagnosis.newAddressOf(address);
        if (newAddress.isPresent() && survey.deadHosts().contains(address)) {
            return formerAddress(address, newAddress.get());
        }
        List<Remedy> remedies = List.of(Remedies.onHost(Action.START_HOST, "", address), retireRemedy(address));
        if (survey.isGivenUp(address)) {
            boolean isRemoved =
                    survey.hosts().stream().noneMatch(host -> host.address().equals(address));
            String state = isRemoved && survey.deadHosts().contains(address)
                    ? " was removed, but groups still have replicas on it."
                    : " was given up, but is not yet drained and removed.";
            return trouble(Kind.HOST_LOST, address, "Host " + address + state, remedies);
        }
        String why = survey.census().failures().getOrDefault(address, "Host " + address + " was not reached.");
        return trouble(Kind.HOST_UNREACHABLE, address, why, remedies);
    }

    /** Describes the address that a host has left. A host that started there would be fenced, and so cannot help. */
    private Trouble formerAddress(String address, String newAddress) {
        String description = "Host " + address + " has moved to " + newAddress
                + ", but groups still have replicas at its former address.";
        String condition = "if the groups do not switch to the new address by themselves";
        Remedy remedy = diagnosis.canDrain(address)
                ? Remedies.onHost(Action.DRAIN, condition, address)
                : Remedies.of(Action.ADD_HOST, condition + ", and you cannot free a host by deleting an orphan");
        return trouble(Kind.HOST_LOST, address, description, List.of(remedy));
    }

    /** Returns the next step in taking a lost host out of the fleet: add a host if needed, drain, and then remove. */
    private Remedy retireRemedy(String address) {
        boolean mayHaveHiddenReplicas = survey.census().isFiltered();
        if (!mayHaveHiddenReplicas && !survey.deadHosts().contains(address)) {
            return Remedies.removing(address);
        }
        List<String> lost = List.of(address);
        return diagnosis.canDrain(address)
                ? Remedies.givingUp(lost, Action.DRAIN, address)
                : Remedies.givingUp(lost, Action.ADD_HOST, "");
    }

    private Optional<Trouble> ofResponding(String address, HostInfo host) {
        HostFence fence = host.details().fence().orElse(null);
        if (fence != null) {
            Kind kind = fence.kind() == HostFence.Kind.REBUILT_COPY ? Kind.FLEET_IS_COPY : Kind.HOST_FENCED;
            return Optional.of(trouble(kind, address, fence.explain(address), fenceRemedies(address, fence)));
        }
        HostConflict alarm = host.conflict().orElse(null);
        if (alarm != null) {
            return Optional.of(trouble(
                    Kind.RECOVERY_CONFLICT, address, alarm.describe(address), conflictRemedies(address, alarm)));
        }
        if (survey.duplicatesEnrolledHost(host)) {
            String description = "Host " + address + " runs on a copy of another host's data directory.";
            return Optional.of(trouble(Kind.HOST_FENCED, address, description, List.of(stopCopyRemedy(address))));
        }
        HostInfo twin = unnoticedTwinOf(host).orElse(null);
        if (twin != null) {
            String description = "Hosts " + address + " and " + twin.address()
                    + " run on copies of the same data directory. Both may accept writes.";
            return Optional.of(trouble(Kind.RECOVERY_CONFLICT, address, description, List.of(stopCopyRemedy(address))));
        }
        if (diagnosis.isSibling(host)) {
            return Optional.of(secondRebuild(address, host));
        }
        boolean isExcludedFromSurvey = !survey.responds(address);
        boolean isInOtherFleet = host.hasFleet() && !diagnosis.isRelated(host);
        if (isExcludedFromSurvey || isInOtherFleet) {
            return Optional.of(unrelated(address, host));
        }
        if (host.condition().equals(HostConditions.FULL)) {
            String description = "Host " + address + " has too little disk space, or as many replicas as it accepts.";
            return Optional.of(unhealthy(address, description, Action.FREE_SPACE));
        }
        boolean isShutOut = host.details().isUnknown() && !host.hasQuorum();
        boolean awaitsEnrolment = survey.fleet().isPresent() && !host.isEnrolled();
        // No host can enrol without a quorum, and that has a trouble of its own.
        if (isShutOut || (awaitsEnrolment && !lacksQuorum())) {
            return Optional.of(unknown(host));
        }
        if (host.condition().equals(HostConditions.UNHEALTHY)) {
            String description = "Host " + address + " is unhealthy. Its log gives the cause.";
            return Optional.of(unhealthy(address, description, Action.RESTART_HOST));
        }
        return Optional.empty();
    }

    /** If two copies of a directory both have new addresses, neither host looks for the other, so neither has the alarm. */
    private Optional<HostInfo> unnoticedTwinOf(HostInfo host) {
        return survey.census().found().stream()
                .filter(other -> other.isEnrolled() && other.fleet().equals(host.fleet()))
                .filter(other -> Objects.equals(other.id(), host.id())
                        && !other.address().equals(host.address()))
                .filter(other -> other.conflict().isEmpty())
                .findFirst();
    }

    private static List<Remedy> conflictRemedies(String address, HostConflict alarm) {
        String newHost = alarm.newHost(address);
        Remedy givingUp = Remedies.through(newHost, Action.GIVE_UP_OLD, "if the side of " + newHost + " continues", "");
        if (alarm.cause() == HostConflict.Cause.MOVED) {
            String oldHost = alarm.oldHost(address);
            return List.of(
                    givingUp,
                    Remedies.through(oldHost, Action.GIVE_UP_OLD, "if the side of " + oldHost + " continues", ""));
        }
        String isStopped = "if you have permanently stopped the other side";
        return List.of(Remedies.through(address, Action.DISMISS_ALARM, isStopped, ""), givingUp);
    }

    private Trouble secondRebuild(String address, HostInfo host) {
        String description =
                "Host " + address + " belongs to fleet " + host.fleet() + ", another rebuild of this fleet.";
        return trouble(Kind.SECOND_REBUILD, address, description, siblingRemedies(address, host));
    }

    /** A merge needs a quorum in both fleets, and cannot bring two hosts with one id into one fleet. */
    private List<Remedy> siblingRemedies(String address, HostInfo host) {
        for (HostInfo member : diagnosis.members()) {
            if (Objects.equals(member.id(), host.id())) {
                String condition = "to keep " + member.address() + ", which runs on a copy of the same data directory";
                return List.of(Remedies.onHost(Action.STOP_HOST, condition, address));
            }
        }
        Remedy merge = mergeRemedy("", address);
        List<Remedy> remedies = new ArrayList<>(List.of(merge));
        if (lacksQuorum()) {
            remedies.add(rebuildBeforeMerge(merge.via()));
        }
        if (!host.hasQuorum()) {
            remedies.add(rebuildBeforeMerge(address));
        }
        return remedies;
    }

    private static Remedy rebuildBeforeMerge(String via) {
        String condition = "before the merge, if the fleet of " + via + " has permanently lost its quorum";
        return Remedies.through(via, Action.REBUILD_FLEET, condition, "");
    }

    private List<Remedy> fenceRemedies(String address, HostFence fence) {
        String other = fence.otherHost();
        return switch (fence.kind()) {
            case COPY ->
                survey.responds(other)
                        ? List.of(stopCopyRemedy(address))
                        : List.of(stopCopyRemedy(address), unfenceRemedy(Remedies.ifLost(List.of(other)), address));
            case REBUILT_COPY ->
                List.of(stopCopyRemedy(address), unfenceRemedy("if the original fleet is permanently lost", address));
            case DISPUTED -> disputeRemedies(address, other);
            case UNREADABLE ->
                List.of(unfenceRemedy("if its data directory is no copy", address), stopCopyRemedy(address));
        };
    }

    /**
     * Returns the remedies for a host that has stopped because its fleet was rebuilt from a directory at a new address.
     * Only the operator knows whether that was a real recovery, or a rehearsal on a copy (see {@link Origin}).
     *
     * @param rebuilder a host of the rebuilt fleet
     */
    private List<Remedy> disputeRemedies(String address, String rebuilder) {
        List<Remedy> remedies = new ArrayList<>();
        Origin origin =
                survey.hostAt(rebuilder).map(host -> host.details().origin()).orElse(Origin.NONE);
        for (Origin.Relocation relocation : origin.moved()) {
            String original = relocation.formerAddress();
            if (survey.hostAt(original).isEmpty()) {
                remedies.add(Remedies.onHost(Action.START_HOST, "if the rebuild was a rehearsal", original));
            }
        }
        remedies.add(Remedies.through(rebuilder, Action.GIVE_UP_OLD, "if the rebuild was a real recovery", ""));
        remedies.add(unfenceRemedy("if the rebuilt fleet is permanently gone", address));
        return remedies;
    }

    private Trouble unrelated(String address, HostInfo host) {
        List<Remedy> remedies = new ArrayList<>();
        remedies.add(Remedies.onHost(Action.STOP_HOST, "if it was started at this address by mistake", address));
        if (!survey.responds(address)) {
            remedies.add(retireRemedy(address));
        }
        if (host.hasFleet()) {
            remedies.add(mergeRemedy("to make one fleet of both", address));
        }
        String description = "The host that now runs at " + address + " does not belong to this fleet.";
        return trouble(Kind.HOST_UNRELATED, address, description, remedies);
    }

    /** Describes a host that has not enrolled. It keeps trying by itself, unless it was started without a fleet. */
    private Trouble unknown(HostInfo host) {
        String address = host.address();
        boolean isStandalone = !host.hasFleet() && host.problem().isEmpty();
        Remedy restart = Remedies.onHost(Action.RESTART_HOST, "if it does not enter the fleet by itself", address);
        String cause = isStandalone ? "It was started without --join." : host.problem();
        String description = ("The fleet's metadata does not know host " + address + ". " + cause).strip();
        List<Remedy> remedies = new ArrayList<>();
        remedies.add(restart);
        if (isStandalone) {
            remedies.add(mergeRemedy("to enrol it without a restart", address));
        }
        return trouble(Kind.HOST_UNKNOWN, address, description, remedies);
    }

    private Trouble unhealthy(String address, String description, Action repair) {
        Remedy moving = diagnosis.canDrain(address)
                ? Remedies.onHost(Action.DRAIN, "to move its replicas instead", address)
                : Remedies.of(Action.ADD_HOST, "to move its replicas instead");
        return trouble(
                Kind.HOST_UNHEALTHY, address, description, List.of(Remedies.onHost(repair, "", address), moving));
    }

    /**
     * The command is sent to a host of the listed fleet, because the caller's own addresses may lead to both fleets.
     */
    private Remedy mergeRemedy(String condition, String address) {
        String via =
                diagnosis.members().stream().map(HostInfo::address).findFirst().orElse("");
        return Remedies.through(via, Action.MERGE, condition, address);
    }

    private static Remedy stopCopyRemedy(String address) {
        return Remedies.onHost(Action.STOP_HOST, "if the other copy of its data continues", address);
    }

    private static Remedy unfenceRemedy(String condition, String address) {
        return Remedies.through(address, Action.UNFENCE, condition, address);
    }

    private static Trouble trouble(Kind kind, String host, String description, List<Remedy> remedies) {
        return new Trouble(kind, "", Optional.empty(), host, description, remedies);
    }
}
