package dev.pando.client.request;

import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.RaftException;
import dev.pando.client.connection.FailoverConnection;
import dev.pando.client.connection.KnownAddresses;
import dev.pando.internal.EventLoop;
import dev.pando.transport.Backoff;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Asks one specific member to leave its cluster. It uses its own connection, pinned to that member's id, so a failover
 * can never remove the wrong member. If the response is lost, a later roster without the member counts as success. Runs
 * on the client's event loop.
 */
public final class LeaveRequest implements ConnectionHandler {
    static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(90);

    private static final long REQUEST = 1;
    private static final long ROSTER_CHECK_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final EventLoop loop;
    private final Transport transport;
    private final KnownAddresses addresses;
    private final PendingRequests requests;
    private final FailoverConnection.Peer member;
    private final CompletableFuture<@Nullable Void> done;
    private final Backoff backoff;
    private final EventLoop.Timer limit;

    private @Nullable Connection connection;

    /** Whether the member may have received the request. */
    private boolean wasSent;

    private String lastError = "";

    /** @param done completed on the loop, so dependent actions must not block */
    public LeaveRequest(
            EventLoop loop,
            Transport transport,
            RandomGenerator random,
            KnownAddresses addresses,
            PendingRequests requests,
            FailoverConnection.Peer member,
            CompletableFuture<@Nullable Void> done) {
        this.loop = loop;
        this.transport = transport;
        this.addresses = addresses;
        this.requests = requests;
        this.member = member;
        this.done = done;
        this.backoff = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(1), random);
        this.limit = loop.schedule(
                LIMIT_NANOS,
                () -> fail("The member at " + member.address() + " has not left within "
                        + TimeUnit.NANOSECONDS.toSeconds(LIMIT_NANOS) + " s." + lastError));
    }

    public void begin() {
        if (!done.isDone()) {
            Hello hello = Hello.client(addresses.cluster(), member.id());
            connection = transport.connect(member.address(), hello, this);
        }
    }

    /** Fails the request. The reason must be a full sentence. */
    public void fail(String why) {
        end(
                wasSent
                        ? new OutcomeUnknownException(why + " The leave request was sent; the member may still leave.")
                        : new NotDoneException(why + " The leave request was not sent."));
    }

    @Override
    public void opened(Connection opened, Verdict.Welcome welcome) {
        loop.execute(() -> ask(opened));
    }

    @Override
    public void received(Connection from, long group, Packet packet) {
        loop.execute(() -> answered(from, packet));
    }

    @Override
    public void closed(Connection gone, CloseReason reason) {
        loop.execute(() -> {
            if (gone == connection) {
                lost(reason);
            }
        });
    }

    private void ask(Connection opened) {
        if (opened == connection && !done.isDone()) {
            wasSent = true;
            opened.send(0, new Packet.Leave(REQUEST));
        }
    }

    private void answered(Connection from, Packet packet) {
        if (from != connection || done.isDone()) {
            return;
        }
        if (packet instanceof Packet.Left) {
            end(null);
        } else if (packet instanceof Packet.Refused refused) {
            refused(from, refused.refusal());
        }
    }

    private void refused(Connection from, Packet.Refusal refusal) {
        lastError = " Last response: " + refusal.detail();
        switch (refusal.code()) {
            case INVALID ->
                end(new NotDoneException("The member at " + member.address() + " cannot leave: " + refusal.detail()));
            case CLOSED -> from.close();
            default -> loop.schedule(backoff.nextDelayNanos(), () -> ask(from));
        }
    }

    private void lost(CloseReason reason) {
        connection = null;
        if (done.isDone()) {
            return;
        }
        lastError = " Last connection error: " + reason.detail();
        if (wasSent) {
            checkRoster();
        } else if (reason.isRefusedForGood()) {
            fail("The member rejected this client: " + reason.detail());
        } else {
            beginLater();
        }
    }

    /** Checks the roster after the connection was lost with the request sent, since the member may have left. */
    private void checkRoster() {
        requests.status(ROSTER_CHECK_TIMEOUT_NANOS, this::onStatus, failure -> beginLater());
    }

    private void onStatus(Packet.StatusReply status) {
        if (addresses.showsRemoval(status, member.id())) {
            end(null);
        } else {
            beginLater();
        }
    }

    private void beginLater() {
        if (!done.isDone()) {
            loop.schedule(backoff.nextDelayNanos(), this::begin);
        }
    }

    private void end(@Nullable RaftException failure) {
        limit.cancel();
        if (failure == null) {
            done.complete(null);
        } else {
            done.completeExceptionally(failure);
        }
        if (connection != null) {
            connection.close();
        }
    }
}
