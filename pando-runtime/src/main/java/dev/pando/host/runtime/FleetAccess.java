package dev.pando.host.runtime;

import dev.pando.AccessStatus;
import dev.pando.access.HostCaller;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.agent.FleetHost;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.local.ReplicaView;
import dev.pando.storage.ancestry.Ancestry;
import dev.pando.storage.host.Standing;
import dev.pando.storage.host.TrashEntry;
import dev.pando.transport.HostPacket;
import dev.pando.transport.HostPacket.Operate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link FleetHost} by forwarding each call to a part of the host's runtime, so that the fleet's agent does
 * not depend on this package. A change to a replica is queued on that replica's loop. Thread-safe.
 */
record FleetAccess(HostRuntime host) implements FleetHost {
    @Override
    public @Nullable ReplicaView view(String group) {
        return host.replicas.view(group);
    }

    @Override
    public List<ReplicaView> views() {
        return host.replicas.viewsAfter("").toList();
    }

    @Override
    public HostPacket.Located locate(String group) {
        return host.admin.reports.locate(group);
    }

    @Override
    public AccessStatus accessStatus() {
        return host.resources.access.status();
    }

    @Override
    public void fail(RuntimeException cause) {
        host.resources.fail.accept(cause);
    }

    @Override
    public boolean isDiskStalled() {
        return host.resources.watchdog.isDiskStalled();
    }

    @Override
    public CompletableFuture<?> run(Operate operation) {
        return host.admin.steps.runForFleet(operation);
    }

    @Override
    public CompletableFuture<?> purge(ReplicaView replica) {
        return host.replicas.<Void>submit(
                replica.group(), (current, result) -> current.purge(replica.launch(), result));
    }

    @Override
    public CompletableFuture<?> trash(ReplicaView replica, String reason) {
        return host.replicas.<Void>submit(
                replica.group(), (current, result) -> current.trash(replica.launch(), reason, result));
    }

    @Override
    public List<TrashEntry> trashEntries() {
        return host.trashEntries();
    }

    @Override
    public CompletableFuture<?> untrash(String group, ClusterId cluster) {
        return host.replicas.<LocalMember>submit(group, (replica, result) -> replica.untrash(cluster, result));
    }

    @Override
    public CompletableFuture<?> releaseUploads(Metadata state) {
        return host.admin.uploads.release(state.operations().values());
    }

    @Override
    public <T> CompletableFuture<T> serve(Request<T> request) {
        return host.admin.serve(request, HostCaller.HOST);
    }

    @Override
    public Standing standingOf(String group) {
        return host.replicas.fenceOf(group).map(ReplicaFence::standing).orElse(Standing.UNCONTESTED);
    }

    @Override
    public Ancestry ancestryOf(String group) {
        return host.replicas.fenceOf(group).map(ReplicaFence::ancestry).orElse(Ancestry.NONE);
    }

    @Override
    public CompletableFuture<?> setStanding(String group, Standing standing) {
        return host.replicas.<Void>submit(group, (replica, result) -> replica.setStanding(standing, result));
    }

    @Override
    public CompletableFuture<?> applyHostFence() {
        return host.replicas.submitToAll(Replica::applyFence);
    }
}
