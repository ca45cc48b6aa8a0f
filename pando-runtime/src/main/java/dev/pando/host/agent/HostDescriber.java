package dev.pando.host.agent;

import dev.pando.access.CertificateState;
import dev.pando.core.membership.MemberId;
import dev.pando.host.fleet.metadata.GroupRecord;
import dev.pando.host.fleet.metadata.HostConditions;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.metadata.MetadataGroup;
import dev.pando.host.fleet.metadata.Origin;
import dev.pando.host.fleet.protocol.CallerScope;
import dev.pando.host.fleet.protocol.HostDetails;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Provenance;
import dev.pando.internal.format.MemberState;
import dev.pando.runtime.local.ReplicaView;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Builds the {@link HostInfo} with which a host describes itself. Clients, other hosts and the controller learn from it
 * which fleet the host is in, which hosts it knows, and whether it can take replicas. Runs on the fleet's loop.
 */
final class HostDescriber {
    /** A host with less free space takes no further replica. */
    private static final long MIN_FREE_BYTES = 16 << 20;

    private final FleetHost host;
    private final FleetHost.Resources resources;
    private final LocalFleet local;
    private final Enrolment enrolment;
    private final HostFencing fencing;
    private final HostAlarm hostAlarm;
    private final DeclarationStore declarations;

    HostDescriber(
            FleetHost host,
            FleetHost.Resources resources,
            LocalFleet local,
            Enrolment enrolment,
            HostFencing fencing,
            HostAlarm hostAlarm,
            DeclarationStore declarations) {
        this.host = host;
        this.resources = resources;
        this.local = local;
        this.enrolment = enrolment;
        this.fencing = fencing;
        this.hostAlarm = hostAlarm;
        this.declarations = declarations;
    }

    /** @param scope how much of the fleet the caller may see, which the description tells it */
    HostInfo describe(CallerScope scope) {
        List<ReplicaView> replicas = host.views();
        String problem = local.whyNotEnrolled();
        boolean isEnrolled = problem.isEmpty() && !enrolment.isStandalone();
        boolean hasQuorum = local.group().flatMap(MetadataGroup::controller).isPresent();
        int freeSlots = Math.max(0, resources.hostOptions().maxGroups() - replicas.size());
        HostDetails details = details(scope);
        return new HostInfo(
                resources.address(),
                resources.directory().id(),
                resources.options().electionTimeoutMs(),
                local.lineage(),
                isEnrolled,
                problem,
                hasQuorum,
                neighbours(replicas),
                resources.hostOptions().zone(),
                condition(freeSlots),
                replicas.size(),
                freeSlots,
                Optional.of(details),
                Optional.of(provenance()),
                Optional.of(CertificateState.of(details.access())));
    }

    /** Returns the fleet's hosts. A host with replicas but no fleet names their members' hosts and its connections. */
    private List<String> neighbours(List<ReplicaView> replicas) {
        Set<String> neighbours = new TreeSet<>(local.hosts());
        if (!enrolment.hasFleet() && !replicas.isEmpty()) {
            neighbours.addAll(resources.mux().connectedHosts());
            replicas.stream()
                    .map(ReplicaView::member)
                    .filter(Objects::nonNull)
                    .flatMap(member -> GroupRecord.membersOf(member.roster()).stream())
                    .forEach(entry -> neighbours.add(entry.server().address()));
        }
        return List.copyOf(neighbours);
    }

    private HostDetails details(CallerScope scope) {
        Origin origin = ownState().origin();
        return new HostDetails(
                /* supportsLedger= */ true,
                ownState().index(),
                isController(),
                new Origin(origin.survivors(), origin.moved(), origin.isCopy()),
                fencing.fence(),
                enrolment.formerAddress(),
                enrolment.isUnknown(),
                local.state().isEstablished(),
                host.trashEntries().size(),
                host.accessStatus(),
                scope);
    }

    /** Just after the host has entered another fleet, the loaded metadata is still that of the former one. */
    private Metadata ownState() {
        Metadata state = local.state();
        return state.lineage().id().equals(enrolment.fleet()) ? state : Metadata.EMPTY;
    }

    private boolean isController() {
        return local.group().flatMap(MetadataGroup::controller).equals(Optional.of(resources.address()));
    }

    private Provenance provenance() {
        List<Origin.Relocation> survivors = ownState().origin().relocations();
        return new Provenance(
                declarations.current().givenUpAtMs(),
                declarations.givesUpFleet(),
                /* isUndeclaredRebuild= */ !survivors.isEmpty(),
                running(survivors),
                hostAlarm.current(),
                resources.directory().fleet().addressBefore(resources.address()));
    }

    /** Returns the survivors that run in this fleet. Only the controller knows that of hosts other than itself. */
    private List<Origin.Relocation> running(List<Origin.Relocation> survivors) {
        Set<MemberId> running = new HashSet<>(Set.of(resources.directory().id()));
        if (!survivors.isEmpty() && isController()) {
            local.metadata().member().status().members().stream()
                    .filter(member -> !MemberState.UNREACHABLE.matches(member.state()))
                    .map(member -> ownState().hosts().get(member.address()))
                    .filter(record -> record != null && record.isEnrolled())
                    .forEach(record -> running.add(record.id()));
        }
        return survivors.stream()
                .filter(survivor -> running.contains(survivor.host()))
                .toList();
    }

    /** Returns a value of {@link dev.pando.Fleet.HostState#condition}. */
    private String condition(int freeSlots) {
        if (fencing.fence().isPresent()) {
            return HostConditions.FENCED;
        }
        if (host.isDiskStalled()) {
            return HostConditions.UNHEALTHY;
        }
        try {
            long usable = resources
                    .environment()
                    .disk()
                    .usableBytes(resources.directory().path());
            boolean isLowOnSpace = usable >= 0 && usable < MIN_FREE_BYTES; // negative if the disk cannot tell
            return freeSlots == 0 || isLowOnSpace ? HostConditions.FULL : HostConditions.OK;
        } catch (IOException e) {
            return HostConditions.UNHEALTHY;
        }
    }
}
