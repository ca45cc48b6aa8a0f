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
 * What a node is made of.
 *
 * @param loop the node's own
 * @param writerLoop where the log is written
 * @param readerLoop where the log is read
 * @param snapshotLoop where snapshots are written, and read as a whole
 * @param machinesLoop where machines run
 * @param log what it says to those who run it
 * @param group which group of its cluster and data directory, 0 for the first
 * @param incarnation of this process
 * @param advertised where other members reach this one
 * @param priority how much it is preferred as a leader, 0 to 100
 * @param removeSilentMs after how long a leader removes a member that it does not hear of; 0 for never
 * @param highestLevel the highest protocol level that it knows, or is held back to
 * @param hints addresses where some of them may be by now, besides those that the cluster knows
 * @param machines that the log belongs to; empty if it belongs to its users
 * @param compactionPolicy when the machines' log is compacted
 * @param snapshotBytesPerSecond how fast snapshots are given to others; 0 for as fast as can be
 * @param scrubBytesPerSecond how fast what is stored is read to find damage; 0 for never
 * @param callbackLoop runs the application's listeners and callbacks
 * @param voting completes when the member is known to be a voter
 * @param ending what happens when the node has stopped
 * @param backoffs how long to wait before connecting again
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

    /** What happens when a node has stopped. Called on its loop. */
    public interface Ending {
        /**
         * Release everything.
         *
         * @param reason what operations fail with from now on
         * @param cause null if its owner wished it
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
