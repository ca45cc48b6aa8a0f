package dev.pando.client.request;

import dev.pando.RaftException;
import dev.pando.admin.AdminOperation;
import dev.pando.admin.AdminRetryState;
import dev.pando.client.connection.ClientLoop;
import dev.pando.client.connection.FailoverConnection;
import dev.pando.client.connection.KnownAddresses;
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

    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ClientLoop loop;
    private final FailoverConnection link;
    private final LongSupplier requestIds;
    private final KnownAddresses addresses;

    /** The pending operations by request id, in submission order. */
    private final Map<Long, Given> open = new LinkedHashMap<>();

    /**
     * A pending operation.
     *
     * @param order the operation and its retry state
     * @param done completed on the loop, so dependent actions must not block
     */
    private record Given(AdminRetryState order, CompletableFuture<@Nullable Void> done, ClientLoop.Timer limit) {}

    public AdminRequests(ClientLoop loop, FailoverConnection link, LongSupplier requestIds, KnownAddresses addresses) {
        this.loop = loop;
        this.link = link;
        this.requestIds = requestIds;
        this.addresses = addresses;
    }

    public boolean isIdle() {
        return open.isEmpty();
    }

    /** @param done completed on the loop, so dependent actions must not block */
    public void give(AdminOperation order, CompletableFuture<@Nullable Void> done) {
        long id = requestIds.getAsLong();
        open.put(id, new Given(new AdminRetryState(order), done, loop.schedule(LIMIT_NANOS, () -> ranOut(id))));
        send(id);
    }

    public void linkUp() {
        List.copyOf(open.keySet()).forEach(this::send);
    }

    public void linkDown() {
        new LinkedHashMap<>(open).forEach((id, given) -> {
            RaftException failure = given.order().lost("The connection was lost before the response arrived.");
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
        Given given = open.get(id);
        if (given == null || transferred.leader() != null) {
            end(id, null);
        } else {
            sendAgainUnless(id, given.order().lost("The member could not determine the outcome."));
        }
    }

    public void received(Packet.Refused refused) {
        long id = refused.requestId();
        Given given = open.get(id);
        if (given == null) {
            return;
        }
        RaftException failure = given.order().refused(refused.refusal(), true);
        if (failure == null && refused.refusal().code() == Refusal.Code.CLOSED) {
            link.moveOn(refused.refusal().detail());
        } else {
            sendAgainUnless(id, failure);
        }
    }

    public void close(@Nullable Throwable cause) {
        new LinkedHashMap<>(open).forEach((id, given) -> end(id, given.order().closed("The client", cause)));
    }

    private void send(long id) {
        Given given = open.get(id);
        if (given == null || given.order().isAwaiting()) {
            return; // already sent on a connection that opened in the meantime
        }
        if (!link.send(given.order().request(id))) {
            given.order().notSent();
            if (link.isUp()) {
                sendAgainUnless(id, null);
            }
        }
    }

    private void sendAgainUnless(long id, @Nullable RaftException failure) {
        if (failure != null) {
            end(id, failure);
        } else {
            loop.schedule(AGAIN_NANOS, () -> send(id));
        }
    }

    private void ranOut(long id) {
        Given given = open.get(id);
        if (given != null) {
            String limit = TimeUnit.NANOSECONDS.toSeconds(LIMIT_NANOS) + " s";
            end(id, given.order().outOfTime(limit, addresses.troubles()));
        }
    }

    private void end(long id, @Nullable RaftException failure) {
        Given given = open.remove(id);
        if (given == null) {
            return;
        }
        given.limit().cancel();
        if (failure == null) {
            given.done().complete(null);
        } else {
            given.done().completeExceptionally(failure);
        }
    }
}
