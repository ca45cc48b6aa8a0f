package dev.pando.client.request;

import dev.pando.RaftException;
import dev.pando.admin.AdminOperation;
import dev.pando.admin.AdminRetryState;
import dev.pando.client.connection.FailoverConnection;
import dev.pando.client.connection.KnownAddresses;
import dev.pando.internal.EventLoop;
import dev.pando.transport.Packet;
import dev.pando.transport.Packet.Refusal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends admin operations to the connected member. It retries, failing over if necessary, until an operation succeeds,
 * is rejected permanently or times out. An operation that is unsafe to repeat is not retried once it may have started.
 * Runs on the client's event loop.
 */
public final class AdminRequests {
    static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long RETRY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final EventLoop loop;
    private final FailoverConnection link;
    private final LongSupplier requestIds;
    private final KnownAddresses addresses;

    /** The pending operations by request id, in submission order. */
    private final Map<Long, PendingOperation> open = new LinkedHashMap<>();

    /**
     * A pending operation.
     *
     * @param state the operation and its retry state
     * @param done completed on the loop, so dependent actions must not block
     */
    private record PendingOperation(
            AdminRetryState state, CompletableFuture<@Nullable Void> done, EventLoop.Timer limit) {}

    public AdminRequests(EventLoop loop, FailoverConnection link, LongSupplier requestIds, KnownAddresses addresses) {
        this.loop = loop;
        this.link = link;
        this.requestIds = requestIds;
        this.addresses = addresses;
    }

    public boolean isIdle() {
        return open.isEmpty();
    }

    /** @param done completed on the loop, so dependent actions must not block */
    public void submit(AdminOperation operation, CompletableFuture<@Nullable Void> done) {
        long id = requestIds.getAsLong();
        open.put(
                id,
                new PendingOperation(
                        new AdminRetryState(operation), done, loop.schedule(LIMIT_NANOS, () -> onTimeout(id))));
        send(id);
    }

    public void linkUp() {
        List.copyOf(open.keySet()).forEach(this::send);
    }

    public void linkDown() {
        new LinkedHashMap<>(open).forEach((id, pending) -> {
            RaftException failure = pending.state().lost("The connection was lost before the response arrived.");
            if (failure != null) {
                end(id, failure);
            }
        });
    }

    public void received(Packet.Reconfigured reconfigured) {
        end(reconfigured.requestId(), null);
    }

    public void received(Packet.Transferred transferred) {
        long id = transferred.requestId();
        PendingOperation pending = open.get(id);
        if (pending == null || transferred.leader() != null) {
            end(id, null);
        } else {
            retryOrFail(id, pending.state().lost("The member could not determine the outcome."));
        }
    }

    public void received(Packet.Refused refused) {
        long id = refused.requestId();
        PendingOperation pending = open.get(id);
        if (pending == null) {
            return;
        }
        RaftException failure = pending.state().refused(refused.refusal(), true);
        if (failure == null && refused.refusal().code() == Refusal.Code.CLOSED) {
            link.failOver(refused.refusal().detail());
        } else {
            retryOrFail(id, failure);
        }
    }

    public void close(@Nullable Throwable cause) {
        new LinkedHashMap<>(open)
                .forEach((id, pending) -> end(id, pending.state().closed("The client", cause)));
    }

    private void send(long id) {
        PendingOperation pending = open.get(id);
        if (pending == null || pending.state().isAwaiting()) {
            return; // already sent on a connection that opened in the meantime
        }
        if (!link.send(pending.state().request(id))) {
            pending.state().notSent();
            if (link.isUp()) {
                retryOrFail(id, null);
            }
        }
    }

    private void retryOrFail(long id, @Nullable RaftException failure) {
        if (failure != null) {
            end(id, failure);
        } else {
            loop.schedule(RETRY_DELAY_NANOS, () -> send(id));
        }
    }

    private void onTimeout(long id) {
        PendingOperation pending = open.get(id);
        if (pending != null) {
            String limit = TimeUnit.NANOSECONDS.toSeconds(LIMIT_NANOS) + " s";
            end(id, pending.state().outOfTime(limit, addresses.errors()));
        }
    }

    private void end(long id, @Nullable RaftException failure) {
        PendingOperation pending = open.remove(id);
        if (pending == null) {
            return;
        }
        pending.limit().cancel();
        if (failure == null) {
            pending.done().complete(null);
        } else {
            pending.done().completeExceptionally(failure);
        }
    }
}
