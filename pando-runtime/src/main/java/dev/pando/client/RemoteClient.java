package dev.pando.client;

import dev.pando.Appended;
import dev.pando.Backup;
import dev.pando.ClosedException;
import dev.pando.Compaction;
import dev.pando.InterruptedOperationException;
import dev.pando.Listener;
import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.Members;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.OverloadedException;
import dev.pando.PandoClient;
import dev.pando.Peer;
import dev.pando.RaftException;
import dev.pando.Replay;
import dev.pando.Status;
import dev.pando.admin.AdminClient;
import dev.pando.admin.AdminOperation;
import dev.pando.client.append.ClientAppend;
import dev.pando.client.append.ClientAppendLimiter;
import dev.pando.client.append.ClientCommand;
import dev.pando.client.append.ClientPayload;
import dev.pando.client.append.LastAppends;
import dev.pando.client.connection.ClientTimeout;
import dev.pando.client.connection.FailoverConnection;
import dev.pando.client.connection.KnownAddresses;
import dev.pando.client.request.ClientQuery;
import dev.pando.client.tail.BackupDownload;
import dev.pando.client.tail.RemoteReplay;
import dev.pando.internal.argument.CompactionIndex;
import dev.pando.internal.argument.StartIndex;
import dev.pando.internal.argument.Timeouts;
import dev.pando.internal.call.Futures;
import dev.pando.internal.call.Interrupts;
import dev.pando.internal.call.StartWatch;
import dev.pando.internal.command.CommandReserves;
import dev.pando.internal.command.QueryOutcome;
import dev.pando.internal.loop.EventLoop;
import dev.pando.status.Attributes;
import dev.pando.status.StatusPackets;
import dev.pando.transport.Address;
import java.io.IOException;
import java.io.OutputStream;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link PandoClient} implementation. It passes calls to a non-blocking {@link ClientEngine} and blocks the calling
 * thread for synchronous methods. Its threads and transport come from {@link ClientResources}. Thread-safe.
 */
public final class RemoteClient extends AdminClient {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteClient.class);

    private static final int MAX_PENDING = 1024;
    private static final long MAX_PENDING_BYTES = 16 << 20;
    private static final long SHUTDOWN_TIMEOUT_MS = TimeUnit.NANOSECONDS.toMillis(LastAppends.TIMEOUT_NANOS) + 5_000;

    private final ClientResources resources;
    private final StartWatch watch;
    private final KnownAddresses addresses;
    private final EventLoop loop;
    private final Executor callbacks;
    private final ClientAppendLimiter limiter = new ClientAppendLimiter(MAX_PENDING, MAX_PENDING_BYTES);
    private final CommandReserves reserves = new CommandReserves();
    private final ClientEngine engine;
    private final ClientGuards guards;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    /** Creates a client that connects on {@link #connect} or on its first use. */
    public RemoteClient(ClientResources resources) {
        this(resources, new StartWatch("client"));
    }

    /** @param watch receives the errors that fail {@link #connect} */
    public RemoteClient(ClientResources resources, StartWatch watch) {
        this.watch = watch;
        this.resources = resources;
        this.loop = resources.newLoop(this::onLoopFailure);
        this.addresses = resources.addresses(loop);
        this.callbacks = resources.callbacks();
        this.engine = new ClientEngine(
                loop,
                resources.transport(),
                new SecureRandom(),
                callbacks,
                addresses,
                limiter,
                ClientEngine.SESSION_TTL_MS);
        this.guards = new ClientGuards(loop, resources::isCallbackThread, engine::member);
    }

    /** Waits until a member is connected. The caller closes the client if this fails. */
    public void connect(Duration timeout) {
        FailoverConnection.Peer unused =
                await(watch.guard(engine.connect(Timeouts.toNanos(timeout))), "a connection to a member");
    }

    @Override
    public int maxEntryBytes() {
        return engine.maxEntryBytes();
    }

    @Override
    public CompletableFuture<Appended> appendAsync(byte[] payload) {
        ClientPayload append = ClientPayload.shared(payload, guards.futures);
        try {
            acquireCapacity(append, Long.MAX_VALUE);
        } catch (RaftException rejected) {
            return CompletableFuture.failedFuture(rejected);
        }
        CompletableFuture<?> unused = append.result().whenComplete((appended, failure) -> engine.withdraw(append));
        engine.submit(append);
        return append.result();
    }

    @Override
    public Appended append(byte[] payload) {
        ClientPayload append = ClientPayload.blocking(payload);
        return submit(append, append.result(), callTimeoutNanos());
    }

    @Override
    public Appended append(byte[] payload, Duration timeout) {
        ClientPayload append = ClientPayload.blocking(payload);
        return submit(append, append.result(), Timeouts.toNanos(timeout));
    }

    private <T> T submit(ClientAppend append, CompletableFuture<T> result, long timeoutNanos) {
        long deadline = System.nanoTime() + timeoutNanos;
        acquireCapacity(append, timeoutNanos);
        engine.submit(append, deadline - System.nanoTime());
        try {
            return result.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw unwrap(e);
        } catch (TimeoutException e) {
            String why = "No response arrived within " + formatDuration(timeoutNanos) + "." + engine.whyHalted()
                    + addresses.errors();
            return abandon(append, result, why, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return abandon(append, result, "The thread was interrupted.", e);
        }
    }

    private static String formatDuration(long nanos) {
        long ms = TimeUnit.NANOSECONDS.toMillis(nanos);
        return ms % 1000 == 0 ? ms / 1000 + " s" : ms + " ms";
    }

    @Override
    public <C, R> Machine<C, R> machine(MachineType<C, R> type) {
        Objects.requireNonNull(type, "type");
        return new RemoteMachine<>(type, this, false);
    }

    /** Submits a command and waits for its encoded {@code CommandOutcome}. */
    byte[] submit(ClientCommand<byte[]> pending, long timeoutNanos) {
        guards.machineCalls.check();
        return submit(pending, pending.result(), timeoutNanos);
    }

    /**
     * Submits a command asynchronously. The future completes on the callback thread; cancelling it withdraws the
     * command if it has not been sent.
     */
    <R> CompletableFuture<R> submitAsync(ClientCommand<R> pending, boolean hasReserve) {
        try {
            checkOpen();
            checkSize(pending);
        } catch (RaftException rejected) {
            return CompletableFuture.failedFuture(rejected);
        }
        if (reserves.tryHold(pending, hasReserve, pending.result())) {
            pending.bypassLimiter();
        } else if (!limiter.tryAcquire(pending.payload().length)) {
            return CompletableFuture.failedFuture(
                    isClosed.get()
                            ? closed()
                            : new OverloadedException("The client has reached its limit of " + MAX_PENDING
                                    + " pending commands and payloads, or " + MAX_PENDING_BYTES
                                    + " bytes. Wait for some to complete, then retry."));
        }
        CompletableFuture<?> unused = pending.result().whenComplete((result, failure) -> engine.withdraw(pending));
        engine.submit(pending);
        return pending.result();
    }

    /** Queries a state machine and waits for the outcome. */
    QueryOutcome read(ClientQuery query) {
        guards.machineCalls.check();
        checkOpen();
        CompletableFuture<QueryOutcome> result = engine.query(query);
        try {
            return await(result, "the result of a read");
        } finally {
            result.cancel(false); // if the thread was interrupted
        }
    }

    /** Queries a state machine asynchronously. The future completes on the loop. */
    CompletableFuture<QueryOutcome> readAsync(ClientQuery query) {
        return isClosed.get() ? CompletableFuture.failedFuture(closed()) : engine.query(query);
    }

    /** Returns the default timeout of blocking appends, commands and queries. */
    long callTimeoutNanos() {
        return addresses.timeoutNanos(ClientTimeout.CALL);
    }

    ClientGuards guards() {
        return guards;
    }

    Executor callbacks() {
        return callbacks;
    }

    @Override
    public Listener tail(long fromIndex, boolean follow) {
        long first = StartIndex.of(fromIndex);
        checkOpen();
        return engine.tail(first, follow).guardedBy(guards.tails);
    }

    @Override
    public Status status() {
        checkOpen();
        return StatusPackets.status(
                await(engine.status(addresses.timeoutNanos(ClientTimeout.STATUS)), "the member's status"));
    }

    @Override
    public Map<String, String> leaderAttributes() {
        checkOpen();
        return Attributes.of(await(engine.leaderStatus(callTimeoutNanos()), "the leader's attributes"));
    }

    @Override
    public Backup backup(OutputStream out) throws IOException {
        guards.tails.check();
        Objects.requireNonNull(out, "out");
        Status status = status();
        long last = await(engine.readIndex(addresses.timeoutNanos(ClientTimeout.STATUS)), "the commit index");
        return BackupDownload.write(out, status, last, engine.export());
    }

    @Override
    public Replay listenFromSnapshot() {
        guards.tails.check();
        checkOpen();
        return RemoteReplay.open(
                engine.export(),
                guards.tails,
                (index, address) -> engine.tailAfter(index, address).guardedBy(guards.tails));
    }

    @Override
    public void leave() {
        checkOpen();
        await(
                engine.leave(),
                e -> new OutcomeUnknownException(
                        "The thread was interrupted while waiting for the member to leave. The member may still leave.",
                        e));
    }

    @Override
    public Compaction compact(Peer member) {
        return awaitCompaction(member, CompactionIndex.NONE);
    }

    @Override
    public Compaction compact(Peer member, long upTo) {
        return awaitCompaction(member, CompactionIndex.of(upTo));
    }

    private Compaction awaitCompaction(Peer member, long upTo) {
        Address unused = Address.parse(Objects.requireNonNull(member, "member").address());
        guards.machineCalls.check();
        checkOpen();
        return await(
                engine.compact(member, upTo),
                e -> new OutcomeUnknownException(
                        "The thread was interrupted while waiting for compaction, which may continue.", e));
    }

    @Override
    public Members members() {
        return Members.of(status());
    }

    /** Starts an admin operation. The future completes on the callback thread, because the loop must never block. */
    @Override
    protected CompletableFuture<Void> runAdmin(AdminOperation operation) {
        CompletableFuture<Void> result = guards.futures.newFuture();
        CompletableFuture<?> unused = engine.runAdmin(operation)
                .whenCompleteAsync((done, failure) -> Futures.complete(result, null, failure), callbacks);
        return result;
    }

    /** Waits for the engine's own future, so that the call also works on the callback thread. */
    @Override
    protected void awaitAdminOperation(AdminOperation operation) {
        await(
                engine.runAdmin(operation),
                e -> new OutcomeUnknownException(
                        "The thread was interrupted while waiting for the response. The operation may have taken effect"
                                + " or still may.",
                        e));
    }

    @Override
    protected void checkMayAwaitMachines() {
        guards.machineCalls.check();
    }

    @Override
    public void close() {
        if (!isClosed.compareAndSet(false, true)) {
            return;
        }
        CompletableFuture<?> ended = stop(null);
        if (!loop.needsCurrentThread()) {
            Interrupts.runUninterruptibly(() -> awaitShutdown(ended));
        }
        resources.release();
    }

    /** Starts the shutdown that {@link #close} waits for, so that many clients can end their sessions at once. */
    public CompletableFuture<?> stop(@Nullable Throwable cause) {
        limiter.close();
        return engine.close(cause);
    }

    @Override
    public String toString() {
        return "PandoClient[via=" + addresses.configured() + (isClosed.get() ? ", closed]" : "]");
    }

    private void acquireCapacity(ClientAppend append, long timeoutNanos) {
        checkOpen();
        checkSize(append);
        int size = append.payload().length;
        if (append.isUrgent()) {
            append.bypassLimiter(); // the number of blocked threads bounds these commands
            return;
        }
        if (resources.isCallbackThread()) {
            // Pending appends complete on this thread, so waiting for capacity here would deadlock.
            limiter.forceAcquire(size);
            return;
        }
        try {
            if (!limiter.acquire(size, timeoutNanos)) {
                limiter.release(size);
                throw closed();
            }
        } catch (TimeoutException e) {
            throw new NotDoneException(
                    "The request was not sent: too many appends were pending for " + formatDuration(timeoutNanos) + "."
                            + engine.whyHalted()
                            + addresses.errors(),
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NotDoneException("The thread was interrupted before the request was sent.", e);
        }
    }

    private void checkSize(ClientAppend append) {
        int size = append.payload().length;
        int maxBytes = engine.maxQueuedEntryBytes();
        if (size > maxBytes) {
            throw ClientAppend.tooLarge(size, maxBytes);
        }
    }

    private <T> T abandon(ClientAppend append, CompletableFuture<T> result, String why, Exception cause) {
        if (engine.withdraw(append)) {
            throw new NotDoneException(why + " The request was not sent.", cause);
        }
        result.cancel(false); // so that closing the client does not wait for the response
        if (!result.isCompletedExceptionally()) {
            return result.join();
        }
        throw new OutcomeUnknownException(
                why + " The request was sent and may still be committed, so a retry may duplicate it.", cause);
    }

    /** Waits for a call that has no side effects. */
    private static <T> T await(CompletableFuture<T> result, String forWhat) {
        return await(
                result,
                e -> new InterruptedOperationException(
                        "The thread was interrupted while waiting for " + forWhat + ".", e));
    }

    private static <T extends @Nullable Object> T await(
            CompletableFuture<T> result, Function<InterruptedException, RaftException> onInterrupt) {
        try {
            return result.get();
        } catch (ExecutionException e) {
            throw unwrap(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw onInterrupt.apply(e);
        }
    }

    private static RuntimeException unwrap(ExecutionException e) {
        if (e.getCause() instanceof RaftException known) {
            return known;
        }
        return new IllegalStateException("The client failed with an unexpected error.", e.getCause());
    }

    /** Waits for the engine to shut down, which has timeouts of its own. */
    private void awaitShutdown(CompletableFuture<?> ended) throws InterruptedException {
        try {
            ended.get(SHUTDOWN_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("The client did not shut down cleanly.", e);
        }
    }

    private void checkOpen() {
        if (isClosed.get()) {
            throw closed();
        }
    }

    private static ClosedException closed() {
        return new ClosedException("The client is closed.");
    }

    /** Stops the client after a loop task threw an exception, which indicates a bug in the client. */
    private void onLoopFailure(Throwable failure) {
        watch.report(failure);
        CompletableFuture<?> unused = stop(failure);
        LOG.error("The client is stopping because of an internal error.", failure);
    }
}
