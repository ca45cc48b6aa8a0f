package dev.pando.host.fleet.protocol;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.host.fleet.metadata.Lineage;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.metadata.Trailing;
import dev.pando.transport.HostPacket;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a host reports about itself.
 *
 * @param id null if the host is too old to support fleets
 * @param lineage of the fleet that it has entered; the id is {@link ClusterId#UNKNOWN} if there is none
 * @param problem why it is not enrolled although it has a fleet, or was started to form or join one; otherwise empty
 * @param hasQuorum whether it is in contact with a quorum of the metadata group
 * @param neighbours its fleet's hosts; without a fleet, those that its groups name or are connected to
 * @param condition see {@link dev.pando.Fleet.HostState#condition}
 * @param freeSlots how many more replicas it can take
 * @param extension empty if the host is older than version 0.4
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
        @Trailing Optional<HostDetails> extension) {

    /** The problem of a host whose enrolment has met no obstacle. */
    public static final String ENTERING = "The host is entering its fleet.";

    /** Describes a host that does not support fleets. */
    public static HostInfo of(HostPacket.ReplicaPage page) {
        Stream<String> named = page.replicas().stream()
                .flatMap(replica -> replica.roster().stream())
                .map(entry -> entry.server().address());
        return new HostInfo(
                page.address(),
                null,
                0,
                Metadata.EMPTY.lineage(),
                false,
                "",
                false,
                Stream.concat(named, page.connectedHosts().stream()).distinct().toList(),
                "",
                "ok",
                page.replicas().size(),
                1_000_000,
                Optional.empty());
    }

    public HostDetails details() {
        return extension.orElse(HostDetails.NONE);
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

    /** Returns whether the hosts of another fleet belong in this host's. */
    public boolean succeeds(ClusterId other) {
        return lineage.predecessors().contains(other);
    }
}
