package dev.pando.client.request;

import dev.pando.AccessDeniedException;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.RaftException;
import dev.pando.client.connection.ClientTimeout;
import dev.pando.client.connection.FailoverConnection;
import dev.pando.client.connection.KnownAddresses;
import dev.pando.internal.Failures;
import dev.pando.internal.loop.EventLoop;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import dev.pando.transport.retry.Backoff;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Asks one specific member to leave its cluster. It uses its own connection, pinned to that member's id, so a failover
 * can never remove the wrong member. If the response is lost, a later configuration without the member counts as
 * success. Runs on the client's event loop.
 */
public final class LeaveRequest implements ConnectionHandler {
    private static final long REQUEST_ID = 1;

    private final EventLoop loop;
    private final Transport transport;
    private final KnownAddresses addresses;
    private final PendingRequests requests;
    private final FailoverConnection.Peer member;
    private final CompletableFuture<@Nullable Void> result;
    private final Backoff backoff;
    private final EventLoop.Timer timeout;

    private @Nullable Connection connection;

    /** Whether the member may have received the request. */
    private boolean wasSent;

    /** Whether the member may have received an attempt before the latest one. */
    private boolean wasSentBefore;

    private boolean isInDoubt;

    private String lastError = "";

    /** @param result completed on the loop, so dependent actions must not block */
    public LeaveRequest(
            EventLoop loop,
            Transport transport,
            RandomGenerator random,
            KnownAddresses addresses,
            PendingRequests requests,
            FailoverConnection.Peer member,
            CompletableFuture<@Nullable Void> result) {
        this.loop = loop;
        this.transport = transport;
        this.addresses = addresses;
        this.requests = requests;
        this.member = member;
        this.result = result;
        this.backoff = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(1), random);
        long timeoutNanos = addresses.timeoutNanos(ClientTimeout.LEAVE);
        this.timeout = loop.schedule(
                timeoutNanos,
                () -> fail("The member at " + member.address() + " has not left within "
                        + TimeUnit.NANOSECONDS.toSeconds(timeoutNanos) + " s." + lastError));
    }

    public void connect() {
        if (!result.isDone()) {
            Hello hello = Hello.client(addresses.cluster(), member.id());
            connection = transport.connect(member.address(), hello, this);
        }
    }

    /** Returns whether the request has failed with an unknown outcome. */
    public boolean isInDoubt() {
        return isInDoubt;
    }

    /** Fails the request. The reason must be a full sentence. */
    public void fail(String why) {
        finish(
                wasSent
                        ? new OutcomeUnknownException(why + " The leave request was sent; the member may still leave.")
                        : new NotDoneException(why + " The leave request was not sent."));
    }

    /** Like {@link #fail}, but reports a denial as such if the request was not sent. */
    public void abandon(RaftException why) {
        if (why instanceof AccessDeniedException && !wasSent) {
            finish(why);
        } else {
            fail(Failures.messageOf(why));
        }
    }

    @Override
    public void opened(Connection opened, Verdict.Welcome welcome) {
        loop.execute(() -> send(opened));
    }

    @Override
    public void received(Connection from, long group, Packet packet) {
        loop.execute(() -> onPacket(from, packet));
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void closed(Connection closed, CloseReason reason) {
        loop.execute(() -> {
            if (closed == connection) {
                onDisconnected(reason);
            }
        });
    }

    @SuppressWarnings("ReferenceEquality")
    private void send(Connection opened) {
        if (opened == connection && !result.isDone()) {
            wasSentBefore = wasSent;
            wasSent = true;
            opened.send(0, new Packet.Leave(REQUEST_ID));
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void onPacket(Connection from, Packet packet) {
        if (from != connection || result.isDone()) {
            return;
        }
        if (packet instanceof Packet.Left) {
            finish(null);
        } else if (packet instanceof Packet.Refused refused) {
            onRejection(from, refused.refusal());
        }
    }

    private void onRejection(Connection from, Packet.Refusal rejection) {
        lastError = " Last response: " + rejection.detail();
        switch (rejection.code()) {
            case INVALID ->
                finish(new NotDoneException(
                        "The member at " + member.address() + " cannot leave: " + rejection.detail()));
            case DENIED -> {
                if (wasSentBefore) {
                    fail(rejection.detail());
                } else {
                    finish(new AccessDeniedException(rejection.detail()));
                }
            }
            case CLOSED -> from.close();
            default -> loop.schedule(backoff.nextDelayNanos(), () -> send(from));
        }
    }

    private void onDisconnected(CloseReason reason) {
        connection = null;
        if (result.isDone()) {
            return;
        }
        lastError = " Last connection error: " + reason.detail();
        if (wasSent) {
            checkRoster();
        } else if (reason.refusal() == Verdict.Code.DENIED) {
            finish(new AccessDeniedException(reason.detail()));
        } else if (reason.isRefusedForGood()) {
            fail("The member rejected this client: " + reason.detail());
        } else {
            reconnectLater();
        }
    }

    /** Checks the roster after the connection was lost with the request sent, since the member may have left. */
    private void checkRoster() {
        requests.status(
                addresses.timeoutNanos(ClientTimeout.ROSTER_CHECK), this::onStatus, failure -> reconnectLater());
    }

    private void onStatus(Packet.StatusReply status) {
        if (addresses.showsRemoval(status, member.id())) {
            finish(null);
        } else {
            reconnectLater();
        }
    }

    private void reconnectLater() {
        if (!result.isDone()) {
            loop.schedule(backoff.nextDelayNanos(), this::connect);
        }
    }

    private void finish(@Nullable RaftException failure) {
        timeout.cancel();
        isInDoubt = failure instanceof OutcomeUnknownException;
        if (failure == null) {
            result.complete(null);
        } else {
            result.completeExceptionally(failure);
        }
        if (connection != null) {
            connection.close();
        }
    }
}
