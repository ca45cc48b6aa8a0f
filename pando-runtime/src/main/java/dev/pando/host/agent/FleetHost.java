package dev.pando.host.agent;

import dev.pando.AccessStatus;
import dev.pando.HostOptions;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.host.mux.Multiplexer;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.NodeOptions;
import dev.pando.runtime.local.ReplicaView;
import dev.pando.storage.ancestry.Ancestry;
import dev.pando.storage.host.HostDirectory;
import dev.pando.storage.host.Standing;
import dev.pando.storage.host.TrashEntry;
import dev.pando.storage.store.Notices;
import dev.pando.transport.HostPacket;
import dev.pando.transport.HostPacket.Operate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * What this package needs from the host's runtime, which implements the interface: the state of the replicas, and the
 * means to start, stop and delete them. The {@linkplain dev.pando.host.agent package description} defines the terms.
 * Thread-safe. The futures complete on any thread.
 */
public interface FleetHost {

    /**
     * The host's fixed resources.
     *
     * @param hasFixedPort false if the system chose the address's port, so that no other host can remember the address
     * @param mux carries the host's connections
     */
    record Resources(
            String address,
            boolean hasFixedPort,
            NodeOptions options,
            HostOptions hostOptions,
            HostDirectory directory,
            Environment environment,
            Multiplexer mux,
            Notices log) {
        long electionNanos() {
            return options.electionTimeoutMs() * 1_000_000L;
        }
    }

    /** Returns the state of a group's replica, or null if the host has none. */
    @Nullable ReplicaView view(String group);

    /** Returns the replicas of the application's groups. */
    List<ReplicaView> views();

    /** Returns whether the host runs a group, and which other hosts a client could ask for it. */
    HostPacket.Located locate(String group);

    boolean isDiskStalled();

    AccessStatus accessStatus();

    /** Stops the host, and fails its start if that is still in flight. */
    void fail(RuntimeException cause);

    /** Returns whether the cluster of a group's replica owns its name, as far as the host knows. */
    Standing standingOf(String group);

    /** Returns the record of the recovery that has created a replica's cluster on this host, if any. */
    Ancestry ancestryOf(String group);

    /** Records a standing, and stops or resumes the group's replica accordingly. Completes once it has stopped. */
    CompletableFuture<?> setStanding(String group, Standing standing);

    /**
     * Stops or resumes all replicas, after the host's own fence has changed.
     *
     * <p>A host is <em>fenced</em>, and runs no group, when a data directory may have been copied: see
     * {@link CopyDetector}.
     */
    CompletableFuture<?> applyHostFence();

    /** Runs an operation without consulting the fleet. A new replica gets the request's cluster id. */
    CompletableFuture<?> run(Operate operation);

    /** Stops a group's replica and deletes its files, provided that it is still the one in the view. */
    CompletableFuture<?> purge(ReplicaView replica);

    /** Like {@link #purge}, but keeps the files in the host's trash. The reason is a sentence for the operator. */
    CompletableFuture<?> trash(ReplicaView replica, String reason);

    /** Returns the replicas in the trash, oldest first. Does no I/O. */
    List<TrashEntry> trashEntries();

    /** Takes a replica out of the trash, and resumes it. Fails if the host has another cluster with that name. */
    CompletableFuture<?> untrash(String group, ClusterId cluster);

    /** Deletes the kept uploads whose operations have ended, or were never recorded. */
    CompletableFuture<?> releaseUploads(Metadata state);

    /** Serves a request that the host sends to its own address. */
    <T> CompletableFuture<T> serve(Request<T> request);
}
