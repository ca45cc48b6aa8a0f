package dev.pando.client.request;

import dev.pando.AccessDeniedException;
import dev.pando.Compaction;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.Peer;
import dev.pando.core.membership.ClusterId;
import dev.pando.internal.loop.EventLoop;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Asks one specific member to compact its log, over a connection of its own that is pinned to that member's id. It is
 * not retried, so that a member that is down does not delay the others. Runs on the client's event loop.
 */
public final class CompactRequest implements ConnectionHandler {
    private static final long CONNECT_TIMEOUT_SECONDS = 10;
    private static final long TIMEOUT_MINUTES = 10;
    private static final long REQUEST_ID = 1;

    private final EventLoop loop;
    private final Peer member;
    private final long upTo;
    private final CompletableFuture<Compaction> result;

    private EventLoop.Timer timeout;
    private @Nullable Connection connection;
    private boolean wasSent;

    /** @param result completed on the loop, so dependent actions must not block */
    public CompactRequest(EventLoop loop, Peer member, long upTo, CompletableFuture<Compaction> result) {
        this.loop = loop;
        this.member = member;
        this.upTo = upTo;
        this.result = result;
        this.timeout = loop.schedule(
                TimeUnit.SECONDS.toNanos(CONNECT_TIMEOUT_SECONDS),
                () -> fail("Member " + member + " did not respond within " + CONNECT_TIMEOUT_SECONDS + " s."));
    }

    public void connect(Transport transport, ClusterId cluster) {
        connection = transport.connect(member.address(), Hello.client(cluster, member.id()), this);
    }

    /** Fails the request. The reason must be a full sentence. */
    public void fail(String why) {
        finish(
                wasSent
                        ? new OutcomeUnknownException(why + " The log may still be compacted; retrying is safe.")
                        : new NoLeaderException(why + " The request was not sent; retry when the member is up."));
    }

    @Override
    public void opened(Connection opened, Verdict.Welcome welcome) {
        loop.execute(() -> send(opened));
    }

    @Override
    public void received(Connection from, long group, Packet packet) {
        loop.execute(() -> onPacket(packet));
    }

    @Override
    public void closed(Connection closed, CloseReason reason) {
        if (reason.refusal() == Verdict.Code.DENIED) {
            loop.execute(() -> finish(new AccessDeniedException(reason.detail())));
            return;
        }
        loop.execute(() -> fail("The connection to member " + member + " failed (" + reason.detail() + ")."));
    }

    private void send(Connection opened) {
        if (result.isDone()) {
            return;
        }
        timeout.cancel();
        timeout = loop.schedule(
                TimeUnit.MINUTES.toNanos(TIMEOUT_MINUTES),
                () -> fail("Member " + member + " did not finish within " + TIMEOUT_MINUTES + " minutes."));
        wasSent = true;
        if (!opened.send(0, new Packet.Compact(REQUEST_ID, upTo))) {
            opened.close();
        }
    }

    private void onPacket(Packet packet) {
        if (packet instanceof Packet.CompactReply reply) {
            result.complete(new Compaction(reply.firstIndex(), reply.snapshotIndex(), reply.logBytes()));
            release();
        } else if (packet instanceof Packet.Refused refused) {
            if (refused.refusal().code() == Packet.Refusal.Code.INVALID) {
                finish(new NotDoneException(refused.refusal().detail()));
            } else if (refused.refusal().code() == Packet.Refusal.Code.DENIED) {
                finish(new AccessDeniedException(refused.refusal().detail()));
            } else {
                fail(refused.refusal().detail());
            }
        }
    }

    private void finish(RuntimeException failure) {
        result.completeExceptionally(failure);
        release();
    }

    private void release() {
        timeout.cancel();
        if (connection != null) {
            connection.close();
        }
    }
}
