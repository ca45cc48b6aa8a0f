package dev.pando.runtime.context;

import dev.pando.CompactionPolicy;
import dev.pando.RaftException;
import dev.pando.RegisteredMachine;
import dev.pando.core.CoreOptions;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.EventLoop;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.storage.LogStore;
import dev.pando.transport.Backoff;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The settings and resources from which a node is built.
 *
 * @param loop the node's own loop
 * @param writerLoop writes the log
 * @param readerLoop reads the log
 * @param snapshotLoop writes snapshots and reads whole ones
 * @param machinesLoop runs the state machines
 * @param log the member's logger
 * @param group the Raft group within the cluster and the data directory
 * @param incarnation identifies this run of the member's process
 * @param advertised the address at which other members reach this one
 * @param priority how strongly the member is preferred as leader, from 0 to 100
 * @param removeSilentMs how long a leader waits before it removes an unresponsive member; 0 for never
 * @param highestLevel the highest protocol level that the member supports or is held at
 * @param hints addresses to try for other members, besides those in the configuration
 * @param machines the state machines; empty for a raw log
 * @param compactionPolicy when the state machines' log is compacted
 * @param snapshotBytesPerSecond the rate limit for serving snapshots; 0 for none
 * @param scrubBytesPerSecond how fast stored data is scanned for corruption; 0 to disable scrubbing
 * @param callbackLoop runs the application's listeners and callbacks
 * @param voting completes when the member is known to be a voter
 * @param ending called when the node has stopped
 * @param backoffs creates the back-off for reconnecting
 */
public record NodeResources(
        Environment environment,
        EventLoop loop,
        EventLoop writerLoop,
        EventLoop readerLoop,
        EventLoop snapshotLoop,
        EventLoop machinesLoop,
        LogStore store,
        MemberLogger log,
        CoreOptions coreOptions,
        long group,
        MemberId self,
        long incarnation,
        String advertised,
        int priority,
        long removeSilentMs,
        int highestLevel,
        List<String> hints,
        int maxEntryBytes,
        long joinTimeoutMs,
        IdentityStore identity,
        List<RegisteredMachine<?, ?>> machines,
        CompactionPolicy compactionPolicy,
        long snapshotBytesPerSecond,
        long scrubBytesPerSecond,
        EventLoop callbackLoop,
        CompletableFuture<Void> voting,
        Ending ending,
        Supplier<Backoff> backoffs) {

    /** The id of the only Raft group that a member runs. */
    public static final long GROUP = 0;

    /** Cleans up after a node has stopped. Called on the node's loop. */
    public interface Ending {
        /**
         * Releases all resources.
         *
         * @param reason the exception that operations fail with from now on
         * @param cause null if the application asked for the stop
         */
        void stopped(RaftException reason, @Nullable Throwable cause);
    }

    public void stopped(RaftException reason, @Nullable Throwable cause) {
        ending.stopped(reason, cause);
    }

    public Backoff backoff() {
        return backoffs.get();
    }
}
