package dev.pando.runtime.repair;

import dev.pando.InvalidDataException;
import dev.pando.RemovedException;
import dev.pando.internal.FailureCause;
import dev.pando.internal.Failures;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.env.Cleanup;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.runtime.peer.LoopHandlers;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.store.LogRepair;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Hello;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Repairs a member's log before the member starts. It asks the other members in turn for the entries that are corrupt
 * here, and serves entries to members that are repairing their own logs. Until the log is repaired, the member neither
 * votes nor acknowledges entries, so the cluster cannot rely on data that is missing. If the stored term and vote are
 * corrupt or missing, the last step polls the other members for their terms.
 *
 * <p>Runs on the given event loop.
 */
public final class StartupRepair {
    /** Buffered entries may use the heap size divided by this, because they are copied twice on the way to a file. */
    private static final int HEAP_DIVISOR = 4;

    /** Caps the buffered entries, whose frames must fit into one array. A segment's records can exceed this size. */
    private static final long MAX_BUFFERED_BYTES = 1 << 30;

    private final Environment environment;
    private final EventLoop loop;
    private final MemberLogger log;
    private final DataDirectory directory;
    private final Identity identity;
    private final LogRepair repair;
    private final RepairPeerSelector peers;
    private final Hello hello;
    private final long timeoutNanos;
    private final long maxBufferedBytes;
    private final StartupRepairAcceptor acceptor;
    private final Transport.Listening listening;
    private final CompletableFuture<Void> completion = new CompletableFuture<>();

    /**
     * The first index of a range that does not fit into memory, and for which no member asked since has offered a
     * covering snapshot; 0 if there is none.
     */
    private long oversizedFrom;

    /** The value of {@link LogRepair#progress} when a member last helped. */
    private long progress;

    /** The fetch from the current peer; null if there is no connection to one. */
    private @Nullable RangeFetch fetch;

    /** Null unless this member has lost its term and vote, and its log is complete. Read by any thread. */
    private volatile @Nullable LostVoteRecovery voteRecovery;

    /** Counts the times that the repair made progress. Read by any thread. */
    private final AtomicLong steps = new AtomicLong();

    /** The most bytes that any attempt has received for the range currently requested. */
    private long maxReceivedBytes;

    private boolean isClosed;

    /** @param hello the handshake to send, which identifies this node as a member that is not running yet */
    public StartupRepair(
            Environment environment,
            EventLoop loop,
            MemberLogger log,
            DataDirectory directory,
            Identity identity,
            LogRepair repair,
            List<String> addresses,
            Hello hello,
            long timeoutNanos,
            StartupRepairAcceptor acceptor,
            Transport.Listening listening) {
        this.environment = environment;
        this.loop = loop;
        this.log = log;
        this.directory = directory;
        this.identity = identity;
        this.repair = repair;
        this.peers = new RepairPeerSelector(identity.member(), addresses);
        this.hello = hello;
        this.timeoutNanos = timeoutNanos;
        this.maxBufferedBytes = maxBufferedBytes(environment);
        this.acceptor = acceptor;
        this.listening = listening;
        loop.execute(() -> {
            acceptor.attach(repair);
            proceed();
        });
    }

    /** Returns the maximum bytes of entries that may be buffered for one repair write. */
    static long maxBufferedBytes(Environment environment) {
        return Math.min(MAX_BUFFERED_BYTES, environment.heapBytes() / HEAP_DIVISOR);
    }

    /**
     * Returns a future that completes when the log is repaired and all resources are released, so that the member can
     * start. It fails if the log cannot be repaired.
     */
    public CompletableFuture<Void> completion() {
        return completion;
    }

    /** Lists the members whose term is still needed; empty if there are none. Called by any thread. */
    public String awaited() {
        LostVoteRecovery recovery = voteRecovery;
        return recovery == null ? "" : recovery.awaited();
    }

    /** Returns a counter that grows whenever new data arrives from another member. Called by any thread. */
    public long steps() {
        return steps.get();
    }

    /** Aborts the repair. Entries that are already repaired are kept. Called by any thread. */
    public void close() {
        loop.execute(() -> end(new InvalidDataException(
                "The log repair was stopped before it finished. Start the member again to continue it.")));
    }

    private void end(@Nullable Throwable cause) {
        if (isClosed) {
            return;
        }
        isClosed = true;
        closeFetch();
        LostVoteRecovery recovery = voteRecovery;
        if (recovery != null) {
            recovery.close();
        }
        Cleanup.closeTransport(listening::close, log);
        Cleanup.closeTransport(acceptor::close, log);
        Cleanup.closeTransport(environment::close, log);
        Cleanup.close(repair::close, log, "Could not close a partly received snapshot: {}");
        Cleanup.closeDirectory(directory, log);
        loop.close();
        if (cause == null) {
            completion.complete(null);
        } else {
            completion.completeExceptionally(cause);
        }
    }

    private void closeFetch() {
        if (fetch != null) {
            fetch.close();
            fetch = null;
        }
    }

    private void failOversized(long fromIndex) {
        end(new InvalidDataException(String.format(
                Locale.ROOT,
                "The log in %s is corrupt, and the replacement entries from index %d on exceed the %d KiB that"
                        + " this process can repair at once. Restart it with a larger heap, up to 4 GiB (-Xmx), or"
                        + " remove member %s from its cluster and join as a new member with an empty data directory."
                        + " Move the old one away instead of deleting it.",
                directory.path(),
                fromIndex,
                maxBufferedBytes >> 10,
                identity.member())));
    }

    /**
     * Fails the repair if a peer rejected this member's options or version, since no member will help until they
     * change.
     */
    private void failIfIncompatible(@Nullable CloseReason reason) {
        if (reason != null && (reason.refusal() == Verdict.Code.OPTIONS || reason.refusal() == Verdict.Code.LEVEL)) {
            end(new InvalidDataException("The log in " + directory.path()
                    + " is corrupt and cannot be repaired, because another member refused the connection: "
                    + reason.detail()));
        }
    }

    private void failOnIo(IOException cause) {
        end(new InvalidDataException(Failures.messageOf(cause), cause));
    }

    /** Requests the next missing data, or finishes the repair. */
    private void proceed() {
        if (isClosed) {
            return;
        }
        try {
            LogRepair.Missing missing = repair.next();
            boolean isVoteLost = repair.term() == LogRepair.UNKNOWN;
            if (missing == null && isVoteLost) {
                recoverVote();
            } else if (missing == null) {
                log.info("Repaired the log of member {}.", identity.member().brief());
                end(null);
            } else if (missing.isForLeader() && isVoteLost) {
                String why = "The term, the vote and the end of the log are all lost in "
                        + directory.path() + ", so it is unknown which entries member " + identity.member()
                        + " acknowledged. Join as a new member, with an empty directory, to replace this one."
                        + " Move the old one away instead of deleting it.";
                end(new InvalidDataException(why, new FailureCause(FailureCause.Kind.VOTE_AND_LOG_END_LOST, why)));
            } else {
                request(missing);
            }
        } catch (IOException e) {
            failOnIo(e);
        }
    }

    private void request(LogRepair.Missing missing) {
        if (peers.haveAllFailed() && oversizedFrom > 0) {
            failOversized(oversizedFrom);
        } else if (peers.haveAllFailed()) {
            peers.resetFailures();
            loop.schedule(timeoutNanos / 4, this::proceed);
        } else if (fetch == null) {
            RangeFetch.Context context =
                    new RangeFetch.Context(loop, log, identity.member(), repair, peers, timeoutNanos, maxBufferedBytes);
            fetch = new RangeFetch(context, this::connect, missing, new FetchListener());
        } else {
            fetch.fetch(missing);
        }
    }

    private void recoverVote() throws IOException {
        closeFetch();
        SafeTermFinder finder = new SafeTermFinder(identity.member(), repair.configurations());
        LostVoteRecovery recovery = new LostVoteRecovery(
                loop,
                this::connect,
                timeoutNanos,
                finder,
                peers.addresses(),
                this::restoreVote,
                this::failIfIncompatible);
        voteRecovery = recovery;
        recovery.startRound();
    }

    private void restoreVote(long safeTerm) {
        try {
            repair.restoreVote(safeTerm, identity.member());
            proceed();
        } catch (IOException e) {
            failOnIo(e);
        }
    }

    private RepairConnection connect(String address, RepairConnection.Handler handler) {
        return new RepairConnection(loop, timeoutNanos, events -> dial(address, events), handler);
    }

    private Connection dial(String address, ConnectionHandler handler) {
        return environment.transport().connect(address, hello, LoopHandlers.on(loop, handler));
    }

    /** Tracks the progress of a {@link RangeFetch}, and continues or ends the repair when the fetch finishes. */
    private final class FetchListener implements RangeFetch.Listener {
        @Override
        public void received(long bytes) {
            if (bytes > maxReceivedBytes) {
                maxReceivedBytes = bytes;
                steps.incrementAndGet();
            }
        }

        @Override
        public void finished(boolean isUseful) {
            if (repair.progress() > progress) {
                progress = repair.progress();
                maxReceivedBytes = 0;
                oversizedFrom = 0;
                steps.incrementAndGet();
                peers.resetFailures();
                peers.resetCompacted();
            }
            if (!isUseful) {
                peers.advance();
                closeFetch();
            }
            proceed();
        }

        @Override
        public void connectionLost(@Nullable CloseReason reason) {
            failIfIncompatible(reason);
            if (!isClosed) {
                finished(false);
            }
        }

        @Override
        public void oversized(long fromIndex, boolean maySnapshotReplace) {
            if (maySnapshotReplace) {
                oversizedFrom = fromIndex;
            } else {
                failOversized(fromIndex);
            }
        }

        /** A snapshot covers only committed entries, so a removal recorded in it is final. */
        @Override
        public void removed() throws IOException {
            directory.save(identity.withState(Identity.State.REMOVED));
            end(new RemovedException(
                    "Member " + identity.member() + " was removed from its cluster, and its data cannot be"
                            + " used again. Move the directory away instead of deleting it."
                            + " Join as a new member with an empty data directory."));
        }

        @Override
        public void failed(IOException cause) {
            failOnIo(cause);
        }
    }
}
