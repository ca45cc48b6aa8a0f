package dev.pando.host.agent;

import dev.pando.Fleet;
import dev.pando.NoLeaderException;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Lineage;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.metadata.MetadataGroup;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.runtime.local.LocalMember;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a host knows of its fleet without asking another host: its replica of the metadata, and whether it is enrolled.
 * Changed on the fleet's loop. The {@linkplain dev.pando.host.agent package description} defines the terms.
 */
final class LocalFleet {
    private final FleetHost.Resources resources;
    private final Enrolment enrolment;
    private final HostFencing fencing;

    /** Null unless the replica of the metadata group is running. Read by any thread. */
    private volatile @Nullable Attachment attachment;

    /** The latest failure of {@link ReconcileRounds}, or {@link HostInfo#ENTERING} if no round has failed. */
    private String roundProblem = HostInfo.ENTERING;

    /** The components that last as long as one running replica of the metadata group. */
    record Attachment(LocalMember replica, MetadataGroup group, Reconciler reconciler) {}

    LocalFleet(FleetHost.Resources resources, Enrolment enrolment, HostFencing fencing) {
        this.resources = resources;
        this.enrolment = enrolment;
        this.fencing = fencing;
    }

    void onRoundFailed(String problem) {
        roundProblem = problem;
    }

    void setAttachment(@Nullable Attachment attachment) {
        this.attachment = attachment;
    }

    @Nullable Attachment attachment() {
        return attachment;
    }

    Optional<MetadataGroup> group() {
        return Optional.ofNullable(attachment).map(Attachment::group);
    }

    /** @throws NoLeaderException unless the replica of the metadata group is running */
    MetadataGroup metadata() {
        return group().orElseThrow(() -> new NoLeaderException(resources.address() + ": "
                + (enrolment.isStandalone() ? "The host belongs to no fleet." : enrolment.problem())));
    }

    Metadata state() {
        return group().map(MetadataGroup::state).orElse(Metadata.EMPTY);
    }

    /** Returns the history of the host's fleet, which has only the id until that fleet's metadata is loaded. */
    Lineage lineage() {
        Lineage loaded = state().lineage();
        if (loaded.id().equals(enrolment.fleet())) {
            return loaded;
        }
        return Lineage.of(enrolment.fleet(), /* isDeclared= */ false, List.of());
    }

    /** Returns the addresses of the fleet's hosts. */
    Collection<String> hosts() {
        Set<String> listed = state().hosts().keySet();
        return listed.isEmpty() ? enrolment.contacts() : listed;
    }

    Optional<Fleet> describe() {
        Attachment attached = attachment;
        if (enrolment.isStandalone()) {
            return Optional.empty();
        }
        if (attached != null) {
            return Optional.of(attached.group.describe());
        }
        Optional<ClusterId> id = enrolment.hasFleet() ? Optional.of(enrolment.fleet()) : Optional.empty();
        return Optional.of(new Fleet(id, Optional.empty(), enrolment.problem(), List.of(), List.of()));
    }

    /** Returns why the host is not enrolled; empty if it is, or is standalone. */
    String whyNotEnrolled() {
        if (fencing.fence().isPresent()) {
            return fencing.fence().orElseThrow().explain(resources.address());
        }
        Attachment attached = attachment;
        if (attached == null || !state().lineage().id().equals(enrolment.fleet())) {
            if (enrolment.isStandalone()) {
                return "";
            }
            boolean isIsolated = attached != null && attached.group.controller().isEmpty();
            return isIsolated ? enrolment.whyIsolated() : enrolment.problem();
        }
        if (attached.reconciler.isEnrolled()) {
            return "";
        }
        return attached.group.controller().isEmpty() ? enrolment.whyIsolated() : roundProblem;
    }

    /** Returns the highest protocol level that the host's options allow. Called by any thread. */
    int highestLevel() {
        int cap = resources.options().maxProtocolLevel();
        return cap == 0 ? ProtocolLevel.HIGHEST : cap;
    }
}
