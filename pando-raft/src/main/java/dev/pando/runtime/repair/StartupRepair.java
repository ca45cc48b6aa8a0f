package dev.pando.runtime.repair;

import dev.pando.InvalidDataException;
import dev.pando.RemovedException;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.Configuration;
import dev.pando.core.membership.Server;
import dev.pando.internal.EventLoop;
import dev.pando.runtime.context.DataDirectories;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.runtime.peer.LoopHandlers;
import dev.pando.storage.CorruptLogException;
import dev.pando.storage.LogRepair;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Repairs a member's log before the member starts. It asks the other members in turn for the entries that are corrupt
 * here, and serves entries to members that are repairing their own logs. Until the log is repaired, the member neither
 * votes nor acknowledges entries, so the cluster cannot rely on data that is missing. If the term and vote are lost,
 * the last step polls the other members for their terms.
 *
 * <p>Runs on the given event loop.
 */
public final class StartupRepair {
    private static final int MAX_REJECTIONS = 20;

    /** Buffered entries may use the heap size divided by this, because they are copied twice on the way to a file. */
    private static final int HEAP_SHARE = 4;

    /** The maximum size of one log segment. */
    private static final long MAX_BUFFERED_BYTES = 1 << 30;

    private final Environment environment;
    private final EventLoop loop;
    private final MemberLogger log;
    private final DataDirectory directory;
    private final Identity identity;
    private final LogRepair repair;

    /**
     * The addresses to ask. Addresses from other members' configurations are added, because the repair may need the
     * leader.
     */
    private final List<String> addresses;

    private final Hello hello;
    private final long timeoutNanos;
    private final long maxBufferedBytes;
    private final Transport.Listening listening;
    private final CompletableFuture<Void> whole = new CompletableFuture<>();

    /** The position in {@link #addresses} of the member to ask. */
    private int turn;

    /** The number of consecutive members that could not help. */
    private int failedAttempts;

    /** The number of responses, since the last progress, saying that the missing entries were compacted. */
    private int compactedReplies;

    /**
     * The first index of a range that does not fit into memory, and for which no member asked since has offered a
     * covering snapshot; 0 if there is none.
     */
    private long oversizedFrom;

    /** The value of {@link LogRepair#progress} when a member last helped. */
    private long progress;

    private @Nullable Peer peer;

    /** Polls for a safe term if this member has lost its own. */
    private @Nullable PeerTermFetcher termFetcher;

    /** A human-readable list of the members that have not replied yet. Read by any thread. */
    private volatile String awaited = "";

    /** Counts the times that the repair made progress. Read by any thread. */
    private final AtomicLong steps = new AtomicLong();

    /** The most bytes that any attempt has received for the range currently requested. */
    private long furthest;

    private boolean closed;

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
        this.addresses = new ArrayList<>(addresses);
        this.hello = hello;
        this.timeoutNanos = timeoutNanos;
        this.maxBufferedBytes = maxBufferedBytes(environment);
        this.listening = listening;
        loop.execute(() -> {
            acceptor.attach(repair);
            proceed();
        });
    }

    /** Returns the maximum bytes of entries that may be buffered for one repair write. */
    static long maxBufferedBytes(Environment environment) {
        return Math.min(MAX_BUFFERED_BYTES, environment.heapBytes() / HEAP_SHARE);
    }

    /**
     * Returns a future that completes when the log is repaired and all resources are released, so that the member can
     * start. It fails if the log cannot be repaired.
     */
    public CompletableFuture<Void> whole() {
        return whole;
    }

    /** Lists the members whose term is still needed; empty if there are none. Called by any thread. */
    public String awaited() {
        return awaited;
    }

    /** Returns a counter that grows whenever new data arrives from another member. Called by any thread. */
    public long steps() {
        return steps.get();
    }

    private void recordReceived(long bytes) {
        if (bytes > furthest) {
            furthest = bytes;
            steps.incrementAndGet();
        }
    }

    /** Aborts the repair. Entries that are already repaired are kept. Called by any thread. */
    public void close() {
        loop.execute(() -> end(new InvalidDataException("The log repair was interrupted before it finished.")));
    }

    private void end(@Nullable Throwable cause) {
        if (closed) {
            return;
        }
        closed = true;
        if (peer != null) {
            peer.end();
        }
        if (termFetcher != null) {
            termFetcher.end();
        }
        listening.close();
        environment.close();
        closeRepair();
        DataDirectories.close(directory, log);
        loop.close();
        if (cause == null) {
            whole.complete(null);
        } else {
            whole.completeExceptionally(cause);
        }
    }

    private void closeRepair() {
        try {
            repair.close();
        } catch (IOException e) {
            log.info("Could not close a partly received snapshot: {}", e.toString());
        }
    }

    /**
     * Handles a removal that happened while this member was down. A snapshot covers only committed entries, so a
     * removal recorded in it is final.
     */
    private void wasRemoved() throws IOException {
        directory.save(identity.withState(Identity.State.REMOVED));
        end(new RemovedException("Member " + identity.member() + " was removed from its cluster, and its data cannot be"
                + " used again. Join as a new member with an empty data directory."));
    }

    /** Fails the repair because the replacement entries do not fit into memory. */
    private void failOversized(long fromIndex) {
        end(new InvalidDataException(
                ("The log in %s is corrupt, and the replacement entries from index %d on exceed the %d KiB that"
                                + " this process can repair at once. Restart it with a larger heap, up to 4 GiB (-Xmx), or"
                                + " remove member %s from its cluster and join as a new member with an empty data"
                                + " directory.")
                        .formatted(directory.path(), fromIndex, maxBufferedBytes >> 10, identity.member())));
    }

    /**
     * Fails the repair if a peer rejected this member's options or version, since no member will help until they
     * change.
     */
    private boolean endIfRefused(ConnectionHandler.CloseReason reason) {
        boolean isFinal = reason.refusal() == Verdict.Code.OPTIONS || reason.refusal() == Verdict.Code.LEVEL;
        if (isFinal) {
            end(new InvalidDataException("The log in " + directory.path()
                    + " is corrupt and cannot be repaired, because another member refused the connection: "
                    + reason.detail()));
        }
        return isFinal;
    }

    /** Fails the repair after a local I/O error. */
    private void failed(IOException cause) {
        end(new InvalidDataException(String.valueOf(cause.getMessage()), cause));
    }

    /** Requests the next missing data, or finishes the repair. */
    private void proceed() {
        if (closed) {
            return;
        }
        try {
            LogRepair.Missing missing = repair.next();
            boolean isVoteLost = repair.term() == LogRepair.UNKNOWN;
            if (missing == null && isVoteLost) {
                findTerm();
            } else if (missing == null) {
                log.info("Repaired the log of member {}.", identity.member().brief());
                end(null);
            } else if (missing.isForLeader() && isVoteLost) {
                end(new InvalidDataException("The term, the vote and the end of the log are all lost in "
                        + directory.path() + ", so it is unknown which entries member " + identity.member()
                        + " acknowledged. Join as a new member, with an empty directory, to replace this one."));
            } else {
                ask(missing);
            }
        } catch (IOException e) {
            failed(e);
        }
    }

    private void findTerm() throws IOException {
        if (peer != null) {
            peer.end();
            peer = null;
        }
        SafeTermFinder poll = new SafeTermFinder(identity.member(), repair.configurations());
        PeerTermFetcher begun = new PeerTermFetcher(loop, new TermFetcherOwner(poll), timeoutNanos, poll, addresses);
        termFetcher = begun;
        begun.ask();
    }

    /** Connects the {@link PeerTermFetcher} to this repair. */
    private final class TermFetcherOwner implements PeerTermFetcher.Owner {
        private final SafeTermFinder poll;

        TermFetcherOwner(SafeTermFinder poll) {
            this.poll = poll;
        }

        @Override
        public Connection connect(String address, ConnectionHandler handler) {
            return environment.transport().connect(address, hello, LoopHandlers.on(loop, handler));
        }

        @Override
        public void awaits(List<Server> servers) {
            awaited = servers.stream()
                    .map(server -> server.id().brief() + " at " + server.address())
                    .collect(Collectors.joining(", "));
        }

        @Override
        public void completed() {
            try {
                repair.restoreVote(poll.term(), identity.member());
                proceed();
            } catch (IOException e) {
                failed(e);
            }
        }

        @Override
        public void lost(ConnectionHandler.CloseReason reason) {
            endIfRefused(reason);
        }
    }

    private void ask(LogRepair.Missing missing) {
        if (failedAttempts >= addresses.size() && oversizedFrom > 0) {
            failOversized(oversizedFrom);
            return;
        }
        if (failedAttempts >= addresses.size()) {
            failedAttempts = 0;
            loop.schedule(timeoutNanos / 4, this::proceed);
            return;
        }
        Peer asked = peer;
        if (asked == null) {
            asked = new Peer(addresses.get(turn));
            peer = asked;
        }
        asked.ask(missing);
    }

    private void learnAddresses(LogEntry configuration) {
        try {
            learnAddresses(Configuration.decode(configuration.payload()).servers());
        } catch (IllegalArgumentException e) {
            log.say(Level.DEBUG, e, "Could not decode the configuration in {}.", configuration);
        }
    }

    private void learnAddresses(Collection<Server> servers) {
        for (Server server : servers) {
            if (!server.id().equals(identity.member()) && !addresses.contains(server.address())) {
                addresses.add(server.address());
            }
        }
    }

    private void attemptFinished(boolean isUseful) {
        if (repair.progress() > progress) {
            progress = repair.progress();
            furthest = 0;
            steps.incrementAndGet();
            failedAttempts = 0;
            compactedReplies = 0;
            oversizedFrom = 0;
        }
        if (!isUseful) {
            failedAttempts++;
            turn = (turn + 1) % addresses.size();
            if (peer != null) {
                peer.end();
                peer = null;
            }
        }
        proceed();
    }

    /** The connection to the member that is being asked for repair data. */
    private final class Peer implements ConnectionHandler {
        private final Connection connection;
        private LogRepair.@Nullable Missing missing;

        /** The entries received so far, starting at the first requested index. */
        private final List<LogEntry> entries = new ArrayList<>();

        /** The size of the received entries, excluding those that are intact locally. */
        private long bytes;

        /** The size of all received entries. */
        private long bufferedBytes;

        /** The number of rejections while fetching the current range. */
        private int rejections;

        private long fromIndex;
        private long toIndex;
        private long termBefore;

        /**
         * Whether the peer is the leader and lacks the missing entries. They were then never committed, so the leader's
         * entries replace them, up to where this log ended. See {@link LogRepair#replace}.
         */
        private boolean isReplacing;

        /** Fetches the peer's snapshot if no member has the entries any more. */
        private @Nullable StartupSnapshotFetcher snapshot;

        private long requestId;
        private boolean isOpen;
        private boolean isOver;
        private EventLoop.@Nullable Timer timeout;

        Peer(String address) {
            connection = environment.transport().connect(address, hello, LoopHandlers.on(loop, this));
        }

        void ask(LogRepair.Missing wanted) {
            missing = wanted;
            isReplacing = wanted.isForLeader();
            ask(wanted.firstIndex(), wanted.lastIndex());
        }

        private void ask(long from, long to) {
            entries.clear();
            bytes = 0;
            bufferedBytes = 0;
            rejections = 0;
            fromIndex = from;
            toIndex = to;
            requestNext();
        }

        private void requestNext() {
            send(new Packet.ReadStored(requestId + 1, fromIndex + entries.size(), toIndex));
        }

        /** @param request must carry the next request id */
        private void send(Packet request) {
            restartTimeout();
            if (isOpen) {
                requestId++;
                connection.send(NodeConfig.GROUP, request);
            }
        }

        private void restartTimeout() {
            if (timeout != null) {
                timeout.cancel();
            }
            timeout = loop.schedule(timeoutNanos, this::fail);
        }

        void end() {
            isOver = true;
            if (timeout != null) {
                timeout.cancel();
            }
            if (snapshot != null) {
                snapshot.close();
            }
            connection.close();
        }

        private void fail() {
            if (!isOver) {
                attemptFinished(false);
            }
        }

        @Override
        public void opened(Connection opened, Verdict.Welcome welcome) {
            isOpen = true;
            if (!isOver) {
                requestNext();
            }
        }

        @Override
        public void received(Connection from, long group, Packet packet) {
            if (isOver) {
                return;
            }
            if (packet instanceof Packet.Stored stored && stored.requestId() == requestId) {
                take(stored);
            } else if (packet instanceof Packet.TermReply known && known.requestId() == requestId) {
                learnAddresses(known.servers());
                fail();
            } else if (packet instanceof Packet.Refused refused && refused.requestId() == requestId) {
                refused();
            } else if (snapshot != null) {
                copy(snapshot, packet);
            }
        }

        /**
         * Retries after a rejection, because the peer may not yet be able to read entries that it has just appended.
         */
        private void refused() {
            rejections++;
            if (entries.isEmpty() || rejections > MAX_REJECTIONS) {
                fail();
            } else {
                loop.schedule(timeoutNanos / MAX_REJECTIONS, () -> {
                    if (!isOver) {
                        requestNext();
                    }
                });
            }
        }

        private void take(Packet.Stored stored) {
            boolean isSameLog = entries.isEmpty()
                    || stored.entries().isEmpty()
                    || stored.termBefore() == entries.get(entries.size() - 1).term();
            if (!isSameLog) {
                fail(); // the peer has truncated entries that it sent earlier
                return;
            }
            if (entries.isEmpty()) {
                termBefore = stored.termBefore();
                toIndex = isReplacing ? Math.min(stored.lastIndex(), missing().endIndex()) : toIndex;
            }
            for (LogEntry entry : stored.entries()) {
                if (entry.kind() == EntryKind.CONFIG) {
                    learnAddresses(entry);
                }
                entries.add(entry);
                bytes += entry.index() < missing().lostFrom() ? 0 : entry.length();
                bufferedBytes += entry.length();
            }
            recordReceived(bufferedBytes);
            boolean mayReplace = stored.leadsInTerm() >= repair.term();
            if (bufferedBytes > maxBufferedBytes) {
                takeOversized(mayReplace);
                return;
            }
            long next = fromIndex + entries.size();
            boolean endsBefore = isReplacing && stored.lastIndex() < next - 1;
            boolean isComplete =
                    next > toIndex || (isReplacing && bytes >= missing().mostBytes());
            if (isReplacing && !mayReplace) {
                send(new Packet.TermQuery(requestId + 1)); // the peer may know the leader's address
            } else if (isComplete && !endsBefore) {
                put(mayReplace, stored.lastIndex());
            } else if (!stored.entries().isEmpty()) {
                requestNext();
            } else if (stored.lastIndex() >= next) {
                onCompacted();
            } else if (mayReplace) {
                replace(stored.lastIndex());
            } else {
                fail();
            }
        }

        /** Handles a range that does not fit into memory at once. */
        private void takeOversized(boolean mayReplace) {
            if (isReplacing && !mayReplace) {
                fail();
            } else if (!isReplacing) {
                oversizedFrom = fromIndex;
                askForSnapshot(toIndex);
            } else if (entries.size() == 1 || !missing().mayComeInParts()) {
                failOversized(fromIndex);
            } else {
                try {
                    attemptFinished(repair.replaceInPart(fromIndex, termBefore, entries));
                } catch (IOException e) {
                    failed(e);
                }
            }
        }

        /**
         * Handles entries that the peer has compacted. Another member may still have them. If none does, a snapshot
         * replaces them here too.
         */
        private void onCompacted() {
            compactedReplies++;
            if (compactedReplies <= addresses.size()) {
                fail();
            } else if (repair.isGone(fromIndex)) {
                compactedReplies = 0;
                attemptFinished(true);
            } else {
                askForSnapshot(fromIndex);
            }
        }

        /** Requests a snapshot that covers at least the given index. */
        private void askForSnapshot(long index) {
            entries.clear();
            snapshot = new StartupSnapshotFetcher(repair, log);
            send(new Packet.SnapshotQuery(requestId + 1, index));
        }

        private void copy(StartupSnapshotFetcher copy, Packet packet) {
            try {
                if (packet instanceof Packet.SnapshotOffer offered
                        && offered.point().removed().contains(identity.member())) {
                    wasRemoved();
                } else if (!copy.take(packet)) {
                    fail();
                } else if (copy.isComplete()) {
                    copy.install();
                    snapshot = null;
                    attemptFinished(true);
                } else {
                    recordReceived(copy.received());
                    Packet next = copy.next(requestId + 1);
                    if (next == null) {
                        restartTimeout();
                    } else {
                        send(next);
                    }
                }
            } catch (CorruptLogException e) {
                log.info("Received a corrupt snapshot: {}", e.getMessage());
                fail();
            } catch (IOException e) {
                failed(e);
            }
        }

        private void put(boolean mayReplace, long lastIndex) {
            try {
                boolean isUseful =
                        isReplacing ? repair.replace(fromIndex, termBefore, entries) : repair.put(termBefore, entries);
                if (isUseful || isReplacing || !mayReplace) {
                    attemptFinished(isUseful);
                } else {
                    replace(lastIndex);
                }
            } catch (IOException e) {
                failed(e);
            }
        }

        private void replace(long lastIndex) {
            isReplacing = true;
            ask(Math.min(lastIndex + 1, missing().firstIndex()), lastIndex);
        }

        private LogRepair.Missing missing() {
            return Objects.requireNonNull(missing);
        }

        @Override
        public void closed(Connection old, CloseReason reason) {
            if (isOver || !endIfRefused(reason)) {
                fail();
            }
        }
    }
}
