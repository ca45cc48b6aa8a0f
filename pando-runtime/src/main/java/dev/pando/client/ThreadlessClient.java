package dev.pando.client;

import dev.pando.Appended;
import dev.pando.Consistency;
import dev.pando.MachineType;
import dev.pando.Queries;
import dev.pando.QueryType;
import dev.pando.RaftException;
import dev.pando.client.append.ClientAppendLimiter;
import dev.pando.client.append.ClientCommand;
import dev.pando.client.append.ClientPayload;
import dev.pando.client.connection.KnownAddresses;
import dev.pando.internal.call.BlockingGuard;
import dev.pando.internal.loop.EventLoop;
import dev.pando.transport.Transport;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * A client with no threads of its own and no blocking methods, for the simulator. It runs the same code as
 * {@link RemoteClient} on the supplied event loop, which also provides the clock.
 */
public final class ThreadlessClient {
    private final ClientAppendLimiter limiter = new ClientAppendLimiter(Integer.MAX_VALUE, Long.MAX_VALUE);
    private final ClientEngine engine;

    /**
     * @param via member addresses
     * @param random generates the session id, which must be unique among clients
     */
    public ThreadlessClient(EventLoop loop, Transport transport, RandomGenerator random, List<String> via) {
        this(loop, transport, random, via, ClientEngine.SESSION_TTL_MS);
    }

    /** @param sessionTtlMs how long the session may be idle before it expires, in replicated time; at least 1 s */
    public ThreadlessClient(
            EventLoop loop, Transport transport, RandomGenerator random, List<String> via, long sessionTtlMs) {
        this(loop, transport, random, new KnownAddresses(via), sessionTtlMs);
    }

    /** @param addresses of a cluster, or of a group on hosts */
    public ThreadlessClient(
            EventLoop loop, Transport transport, RandomGenerator random, KnownAddresses addresses, long sessionTtlMs) {
        this.engine = new ClientEngine(loop, transport, random, Runnable::run, addresses, limiter, sessionTtlMs);
    }

    /**
     * Appends a payload with no timeout. The future completes on the loop, and fails like
     * {@link dev.pando.PandoClient#append}.
     */
    public CompletableFuture<Appended> append(byte[] payload) {
        ClientPayload append = ClientPayload.shared(payload, BlockingGuard.NONE);
        limiter.forceAcquire(payload.length);
        engine.submit(append);
        return append.result();
    }

    /**
     * Submits a command with no timeout. The future completes on the loop, and fails like
     * {@link dev.pando.Machine#submit}.
     */
    public <C, R> CompletableFuture<R> submit(MachineType<C, R> type, C command) {
        ClientCommand<R> pending = new ClientCommand.Target<>(type).shared(command, BlockingGuard.NONE);
        limiter.forceAcquire(pending.payload().length);
        engine.submit(pending);
        return pending.result();
    }

    /** Queries a state machine with no timeout. The future completes on the loop. */
    public <C, R> CompletableFuture<R> read(MachineType<C, R> type, C query, Consistency consistency) {
        return queries(type).readAsync(query, consistency);
    }

    /** Returns a handle whose asynchronous methods complete their futures on the loop. Its other methods throw. */
    public <C, R> Queries<C, R> queries(MachineType<C, R> type) {
        return remoteQueries(type);
    }

    /** Like {@link #queries(MachineType)}, for a {@link dev.pando.Queryable} state machine. */
    public <Q, A> Queries<Q, A> queries(MachineType<?, ?> type, QueryType<Q, A> queryType) {
        return remoteQueries(type).typed(queryType);
    }

    private <C, R> RemoteQueries<C, R> remoteQueries(MachineType<C, R> type) {
        return new RemoteQueries<>(
                type,
                false,
                new RemoteQueries.Channel(
                        query -> {
                            throw new IllegalStateException(
                                    "A simulated client cannot block. Use the asynchronous method.");
                        },
                        () -> 0,
                        engine::query,
                        Runnable::run,
                        BlockingGuard.NONE));
    }

    /**
     * Closes the client. Pending calls fail with a {@link RaftException} that says whether they may have taken effect.
     */
    public void close() {
        engine.close(null);
    }
}
