package dev.pando.client.request;

import dev.pando.EntryTooLargeException;
import dev.pando.MachineHaltedException;
import dev.pando.MachineType;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.RaftException;
import dev.pando.client.connection.ClientTimeout;
import dev.pando.client.connection.FailoverConnection;
import dev.pando.client.connection.KnownAddresses;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.call.Reads;
import dev.pando.internal.command.QueryFailures;
import dev.pando.internal.command.QueryOutcome;
import dev.pando.internal.loop.EventLoop;
import dev.pando.status.PeerReport;
import dev.pando.transport.Packet;
import dev.pando.transport.Packet.Refusal;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A client's pending state machine queries. A query has no side effects, so it is retried freely. Only a window of
 * queries is in flight, which bounds what a member holds for this client. Waiting queries have a window of their own, in
 * which they take turns, so they never delay other reads. Runs on the client's event loop.
 */
final class PendingQueries {
    private static final int MAX_IN_FLIGHT = 4096;
    private static final int MAX_LONG_WAITS = 32_768;
    private static final long MAX_READ_BYTES = 8 << 20;
    private static final long MAX_WAIT_BYTES = 2 << 20;

    /** The least time that other calls get to finish on a member before a halted query moves the connection. */
    private static final long HALTED_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** How long a halt that every member has reported fails further queries without another round of failovers. */
    private static final long HALT_MEMORY_NANOS = TimeUnit.SECONDS.toNanos(2);

    /**
     * How often the client repeats an awaited query, which shows that the member is still current. Shorter than the
     * timeout of {@link QueryWatchdog}.
     */
    private static final int CHECK_MS = 1000;

    /** The longest wait at a member. Only one query at a time is repeated sooner. */
    private static final int LONG_WAIT_MS = 60_000;

    private final Request.Context context;
    private final EventLoop loop;
    private final FailoverConnection connection;
    private final KnownAddresses addresses;
    private final BooleanSupplier isAdminResponseDue;
    private final QueryWatchdog watchdog;

    /** The queries that the member answers without waiting for a change. */
    private final Window reads = new Window(MAX_READ_BYTES);

    /** The queries that the member may hold. */
    private final Window waits = new Window(MAX_WAIT_BYTES);

    /** The queries that were sent with a long wait, oldest first. */
    private final Set<QueryRequest> held = new LinkedHashSet<>();

    private boolean isCheckScheduled;
    private boolean isClosed;

    /** By state machine id, the latest halt that every reachable member has reported. */
    private final Map<Integer, ClusterHalt> clusterHalts = new HashMap<>();

    /** The number of connections so far, which identifies the current one. */
    private long connectionCount;

    private record ClusterHalt(long index, long sinceNanos) {}

    /** @param isAdminResponseDue whether a failover now could make the outcome of an admin operation unknown */
    PendingQueries(Request.Context context, KnownAddresses addresses, BooleanSupplier isAdminResponseDue) {
        this.context = context;
        this.loop = context.loop();
        this.connection = context.connection();
        this.addresses = addresses;
        this.isAdminResponseDue = isAdminResponseDue;
        this.watchdog = new QueryWatchdog(loop, connection);
    }

    void add(ClientQuery query, CompletableFuture<QueryOutcome> result) {
        // The first run of an awaited query must not queue behind other waits, since its timeout may be short.
        Window window = query.isAwaited() && waits.queued.isEmpty() && waits.hasCapacity() ? waits : reads;
        QueryRequest request = new QueryRequest(query, window, result);
        CompletableFuture<?> unused = result.whenComplete((value, failure) -> loop.execute(request::withdraw));
        watchdog.onQueryAdded();
        window.queued.add(request);
        request.start(query.isAwaited() ? Math.max(query.timeoutNanos(), Reads.FIRST_RUN_NANOS) : query.timeoutNanos());
        window.fill();
        request.prepareForShortTimeout();
    }

    /** A query is queued only while others are in flight. */
    boolean isEmpty() {
        return reads.inFlight == 0 && waits.inFlight == 0;
    }

    void onConnected() {
        connectionCount++;
        watchdog.onConnected();
    }

    void close() {
        isClosed = true;
        watchdog.close();
    }

    /** A lone read is written at once. Otherwise the connection's own thread batches the queries. */
    private boolean transmit(Packet.Query query) {
        if (reads.inFlight > 1 || query.waitMs() > 0) {
            return connection.send(query);
        }
        boolean isTaken = connection.gather(query);
        connection.flush();
        return isTaken;
    }

    /** Ends the oldest long wait, and one more for each query that needs a place. */
    private void scheduleCheck() {
        if (!isCheckScheduled && !held.isEmpty()) {
            isCheckScheduled = true;
            loop.schedule(TimeUnit.MILLISECONDS.toNanos(CHECK_MS), () -> {
                isCheckScheduled = false;
                boolean mayBeRunning = connection.reports(PeerReport.QUERY_RUNNING)
                        && connection.reports(PeerReport.QUERY_HOLDS_THREAD); // a repeat would cancel that run
                if (!mayBeRunning) {
                    held.stream().limit(1L + waits.queued.size()).toList().forEach(request -> request.send(1));
                }
                scheduleCheck();
            });
        }
    }

    /** Limits the number and size of the queries in flight. */
    private final class Window {
        private final long maxBytes;

        /** The queries that wait for a place, in order of arrival. */
        private final Set<QueryRequest> queued = new LinkedHashSet<>();

        private int inFlight;
        private long inFlightBytes;

        Window(long maxBytes) {
            this.maxBytes = maxBytes;
        }

        boolean hasCapacity() {
            return inFlight < (this == waits ? MAX_LONG_WAITS : MAX_IN_FLIGHT) && inFlightBytes < maxBytes;
        }

        void fill() {
            while (!queued.isEmpty() && hasCapacity()) {
                QueryRequest next = queued.iterator().next();
                queued.remove(next);
                inFlight++;
                inFlightBytes += next.query.length;
                next.send();
            }
        }

        void remove(QueryRequest request) {
            if (!queued.remove(request)) {
                inFlight--;
                inFlightBytes -= request.query.length;
                if (!queued.isEmpty()) {
                    loop.execute(this::fill);
                }
            }
        }
    }

    private final class QueryRequest extends Request {
        private final ClientQuery call;
        private final long startNanos;
        private final MachineType<?, ?> machine;
        private final byte[] query;
        private final Packet.Query.Freshness freshness;
        private final CompletableFuture<QueryOutcome> result;

        /** The members that have reported a halt, by the address at which they were reached. */
        private final Map<String, MemberId> haltedMembers = new HashMap<>();

        private Window window;

        /** Whether the connected member has this query, and has not responded. */
        private boolean isAtMember;

        private @Nullable MachineHaltedException halt;

        /** The chunks of the result that have arrived, or null if there are none. */
        private @Nullable ByteBuffer partial;

        /** The latest rejection of this query, or empty if there was none. */
        private String lastError = "";

        private EventLoop.Timer pingTimer = () -> {};

        QueryRequest(ClientQuery call, Window window, CompletableFuture<QueryOutcome> result) {
            super(context, result::completeExceptionally);
            this.call = call;
            this.window = window;
            this.startNanos = loop.nanoTime();
            this.machine = call.machine();
            this.query = call.query();
            this.freshness = switch (call.consistency()) {
                case LINEARIZABLE -> Packet.Query.Freshness.LINEARIZABLE;
                case LEASE -> Packet.Query.Freshness.LEASE;
                case LOCAL -> Packet.Query.Freshness.LOCAL;
            };
            this.result = result;
        }

        /** A short timeout may end between two regular pings. An extra ping then finds out whether the query is slow. */
        void prepareForShortTimeout() {
            boolean isShort = call.timeoutNanos() < connection.timeoutNanos(ClientTimeout.QUERY_FAILOVER);
            if (isShort && !call.isAwaited() && isPending()) {
                pingTimer = loop.schedule(call.timeoutNanos() / 2, connection::refreshStatus);
            }
        }

        @Override
        void send() {
            send(LONG_WAIT_MS);
        }

        /** A member that holds this query replaces it. */
        private void send(int maxWaitMs) {
            held.remove(this);
            FailoverConnection.Peer peer = connection.peer();
            if (peer == null) {
                return;
            }
            int maxBytes = Packet.Query.maxBytes(peer.maxEntryBytes());
            if (query.length > maxBytes) {
                fail(new EntryTooLargeException("The query of state " + machine + " is " + query.length
                        + " bytes, which exceeds the limit of " + maxBytes + " bytes (maxEntryBytes plus 4 MiB). It"
                        + " was not sent. Use a smaller query."));
            } else if (connection.isUp() && !window.queued.contains(this)) {
                sendTo(peer, window == waits ? Math.min(maxWaitMs, waitMs()) : 0);
            }
        }

        private void sendTo(FailoverConnection.Peer peer, int waitMs) {
            if (halt != null && haltedMembers.containsKey(peer.address())) {
                failHalted(halt); // the failovers have come full circle, so the other members are unreachable
                return;
            }
            Packet.MachineRef target = new Packet.MachineRef(machine.name(), machine.kind());
            boolean isSent =
                    transmit(new Packet.Query(id, machine.id(), freshness, query, target, call.isTyped(), waitMs));
            if (!isSent) {
                retryOrFail(null); // the send queue is full
            } else {
                isAtMember = true;
                if (waitMs > CHECK_MS) {
                    held.add(this);
                    scheduleCheck();
                }
            }
        }

        /** Called when the result is complete, which the caller may have caused. */
        void withdraw() {
            // A closed client leaves its waits at the member, which cleans up after them when the connection ends.
            boolean isAbandoned = isClosed && call.isAwaited();
            if (isAtMember && !isAbandoned && connection.isUp()) {
                connection.send(new Packet.TailCancel(id));
            }
            remove();
        }

        /** Returns how long the member may hold this query; 0 once the timeout has passed. */
        private int waitMs() {
            long leftNanos = call.isAwaited() ? call.timeoutNanos() - (loop.nanoTime() - startNanos) : 0;
            return leftNanos <= 0 ? 0 : (int) Math.min(LONG_WAIT_MS, TimeUnit.NANOSECONDS.toMillis(leftNanos) + 1);
        }

        @Override
        void onTimeout(long timeoutNanos) {
            if (call.isAwaited() && halt == null) {
                complete(QueryOutcome.NULL);
            } else {
                super.onTimeout(timeoutNanos);
            }
        }

        @Override
        void onResponse(Packet response) {
            isAtMember = false;
            held.remove(this);
            watchdog.onResponse();
            if (response instanceof Packet.QueryReply reply) {
                complete(QueryOutcome.of(reply.result()));
            } else if (response instanceof Packet.QueryChunk chunk) {
                onChunk(chunk);
            } else if (response instanceof Packet.QueryNull && waitMs() > 0) {
                waitAgain();
            } else if (response instanceof Packet.QueryNull) {
                complete(QueryOutcome.NULL);
            } else if (response instanceof Packet.QueryThrew threw) {
                complete(QueryOutcome.failed(QueryFailures.fromPacket(machine, threw)));
            } else if (response instanceof Packet.QueryHalted halted) {
                onHalted(new MachineHaltedException(halted.detail(), halted.index()));
            }
        }

        private void waitAgain() {
            halt = null;
            haltedMembers.clear();
            window.remove(this);
            window = waits;
            waits.queued.add(this);
            waits.fill();
        }

        private void complete(QueryOutcome outcome) {
            remove();
            result.complete(outcome);
        }

        @SuppressWarnings("ByteBufferBackingArray") // the buffer is allocated here
        private void onChunk(Packet.QueryChunk chunk) {
            if (chunk.offset() == 0 && chunk.totalBytes() <= Packet.Query.maxBytes(peer().maxEntryBytes())) {
                partial = ByteBuffer.allocate(chunk.totalBytes());
            }
            ByteBuffer received = partial;
            if (received == null || received.position() != chunk.offset() || received.limit() != chunk.totalBytes()) {
                connection.failOver("The member sent a chunk that does not continue the result of a query.");
            } else if (!received.put(chunk.bytes().duplicate()).hasRemaining()) {
                complete(QueryOutcome.of(received.array()));
            }
        }

        @Override
        void onDisconnected() {
            isAtMember = false;
            held.remove(this);
            partial = null;
        }

        @Override
        void onRejection(Refusal rejection) {
            isAtMember = false;
            held.remove(this);
            lastError = " " + rejection.detail();
            if (rejection.code() == Refusal.Code.HALTED) {
                onHalted(new MachineHaltedException(rejection.detail(), 0)); // a rejection carries no index
            } else if (rejection.code() == Refusal.Code.BUSY && waitMs() > 2 * CHECK_MS) {
                loop.schedule(TimeUnit.MILLISECONDS.toNanos(CHECK_MS), this::sendIfPending); // thousands may be polling
            } else {
                super.onRejection(rejection);
            }
        }

        /** Tries the next member, unless all are known to have halted. */
        private void onHalted(MachineHaltedException halted) {
            halt = halted;
            haltedMembers.put(peer().address(), peer().id());
            ClusterHalt known = clusterHalts.get(machine.id());
            if (known != null
                    && known.index() == halted.index()
                    && loop.nanoTime() - known.sinceNanos() < HALT_MEMORY_NANOS) {
                fail(halted);
            } else if (Set.copyOf(haltedMembers.values()).size() == addresses.memberCount()) {
                failHalted(halted);
            } else {
                failOverLater(connectionCount, loop.nanoTime(), halted);
            }
        }

        private void failHalted(MachineHaltedException halted) {
            clusterHalts.put(machine.id(), new ClusterHalt(halted.index(), loop.nanoTime()));
            fail(halted);
        }

        private void failOverLater(long haltedOn, long reportedNanos, MachineHaltedException halted) {
            loop.schedule(HALTED_BACKOFF_NANOS, () -> {
                if (!isPending() || connectionCount != haltedOn) {
                    return;
                }
                if (isAdminResponseDue.getAsBoolean() || connection.shouldDelayFailover(reportedNanos)) {
                    watchdog.onResponse(); // the member has responded, so the watchdog must not fail over either
                    failOverLater(haltedOn, reportedNanos, halted);
                } else {
                    connection.failOver(Objects.requireNonNull(halted.getMessage()));
                }
            });
        }

        /** Returns the member that a response came from. */
        private FailoverConnection.Peer peer() {
            return Objects.requireNonNull(connection.peer());
        }

        @Override
        @Nullable RaftException rejectionError(Refusal rejection) {
            return rejection.code() == Refusal.Code.INVALID
                    ? new NotDoneException(
                            "The member rejected the read of state " + machine + ": " + rejection.detail())
                    : null;
        }

        @Override
        RaftException timeoutError(long timeoutNanos) {
            if (halt != null) {
                return halt;
            }
            long timeoutMs = TimeUnit.NANOSECONDS.toMillis(timeoutNanos);
            PeerReport report = isAtMember ? connection.reportSince(startNanos) : null;
            RaftException explained = report == null ? null : explainTimeout(report, timeoutMs);
            if (explained != null) {
                return explained;
            }
            return new NoLeaderException("The read of state " + machine + " got no response within " + timeoutMs
                    + " ms. Try again." + lastError + addresses.errors());
        }

        /** Returns the reason for a timeout that the member's status shows; null if it shows none. */
        private @Nullable RaftException explainTimeout(PeerReport report, long timeoutMs) {
            if (report.get(PeerReport.QUERY_RUNNING)) {
                return Reads.slowQuery(machine, timeoutMs);
            }
            if (report.get(PeerReport.QUERY_HOLDS_THREAD)) {
                return Reads.behindSlowQuery(machine, timeoutMs);
            }
            Packet.StatusReply status = report.status();
            Packet.MachinesStatus machines = status.machines();
            if (machines != null && status.canCommit() && machines.appliedIndex() < status.commitIndex()) {
                return Reads.behindBacklog(machine, timeoutMs, machines.appliedIndex(), status.commitIndex());
            }
            return null;
        }

        @Override
        boolean remove() {
            if (!super.remove()) {
                return false;
            }
            held.remove(this);
            pingTimer.cancel();
            watchdog.onQueryRemoved();
            window.remove(this);
            return true;
        }
    }
}
