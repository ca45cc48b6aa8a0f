package dev.pando.host.agent;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.HostRecord;
import dev.pando.host.fleet.metadata.Lineage;
import dev.pando.host.fleet.metadata.MetadataGroup;
import dev.pando.internal.argument.GroupNames;
import dev.pando.internal.descent.ClusterOrigins;
import dev.pando.internal.loop.Async;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.local.ReplicaView;
import dev.pando.transport.HostPacket.Operation;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Starts a new fleet on this host: it creates the metadata group, writes the first records, and stores the fleet's id.
 * That happens when hosts first form a fleet, and when an operator <em>rebuilds</em> one that has lost its quorum. In
 * this class, "the replica" is the host's replica of the metadata group.
 *
 * <p>A rebuild first moves the old replica to the host's trash. If the rebuild is interrupted, the host still belongs
 * to the old fleet, and this class brings that replica back. Runs on the fleet's loop, as part of {@link Enrolment}.
 */
final class FleetBootstrap {
    private final FleetHost host;
    private final FleetHost.Resources resources;
    private final Async async;
    private final Enrolment enrolment;

    /** Completes when the replica that an interrupted rebuild had set aside is back from the trash. */
    private CompletableFuture<?> untrashing = completedFuture(null);

    private boolean isRunning;

    FleetBootstrap(FleetHost host, FleetHost.Resources resources, Async async, Enrolment enrolment) {
        this.host = host;
        this.resources = resources;
        this.async = async;
        this.enrolment = enrolment;
    }

    boolean isRunning() {
        return isRunning;
    }

    /**
     * Starts a new fleet. No other host learns of it until this host has recorded it, so a crash leaves nothing in use.
     *
     * @param isDeclared whether the fleet stems from a list of peers in the hosts' options
     * @param expected the hosts that are to enter the fleet
     * @param predecessors the fleets that this one replaces
     * @param inheritance the commands that carry over a predecessor's records
     * @return false if this host is already starting a fleet
     */
    CompletableFuture<Boolean> run(
            boolean isDeclared, List<HostRecord> expected, List<ClusterId> predecessors, List<Command> inheritance) {
        if (isRunning) {
            return completedFuture(false);
        }
        isRunning = true;
        ClusterId random = new ClusterId(
                resources.environment().random(), resources.environment().random());
        // By this record, a wiped host recognizes its fleet even after its peers have left it.
        ClusterId id = ClusterOrigins.bootstrapped(random, resources.options().peers());
        return setAsideOldReplica()
                .thenCompose(done -> enrolment.run(Operation.START, id, List.of()))
                .thenCompose(started -> initialize(Lineage.of(id, isDeclared, predecessors), expected, inheritance))
                .thenApply(done -> {
                    enrolment.save(
                            id, expected.stream().map(HostRecord::address).toList());
                    resources.log().info("This host has formed fleet {}.", id);
                    return true;
                })
                .whenComplete((done, failure) -> isRunning = false);
    }

    private CompletableFuture<Void> initialize(Lineage lineage, List<HostRecord> expected, List<Command> inheritance) {
        ReplicaView replica = Objects.requireNonNull(host.view(GroupNames.METADATA));
        LocalMember member = Objects.requireNonNull(replica.member());
        MetadataGroup group = new MetadataGroup(member, async, resources.electionNanos(), enrolment::whyIsolated);
        return group.submit(new Command.Init(lineage, expected))
                .thenCompose(done -> Async.inOrder(inheritance, group::submit));
    }

    private CompletableFuture<?> setAsideOldReplica() {
        ReplicaView replica = host.view(GroupNames.METADATA);
        if (replica == null) {
            return completedFuture(null);
        }
        if (enrolment.hasFleet() && replica.cluster().equals(enrolment.fleet())) {
            // It may hold the last record of the fleet's names, which must outlast an interrupted rebuild.
            return async.onLoop(host.trash(replica, "The fleet was rebuilt."));
        }
        return async.onLoop(host.purge(replica));
    }

    /** Takes the old replica back from the trash, if a rebuild left it there. Called while the host has no replica. */
    void undoInterruptedRebuild() {
        if (untrashing.isDone() && isReplicaSetAside()) {
            untrashing = async.onLoop(host.untrash(GroupNames.METADATA, enrolment.fleet()));
        }
    }

    /** Returns whether the replica that an unfinished rebuild has set aside has yet to resume. */
    boolean isUndoingRebuild() {
        return isReplicaSetAside() || !untrashing.isDone();
    }

    private boolean isReplicaSetAside() {
        return enrolment.hasFleet()
                && resources
                        .directory()
                        .trash()
                        .find(GroupNames.METADATA, enrolment.fleet())
                        .isPresent();
    }
}
