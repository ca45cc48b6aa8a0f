package dev.pando.client.hosts;

import dev.pando.AccessDeniedException;
import dev.pando.NoLeaderException;
import dev.pando.OutcomeUnknownException;
import dev.pando.client.connection.ClientTimeout;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.host.fleet.protocol.NoResponseException;
import dev.pando.internal.loop.EventLoop;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.HostPacket;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One request to a host, over a channel of its own. A request whose response is lost is retried, unless the host has
 * restarted and so no longer recognizes an operation's id. Runs on the client's loop.
 */
final class HostCall<T> implements ConnectionHandler {
    private static final int MAX_ATTEMPTS = 4;
    private static final long BACK_OFF_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Transport transport;
    private final Hello hello;
    private final EventLoop loop;
    private final AtomicInteger electionTimeoutMs;
    private final String address;
    private final Exchange<T> exchange;
    private final CompletableFuture<T> result;

    private @Nullable Connection channel;
    private EventLoop.Timer timeout = () -> {};
    private int attempts;

    /** The handshake of the channel on which the request was last sent; null until then. */
    private Verdict.@Nullable Welcome sentTo;

    /** How a request is treated when its response is late or lost. */
    enum Kind {
        /** Has a timeout, and is retried. */
        QUERY,
        /** Has no timeout, and is retried while the host remembers its id. */
        OPERATION,
        /** Has no timeout, and is not retried. */
        ONCE
    }

    /**
     * @param ofSingleMember the result if the address belongs to a single-group member; null to fail then
     * @param convert turns the response into the result, or throws the exception that it reports
     */
    record Exchange<T>(
            Kind kind, HostPacket request, @Nullable T ofSingleMember, Function<Packet, T> convert) {}

    /** @param electionTimeoutMs the value that a host stated last, or 0; shared with other calls */
    HostCall(
            Transport transport,
            Hello hello,
            EventLoop loop,
            AtomicInteger electionTimeoutMs,
            String address,
            Exchange<T> exchange,
            CompletableFuture<T> result) {
        this.transport = transport;
        this.hello = hello;
        this.loop = loop;
        this.electionTimeoutMs = electionTimeoutMs;
        this.address = address;
        this.exchange = exchange;
        this.result = result;
    }

    void connect() {
        if (!result.isDone()) {
            attempts++;
            restartTimeout();
            channel = transport.connect(address, hello, this);
        }
    }

    @Override
    public void opened(Connection opened, Verdict.Welcome welcome) {
        onLoop(opened, () -> send(opened, welcome));
    }

    @Override
    public void received(Connection from, long group, Packet packet) {
        onLoop(from, () -> onResponse(packet));
    }

    @Override
    public void closed(Connection closed, CloseReason reason) {
        onLoop(closed, () -> onClosed(reason));
    }

    @SuppressWarnings("ReferenceEquality") // ignores the events of earlier attempts
    private void onLoop(Connection source, Runnable task) {
        loop.execute(() -> {
            if (source == channel) {
                task.run();
            }
        });
    }

    private void send(Connection opened, Verdict.Welcome welcome) {
        if (welcome.electionTimeoutMs() != 0) {
            electionTimeoutMs.set(welcome.electionTimeoutMs());
            restartTimeout();
        }
        if (isOperation()) {
            if (sentTo != null && sentTo.incarnation() != welcome.incarnation()) {
                fail("it has restarted");
                return;
            }
            timeout.cancel();
        }
        sentTo = welcome;
        if (!opened.send(0, exchange.request)) {
            opened.close();
        }
    }

    private void onResponse(Packet packet) {

        release();
        try {
            result.complete(exchange.convert.apply(packet));
        } catch (ClassCastException e) {
            fail("it sent an unexpected " + packet.getClass().getSimpleName());
        } catch (AccessDeniedException denial) {
            result.completeExceptionally(isOperation() && attempts > 1 ? Hosts.deniedRetry(denial) : denial);
        } catch (RuntimeException reported) {
            result.completeExceptionally(reported);
        }
    }

    private void onClosed(CloseReason reason) {
        if (reason.refusal() == Verdict.Code.HOST && exchange.ofSingleMember != null) {
            release();
            result.complete(exchange.ofSingleMember);
        } else if (reason.refusal() == Verdict.Code.HOST) {
            release();
            result.completeExceptionally(new NoLeaderException(
                    address + " is a single-group member, not a host. Remove it from the addresses of hosts."));
        } else if (reason.refusal() == Verdict.Code.DENIED && isOfClient()) {
            release();
            AccessDeniedException denial = new AccessDeniedException(reason.detail());
            result.completeExceptionally(isOperation() && sentTo != null ? Hosts.deniedRetry(denial) : denial);
        } else if (sentTo == null || attempts == MAX_ATTEMPTS || exchange.kind == Kind.ONCE) {
            fail(reason.detail().replaceFirst("\\.$", ""), reason.refusal());
        } else {
            release();
            loop.schedule(BACK_OFF_NANOS << (attempts - 1), this::connect);
        }
    }

    private void fail(String why) {
        fail(why, /* rejection= */ null);
    }

    private void fail(String why, Verdict.@Nullable Code rejection) {
        release();
        String message = "Host " + address + " did not respond (" + why + ").";
        NoResponseException cause = new NoResponseException(address + ": " + why, rejection);
        result.completeExceptionally(
                isOperation() && sentTo != null
                        ? new OutcomeUnknownException(
                                message + " The request may have taken effect or still may.", cause)
                        : new NoLeaderException(message, cause));
    }

    /** A host marks its own calls. To a denied host, its peers are merely unreachable. */
    private boolean isOfClient() {
        return hello.cluster().equals(ClusterId.UNKNOWN);
    }

    private boolean isOperation() {
        return exchange.kind != Kind.QUERY;
    }

    private void release() {
        timeout.cancel();
        Connection open = channel;
        channel = null;
        if (open != null) {
            open.close();
        }
    }

    private void restartTimeout() {
        timeout.cancel();
        long nanos = ClientTimeout.HOST_RESPONSE.nanos(electionTimeoutMs.get());
        timeout =
                loop.schedule(nanos, () -> fail("no response within " + TimeUnit.NANOSECONDS.toSeconds(nanos) + " s"));
    }
}
