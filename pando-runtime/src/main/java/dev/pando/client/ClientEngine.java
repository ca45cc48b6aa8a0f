package dev.pando.client;

import dev.pando.AccessDeniedException;
import dev.pando.ClosedException;
import dev.pando.Compaction;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.Peer;
import dev.pando.RaftException;
import dev.pando.admin.AdminOperation;
import dev.pando.client.append.AppendCompleter;
import dev.pando.client.append.ClientAppend;
import dev.pando.client.append.ClientAppendLimiter;
import dev.pando.client.append.ClientAppender;
import dev.pando.client.append.LastAppends;
import dev.pando.client.connection.FailoverConnection;
import dev.pando.client.connection.KnownAddresses;
import dev.pando.client.request.ClientQuery;
import dev.pando.client.request.CompactRequest;
import dev.pando.client.request.LeaveRequest;
import dev.pando.client.request.PendingRequests;
import dev.pando.client.tail.ExportConnection;
import dev.pando.client.tail.TailStream;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.FailureCause;
import dev.pando.internal.Failures;
import dev.pando.internal.call.BufferedListener;
import dev.pando.internal.call.PendingCalls;
import dev.pando.internal.command.AppendBatcher;
import dev.pando.internal.command.QueryOutcome;
import dev.pando.internal.loop.EventLoop;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The non-blocking part of a client: its connection, session and pending requests. It accepts calls from any thread and
 * executes them on the client's event loop. The loop, transport and random source are injected, so it also runs in the
 * simulator.
 *
 * <p>A caller never runs the loop itself, because a stack overflow in the application would then stop a shared client.
 */
final class ClientEngine implements FailoverConnection.Owner {
    /** How long a client's session may be idle before it expires. */
    static final long SESSION_TTL_MS = TimeUnit.MINUTES.toMillis(15);

    private final EventLoop loop;
    private final Transport transport;
    private final RandomGenerator random;
    private final KnownAddresses addresses;
    private final ClientAppendLimiter limiter;

    // Accessed only on the loop.
    private final FailoverConnection connection;
    private final AppendCompleter completer;
    private final ClientAppender appender;
    private final PendingRequests requests;

    /** Null unless this is a group's client. */
    private final @Nullable LeaderAffinity affinity;

    private final Collection<LeaveRequest> leaveRequests = new ArrayList<>();
    private final Collection<CompactRequest> compactRequests = new ArrayList<>();
    private @Nullable CompletableFuture<FailoverConnection.Peer> connecting;

    /** Whether a closed client has stopped waiting for its appends in flight. */
    private boolean isAppenderClosed;

    private long lastRequestId = FailoverConnection.PING;

    /** The member of a leave request that is in flight or in doubt. A retry must not remove another member. */
    private FailoverConnection.@Nullable Peer leaving;

    // Accessed by any thread.
    private final AppendBatcher<ClientAppend> batcher;
    private final PendingCalls calls = new PendingCalls();
    private final Set<TailStream> tails = ConcurrentHashMap.newKeySet();
    private final Set<ExportConnection> exports = ConcurrentHashMap.newKeySet();

    /** Completes when the loop is closed. */
    private final CompletableFuture<@Nullable Void> terminated = new CompletableFuture<@Nullable Void>();

    private volatile @Nullable MemberId member;

    /** The size limit of the member that is, or was last, connected. */
    private volatile int maxEntryBytes = LogEntry.MAX_PAYLOAD_BYTES;

    private volatile boolean isConnected;

    /** Set by the loop before it fails the pending calls. A thread that submits a call later fails that call itself. */
    private volatile @Nullable ClosedException closed;

    /**
     * @param callbacks runs the actions that callers attach to the futures of their appends
     * @param sessionTtlMs how long the session may be idle before it expires, in replicated time
     */
    ClientEngine(
            EventLoop loop,
            Transport transport,
            RandomGenerator random,
            Executor callbacks,
            KnownAddresses addresses,
            ClientAppendLimiter limiter,
            long sessionTtlMs) {
        this.loop = loop;
        this.transport = transport;
        this.random = random;
        this.addresses = addresses;
        this.limiter = limiter;
        this.connection = new FailoverConnection(loop, transport, random, addresses, this);
        this.batcher = new AppendBatcher<>(loop, this::send);
        this.completer = new AppendCompleter(limiter, callbacks, batcher::completing);
        this.requests = new PendingRequests(loop, connection, this::nextRequestId, addresses);
        this.appender = new ClientAppender(
                loop,
                connection,
                random,
                this::nextRequestId,
                completer,
                sessionTtlMs,
                !addresses.isOfGroup(),
                requests::committedStatus);
        this.affinity =
                addresses.isOfGroup() ? new LeaderAffinity(loop, transport, connection, appender, requests) : null;
        addresses.onLookupFailure(this::abandonCalls);
    }

    /**
     * Connects to the first member that responds. This class completes its futures on the loop, so dependent actions
     * must not block.
     */
    CompletableFuture<FailoverConnection.Peer> connect(long timeoutNanos) {
        return call(connected -> {
            connecting = connected;
            EventLoop.Timer timeout = loop.schedule(
                    timeoutNanos,
                    () -> failConnecting("No member accepted the connection within "
                            + TimeUnit.NANOSECONDS.toMillis(timeoutNanos) + " ms at " + addresses.configured() + "."));
            whenDone(connected, timeout::cancel);
            connection.ensureConnected();
        });
    }

    /** Queues an append. The caller must already have acquired capacity for it from the limiter. */
    void submit(ClientAppend append) {
        submit(append, Long.MAX_VALUE);
    }

    /** Like {@link #submit(ClientAppend)}, for a caller that waits for at most this long. */
    void submit(ClientAppend append, long timeoutNanos) {
        appender.startCall(append, timeoutNanos);
        if (!batcher.add(append)) {
            failUnsent(append, Objects.requireNonNull(closed));
        }
    }

    /** Withdraws an append that the caller no longer wants. Returns false if it was already sent or withdrawn. */
    boolean withdraw(ClientAppend append) {
        boolean isWithdrawn = append.withdraw();
        if (isWithdrawn) {
            append.releaseFrom(limiter);
            loop.execute(() -> appender.forget(append));
        }
        return isWithdrawn;
    }

    CompletableFuture<Packet.StatusReply> status(long timeoutNanos) {
        return call(result -> requests.status(timeoutNanos, result::complete, result::completeExceptionally));
    }

    CompletableFuture<Packet.StatusReply> leaderStatus(long timeoutNanos) {
        return call(result -> requests.leaderStatus(timeoutNanos, result));
    }

    CompletableFuture<Long> readIndex(long timeoutNanos) {
        return call(result -> requests.readIndex(timeoutNanos, result));
    }

    CompletableFuture<QueryOutcome> query(ClientQuery query) {
        return call(result -> requests.query(query, result));
    }

    /** Returns the member that the client is, or was last, connected to. */
    @Nullable MemberId member() {
        return member;
    }

    /** Returns the last known size limit. An idle client that has lost its connection reconnects, to update it. */
    int maxEntryBytes() {
        if (!isConnected && member != null) {
            loop.execute(connection::ensureConnected);
        }
        return maxEntryBytes;
    }

    /** Returns the size above which an append fails at once. Without a connection, the next member's limit decides. */
    int maxQueuedEntryBytes() {
        return isConnected ? maxEntryBytes : LogEntry.MAX_PAYLOAD_BYTES;
    }

    /** Returns why pending commands are stalled, for error messages; empty if unknown. */
    String whyHalted() {
        return appender.whyHalted();
    }

    BufferedListener tail(long from, boolean follow) {
        return startTail(from, follow, null);
    }

    /** Follows the log after a snapshot, on the member that serves the snapshot. */
    BufferedListener tailAfter(long snapshotIndex, String address) {
        return startTail(snapshotIndex + 1, true, address);
    }

    /** Returns a connection for reading a snapshot or a backup. The caller must close it. */
    ExportConnection export() {
        ExportConnection export =
                new ExportConnection(loop, transport, random, addresses, this::peerAddress, exports::remove);
        exports.add(export);
        ClosedException why = closed;
        if (why != null) {
            export.close(why);
        }
        return export;
    }

    private BufferedListener startTail(long from, boolean follow, @Nullable String address) {
        TailStream tail = new TailStream(loop, transport, random, addresses, from, follow, tails::remove);
        tails.add(tail);
        loop.execute(() -> {
            if (closed == null) {
                tail.start(address != null ? address : peerAddress());
            }
        });
        ClosedException why = closed;
        if (why != null) {
            tail.failListener("the client is closed.", why);
        }
        return tail.listener();
    }

    /** Makes the member that the client last used leave its cluster. A failover while idle does not change it. */
    CompletableFuture<@Nullable Void> leave() {
        return this.<@Nullable Void>call((CompletableFuture<@Nullable Void> left) -> {
            FailoverConnection.Peer peer = leaving != null ? leaving : connection.lastUsed();
            if (peer == null) {
                left.completeExceptionally(new NotDoneException(
                        "The client has not connected to any member yet, so no member was asked to leave."));
                return;
            }
            if (addresses.isDiscoveredHost(peer.address())) {
                left.completeExceptionally(new NotDoneException("No replica was asked to leave, because the client uses"
                        + " the one on " + peer.address() + ", which is not a host that it was given. Connect to the"
                        + " host whose replica should leave, or remove the member by its id."));
                return;
            }
            LeaveRequest request = new LeaveRequest(loop, transport, random, addresses, requests, peer, left);
            leaveRequests.add(request);
            leaving = peer;
            whenDone(left, () -> {
                leaveRequests.remove(request);
                leaving = request.isInDoubt() ? peer : null;
            });
            request.connect();
        });
    }

    CompletableFuture<Compaction> compact(Peer member, long upTo) {
        return call(result -> {
            CompactRequest request = new CompactRequest(loop, member, upTo, result);
            compactRequests.add(request);
            whenDone(result, () -> compactRequests.remove(request));
            request.connect(transport, addresses.cluster());
        });
    }

    CompletableFuture<@Nullable Void> runAdmin(AdminOperation operation) {
        return this.<@Nullable Void>call(
                (CompletableFuture<@Nullable Void> result) -> requests.admin(operation, result));
    }

    /**
     * Waits for the {@link LastAppends}, fails all other calls, ends the session if the cluster responds promptly, then
     * stops the loop.
     *
     * @param cause the failure that stops the client, or null if the application closed it
     */
    CompletableFuture<@Nullable Void> close(@Nullable Throwable cause) {
        loop.execute(() -> shutDown(cause));
        return terminated;
    }

    @Override
    public boolean needsConnection() {
        return connecting != null || appender.needsConnection() || !requests.isEmpty();
    }

    @Override
    public boolean awaitsStateMachine() {
        return (appender.hasAppendsInFlight() || requests.hasQueries()) && !requests.isAdminResponseDue();
    }

    @Override
    public void onConnected() {
        FailoverConnection.Peer peer = Objects.requireNonNull(connection.peer());
        maxEntryBytes = peer.maxAppendBytes();
        isConnected = true;
        failOversizedAppends();
        member = peer.id();
        CompletableFuture<FailoverConnection.Peer> waiting = connecting;
        if (waiting != null) {
            connecting = null;
            waiting.complete(peer);
        }
        requests.onConnected();
        appender.onConnected();
    }

    @Override
    public void onConnectFailed() {
        if (connecting != null && addresses.hasFoundHost()) {
            failConnecting("An address belongs to a host.");
        } else if (connecting != null && addresses.allRejected()) {
            failConnecting("Every member rejected this client.");
        }
    }

    @Override
    public void onDisconnected() {
        isConnected = false;
        requests.onDisconnected();
        appender.onDisconnected();
        if (affinity != null) {
            affinity.reset();
        }
    }

    @Override
    public void onStatus(Packet.StatusReply status) {
        if (affinity != null) {
            affinity.onStatus(status);
        }
    }

    @Override
    public void onPacket(Packet packet) {
        if (isAppenderClosed) {
            appender.receivedAfterClose(packet);
        } else if (packet instanceof Packet.Appended appended) {
            appender.received(appended);
        } else if (packet instanceof Packet.CommandResults results) {
            appender.received(results);
        } else if (packet instanceof Packet.ResultChunk chunk) {
            appender.received(chunk);
        } else if (packet instanceof Packet.AppendRefused refused) {
            appender.received(refused);
        } else if (packet instanceof Packet.SessionOpened opened) {
            appender.received(opened);
        } else if (packet instanceof Packet.Refused refused) {
            requests.onPacket(refused);
            appender.received(refused);
        } else {
            requests.onPacket(packet);
        }
        if (affinity != null) {
            affinity.moveIfDrained();
        }
        completer.flush();
    }

    private void send(List<ClientAppend> batch) {
        batch.forEach(appender::add);
        if (affinity != null) {
            affinity.onBatch();
        }
        if (isConnected && batch.stream().anyMatch(append -> append.payload().length > maxEntryBytes)) {
            failOversizedAppends();
        }
        connection.ensureConnected();
        appender.proceed();
    }

    /** Fails the appends that were queued without a connection, or under another member's size limit. */
    private void failOversizedAppends() {
        appender.failLargerThan(maxEntryBytes);
        completer.flush();
    }

    /** Fails the pending calls because the cluster is gone, exists twice or rejects the client. Later calls retry. */
    private void abandonCalls(RaftException why) {
        if (closed != null) {
            return;
        }
        CompletableFuture<FailoverConnection.Peer> waiting = connecting;
        connecting = null;
        if (waiting != null) {
            boolean isRejected = FailureCause.is(why, FailureCause.Kind.CERTIFICATE_REJECTED);
            waiting.completeExceptionally(isRejected ? new NoLeaderException(Failures.messageOf(why), why) : why);
        }
        appender.abandon(why);
        List.copyOf(leaveRequests).forEach(request -> request.abandon(why));
        requests.abandon(why);
        tails.forEach(tail -> tail.abandon(addresses.isOfGroup() ? "group" : "cluster", why));
        exports.forEach(export -> export.abandon(why));
        completer.flush();
    }

    private void failConnecting(String why) {
        CompletableFuture<FailoverConnection.Peer> waiting = connecting;
        if (waiting != null) {
            connecting = null;
            String message = why + addresses.errors();
            boolean isDenied = addresses.isDenied() && !addresses.hasFoundHost();
            waiting.completeExceptionally(
                    isDenied ? new AccessDeniedException(message) : new NoLeaderException(message));
        }
    }

    private void shutDown(@Nullable Throwable cause) {
        if (closed != null) {
            return;
        }
        if (cause == null) {
            batcher.flush(); // these appends were made before the client was closed
        }
        ClosedException why = cause == null
                ? new ClosedException("The client is closed.")
                : new ClosedException("The client has stopped: " + cause, cause);
        closed = why;
        boolean isGraceful = false;
        try {
            if (affinity != null) {
                affinity.reset();
            }
            batcher.close().forEach(append -> failUnsent(append, why));
            appender.failUnsent("The client was closed.");
            completer.flush();
            List.copyOf(leaveRequests).forEach(request -> request.fail("The client was closed."));
            List.copyOf(compactRequests).forEach(request -> request.fail("The client was closed."));
            requests.close(why);
            tails.forEach(tail -> tail.end("the client was closed."));
            exports.forEach(export -> export.close(why));
            isGraceful = cause == null;
        } finally {
            calls.failAll();
            limiter.close();
            if (isGraceful) {
                new LastAppends(loop, appender, () -> closeAppender(true)).await();
            } else {
                closeAppender(false);
            }
        }
    }

    private void closeAppender(boolean endsSession) {
        isAppenderClosed = true;
        try {
            appender.close("The client was closed.");
            completer.flush();
        } finally {
            if (endsSession) {
                appender.endSession(this::terminate);
            } else {
                terminate();
            }
        }
    }

    private void terminate() {
        try {
            connection.close();
            addresses.close();
        } finally {
            loop.close();
            terminated.complete(null);
        }
    }

    private void failUnsent(ClientAppend append, ClosedException why) {
        if (append.withdraw()) {
            append.releaseFrom(limiter);
            append.fail(why);
        }
    }

    private @Nullable String peerAddress() {
        FailoverConnection.Peer peer = connection.peer();
        return peer == null ? null : peer.address();
    }

    private long nextRequestId() {
        return ++lastRequestId;
    }

    /** Runs a task on the loop that completes the returned future. The future fails if the client is closed. */
    private <T extends @Nullable Object> CompletableFuture<T> call(Consumer<CompletableFuture<T>> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        calls.add(result, () -> result.completeExceptionally(Objects.requireNonNull(closed)));
        loop.execute(() -> {
            if (closed == null) { // the loop outlives the calls while the session ends
                task.accept(result);
            }
        });
        return result;
    }

    private static void whenDone(CompletableFuture<?> future, Runnable task) {
        CompletableFuture<?> unused = future.whenComplete((value, failure) -> task.run());
    }
}
