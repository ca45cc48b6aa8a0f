package dev.pando.host.fleet.protocol;

import dev.pando.AccessStatus;
import dev.pando.access.CertificateState;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.host.fleet.metadata.Lineage;
import dev.pando.host.fleet.metadata.Origin;
import dev.pando.host.fleet.metadata.Trailing;
import dev.pando.storage.host.HostConflict;
import dev.pando.storage.host.HostFence;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a host reports about itself in response to {@link Request.Describe}. Clients and the controller use it to find
 * further hosts, to tell which fleet each belongs to, and to place replicas.
 *
 * <p>A {@link Lineage} is a fleet's id with its history of merges and rebuilds.
 *
 * @param id always present
 * @param lineage of the fleet that it has entered; the id is {@link ClusterId#UNKNOWN} if there is none
 * @param isEnrolled whether the fleet's metadata lists the host and its replicas
 * @param problem why it is not enrolled although it has a fleet, or was started to form or join one; otherwise empty
 * @param hasQuorum whether it is in contact with a quorum of the metadata group
 * @param neighbours its fleet's hosts; without a fleet, those that its groups name or are connected to
 * @param zone its failure domain, or empty
 * @param condition see {@link dev.pando.Fleet.HostState#condition}
 * @param replicas how many replicas of the application's groups it has
 * @param freeSlots how many more replicas it can take
 * @param extension always present, like the two after it. The wire format encodes them as optional
 */
public record HostInfo(
        String address,
        @Nullable MemberId id,
        int electionTimeoutMs,
        Lineage lineage,
        boolean isEnrolled,
        String problem,
        boolean hasQuorum,
        List<String> neighbours,
        String zone,
        String condition,
        int replicas,
        int freeSlots,
        @Trailing Optional<HostDetails> extension,
        @Trailing Optional<Provenance> secondExtension,
        @Trailing Optional<CertificateState> certificates) {

    /**
     * The value of {@link #problem} while a host's enrolment is proceeding normally. The wire format has no other sign
     * of this state, so clients compare the text. Do not reword it.
     */
    public static final String ENTERING = "The host is entering its fleet.";

    public HostDetails details() {
        return extension.orElseThrow();
    }

    public AccessStatus access() {
        return certificates.orElse(CertificateState.NONE).addTo(details().access());
    }

    public boolean lacksPolicy() {
        return details().access().mode() == AccessStatus.Mode.OFF;
    }

    public Provenance provenance() {
        return secondExtension.orElseThrow();
    }

    public Optional<HostConflict> conflict() {
        return provenance().conflict();
    }

    /** Explains the alarm or the fence that puts this host on the old side of a recovery; empty if there is none. */
    public Optional<String> whyReplaced() {
        return conflict()
                .filter(alarm -> alarm.cause() == HostConflict.Cause.RECOVERED && !alarm.isNewSide())
                .map(alarm -> alarm.explain(address()))
                .or(() -> details()
                        .fence()
                        .filter(fence -> fence.kind() == HostFence.Kind.DISPUTED)
                        .map(fence -> fence.explain(address())));
    }

    /** Returns whether this host has an alarm, and the other host is on the other side of that conflict. */
    public boolean opposes(HostInfo other) {
        return conflict()
                .filter(alarm -> alarm.isOtherSide(other.address, other.fleet()))
                .isPresent();
    }

    /** Returns whether an operator has given up another host with this host's id, in favour of this one. */
    public boolean hasGivenUp(HostInfo twin) {
        return provenance().givenUpAtMs() > twin.provenance().givenUpAtMs();
    }

    public boolean isInService() {
        return isEnrolled && hasQuorum;
    }

    public boolean isRebuildOf(ClusterId other) {
        return succeeds(other) && !lineage.merged().contains(other);
    }

    /** Returns whether this host's fleet, which was rebuilt from an old one, has not given up that fleet. */
    public boolean mayBeRehearsalOf(Lineage old) {
        return provenance().isUndeclaredRebuild()
                || !details().origin().movedSince(old).isEmpty();
    }

    /** Returns the survivors of this fleet's rebuilds whose originals conflict with it if they run in an old fleet. */
    public List<Origin.Relocation> originalsIn(Lineage old) {
        return Stream.concat(details().origin().movedSince(old).stream(), provenance().runningSurvivors().stream())
                .filter(survivor -> !old.predecessors().contains(survivor.fleet()))
                .toList();
    }

    public ClusterId fleet() {
        return lineage.id();
    }

    public boolean hasFleet() {
        return !fleet().equals(ClusterId.UNKNOWN);
    }

    /** Returns whether both hosts have the same fleet, or will have once a merge or a rebuild has reached them. */
    public boolean sharesFleetWith(HostInfo other) {
        return hasFleet() && (fleet().equals(other.fleet()) || succeeds(other.fleet()) || other.succeeds(fleet()));
    }

    /** Returns whether this host's fleet has absorbed another fleet, or was rebuilt from it. */
    public boolean succeeds(ClusterId other) {
        return lineage.predecessors().contains(other);
    }
}
