package dev.pando.client.tail;

import dev.pando.AccessDeniedException;
import dev.pando.ClosedException;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.RaftException;
import dev.pando.client.connection.ClientTimeout;
import dev.pando.client.connection.FailoverConnection;
import dev.pando.client.connection.KnownAddresses;
import dev.pando.internal.loop.EventLoop;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The connection over which a client reads a snapshot or a backup, one request at a time. It fails over like any other,
 * and reports each failover, because an open snapshot belongs to one connection. Runs on the client's event loop;
 * {@link #call} and {@link #close} are thread-safe.
 */
public final class ExportConnection implements FailoverConnection.Owner {
    private static final long RETRY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final EventLoop loop;
    private final KnownAddresses addresses;
    private final FailoverConnection connection;
    private final Supplier<@Nullable String> preferred;
    private final Consumer<ExportConnection> onClose;

    /** The number of connections opened so far. */
    private int connections;

    private long requestId;

    /** When the pending call began. */
    private long waitingSinceNanos;

    /** When the current connection opened. */
    private long connectedNanos;

    /** The latest rejection of the pending call, to append to a message; may be empty. */
    private String rejection = "";

    private boolean isSent;
    private EventLoop.@Nullable Timer timer;

    // Read by any thread.
    private volatile @Nullable Call pending;
    private volatile @Nullable RaftException closed;

    /**
     * @param packet the member's response; null if the request needed a connection that is lost
     * @param connection the number of the connection in use
     */
    public record Response(@Nullable Packet packet, int connection, FailoverConnection.Peer peer) {}

    private record Call(LongFunction<Packet> request, int connection, CompletableFuture<Response> result) {}

    /** @param preferred supplies, on the loop, the address to try first */
    public ExportConnection(
            EventLoop loop,
            Transport transport,
            RandomGenerator random,
            KnownAddresses addresses,
            Supplier<@Nullable String> preferred,
            Consumer<ExportConnection> onClose) {
        this.loop = loop;
        this.addresses = addresses;
        this.connection = new FailoverConnection(loop, transport, random, addresses, this);
        this.preferred = preferred;
        this.onClose = onClose;
    }

    /**
     * Sends a request, again after each failover. The previous call must have completed.
     *
     * @param request builds the request from its id
     * @param only the number of the only connection that can serve the request, or 0 for any
     */
    public CompletableFuture<Response> call(LongFunction<Packet> request, int only) {
        Call call = new Call(request, only, new CompletableFuture<>());
        pending = call;
        loop.execute(this::begin);
        RaftException why = closed;
        if (why != null) {
            call.result().completeExceptionally(why);
        }
        return call.result();
    }

    /** Closes the connection, which releases what the member keeps for it, and fails the pending and later calls. */
    public void close(RaftException why) {
        closed = why;
        Call call = pending;
        if (call != null) {
            call.result().completeExceptionally(why);
        }
        if (loop.isRunningHere()) { // the loop may be about to close
            disconnect();
        } else {
            loop.execute(this::disconnect);
        }
        onClose.accept(this);
    }

    public void close() {
        close(new ClosedException("The snapshot is closed. Open it again."));
    }

    /** Closes the connection because its cluster is gone, unless a remaining member is connected. */
    public void abandon(RaftException why) {
        if (!connection.isUp()) {
            close(why);
        }
    }

    private void disconnect() {
        cancelTimer();
        connection.close();
    }

    private void begin() {
        if (!needsConnection()) {
            return;
        }
        waitingSinceNanos = loop.nanoTime();
        rejection = "";
        cancelTimer();
        checkTimeoutLater();
        String first = connections == 0 ? preferred.get() : null;
        if (first != null) {
            connection.prefer(first);
        }
        connection.ensureConnected();
        send();
    }

    private void checkTimeoutLater() {
        timer = loop.schedule(TimeUnit.SECONDS.toNanos(1), () -> {
            long timeoutNanos = addresses.timeoutNanos(ClientTimeout.CALL);
            long now = loop.nanoTime();
            // Opening a connection is not progress: a member that rejects the call is reconnected to again and again.
            boolean isTransferring = connection.hasTransferredWithin(Math.min(timeoutNanos, now - connectedNanos));
            if (now - waitingSinceNanos < timeoutNanos || isTransferring) {
                checkTimeoutLater();
            } else {
                String errors = addresses.errors();
                close(new NoLeaderException(
                        "No member sent its snapshot or entries for " + TimeUnit.NANOSECONDS.toSeconds(timeoutNanos)
                                + " s." + errors + (errors.contains(rejection) ? "" : rejection)));
            }
        });
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    private void send() {
        Call call = pending;
        if (call == null || isSent || !connection.isUp()) {
            return;
        }
        if (call.connection() != 0 && call.connection() != connections) {
            complete(call, null);
        } else if (connection.send(call.request().apply(++requestId))) {
            isSent = true;
        } else {
            failOverLater("The connection is not accepting data.");
        }
    }

    private void complete(Call call, @Nullable Packet response) {
        pending = null;
        isSent = false;
        cancelTimer();
        call.result().complete(new Response(response, connections, Objects.requireNonNull(connection.peer())));
    }

    private void failOverLater(String why) {
        String reason = "The member at "
                + Objects.requireNonNull(connection.peer()).address() + " could not serve the request. " + why;
        rejection = " " + reason;
        int failed = connections;
        loop.schedule(RETRY_DELAY_NANOS, () -> {
            if (failed == connections && connection.isUp()) {
                connection.failOver(reason);
            }
        });
    }

    @Override
    public boolean needsConnection() {
        return closed == null && pending != null;
    }

    @Override
    public void onConnected() {
        connections++;
        connectedNanos = loop.nanoTime();
        send();
    }

    @Override
    public void onDisconnected() {
        isSent = false;
    }

    @Override
    public void onPacket(Packet packet) {
        Call call = pending;
        if (call == null || !isSent) {
            return;
        }
        if (packet instanceof Packet.Refused refused) {
            if (refused.refusal().code() == Packet.Refusal.Code.INVALID) {
                close(new NotDoneException(refused.refusal().detail()));
            } else if (refused.refusal().code() == Packet.Refusal.Code.DENIED) {
                close(new AccessDeniedException(refused.refusal().detail()));
            } else {
                failOverLater(refused.refusal().detail());
            }
        } else if (packet instanceof Packet.ExportOpened
                || packet instanceof Packet.ExportChunk
                || packet instanceof Packet.TailEntries
                || packet instanceof Packet.Compacted) {
            complete(call, packet);
        }
    }
}
