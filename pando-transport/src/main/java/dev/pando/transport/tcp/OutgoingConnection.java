package dev.pando.transport.tcp;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.transport.Address;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Hello;
import dev.pando.transport.Verdict;
import dev.pando.transport.codec.FrameBound;
import dev.pando.transport.codec.FrameInput;
import dev.pando.transport.codec.Handshake;
import dev.pando.transport.codec.WireFormatException;
import dev.pando.transport.internal.Failures;
import dev.pando.transport.tls.Credentials;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * An outgoing connection: tries the IP addresses of a host in turn until one accepts the handshake, and then receives
 * packets. It runs on its own thread, which becomes the connection's reader.
 */
final class OutgoingConnection {
    /** Assumed by a client until the member states its own. */
    private static final int DEFAULT_ELECTION_TIMEOUT_MS = 1000;

    private static final int MIN_TURN_MS = 250;

    private final TransportContext context;
    private final DialOrder order;
    private final String address;
    private final Hello hello;
    private final ConnectionHandler handler;
    private final TcpConnection connection;

    OutgoingConnection(
            TransportContext context, DialOrder order, String address, Hello hello, ConnectionHandler handler) {
        this.context = context;
        this.order = order;
        this.address = address;
        this.hello = hello;
        this.handler = handler;
        this.connection = new TcpConnection(context, address);
    }

    TcpConnection connection() {
        return connection;
    }

    /** Runs until the connection ends, then notifies the handler. */
    void run() {
        try {
            Address target = target();
            if (target != null) {
                dial(target);
            }
        } catch (IOException e) {
            connection.lost(e);
        } catch (RuntimeException | Error e) {
            connection.failed(e);
        } finally {
            if (context.tls() != null) {
                context.tls().unregister(connection);
            }
            connection.notifyClosed(handler);
        }
    }

    /** @return null if the address is invalid; the connection has then ended */
    private @Nullable Address target() {
        String problem;
        try {
            Address target = Address.parse(address);
            if (target.port() != 0) {
                return target;
            }
            problem = "The address '" + address + "' has port 0, which is valid only for listening.";
        } catch (IllegalArgumentException e) {
            problem = Failures.messageOf(e);
        }
        connection.end(CloseReason.Kind.UNREACHABLE, problem);
        return null;
    }

    /**
     * Tries each IP address, and serves the connection if one accepts it. While others are waiting, an address gets only
     * a short turn. If that ends without a response, the address gets the full timeouts after the others, and the
     * turns double in case the link is slow.
     */
    private void dial(Address target) throws IOException {
        NameResolver.Answer answer = context.sockets().resolver().resolve(target.host());
        List<InetAddress> hosts = order.candidates(target, answer, hello);
        Deque<InetAddress> queue = new ArrayDeque<>(hosts);
        DialFailures failures = new DialFailures();
        long turnMs =
                Math.max(MIN_TURN_MS, electionTimeout(hello.electionTimeoutMs()).toMillis() / 2);
        for (int number = 1; !queue.isEmpty(); number++) {
            InetAddress host = queue.remove();
            Attempt attempt = new Attempt(target, host, answer);
            CloseReason failure = attempt.run(number <= hosts.size() && !queue.isEmpty() ? turnMs : 0);
            if (failure == null) {
                return;
            }
            boolean isOutdated = attempt.checkForNewCredentials(failure);
            if (isOutdated) {
                queue.addFirst(host);
                continue;
            }
            if (attempt.hasMoved || failure.refusal() == Verdict.Code.COPY) {
                connection.end(failure);
                return;
            }
            failures.add(host, failure);
            if (attempt.hasUsedTurn) {
                queue.add(host);
                turnMs *= 2;
            }
        }
        CloseReason summary = failures.summary(answer.current());
        connection.end(
                summary != null ? summary : unreachable(Failures.messageOf(Objects.requireNonNull(answer.failure()))));
    }

    private static CloseReason unreachable(String detail) {
        return new CloseReason(CloseReason.Kind.UNREACHABLE, detail);
    }

    private static Duration electionTimeout(int statedMs) {
        return Duration.ofMillis(statedMs == 0 ? DEFAULT_ELECTION_TIMEOUT_MS : statedMs);
    }

    /** A handshake that the peer has accepted. */
    private record Accepted(
            Verdict.Welcome welcome,
            FrameInput in,
            @Nullable TlsStreams tls) {}

    /** One socket to one IP address. Other threads may interrupt it until the handshake has ended. */
    private final class Attempt {
        private final Address target;
        private final InetSocketAddress remote;
        private final NameResolver.Answer answer;
        private final Socket socket = context.sockets().unconnected();

        /** Whether the outcome is decided, by the handshake or by an interruption. Guarded by this object. */
        private boolean isSettled;

        // Why the attempt was interrupted. Written under this object's lock, and only while it is unsettled.
        private @Nullable CloseReason interruption;
        private boolean hasUsedTurn;
        private boolean hasMoved;

        /** The credentials in use when the TLS handshake began; null until then. */
        private @Nullable Credentials credentials;

        /** Why the peer was not reached, or rejected the handshake. */
        private @Nullable CloseReason failure;

        Attempt(Address target, InetAddress host, NameResolver.Answer answer) throws IOException {
            this.target = target;
            this.remote = new InetSocketAddress(host, target.port());
            this.answer = answer;
        }

        /**
         * @param turnMs how long to wait before giving way to other addresses; 0 for the full timeouts
         * @return the failure, or null if the connection opened and has since ended
         */
        @Nullable CloseReason run(long turnMs) throws IOException {
            connection.attach(socket);
            order.tried(remote);
            TransportTimer.Task turnTimer =
                    turnMs == 0 ? () -> {} : context.timer().after(Duration.ofMillis(turnMs), this::onTurnUsed);
            TransportTimer.Task watch =
                    watch().whileDialling(electionTimeout(hello.electionTimeoutMs()), this::onMoved);
            Accepted accepted;
            try {
                accepted = connect() ? tryHandshake() : null;
            } finally {
                turnTimer.cancel();
                watch.cancel();
            }
            CloseReason interrupted = settle();
            if (accepted == null || interrupted != null) {
                socket.close();
                return Objects.requireNonNull(interrupted != null ? interrupted : failure);
            }
            serve(accepted);
            return null;
        }

        /**
         * Returns whether a certificate was rejected, but the TLS files have changed since. Such a rejection must not
         * fail the calls that were made after the change.
         */
        boolean checkForNewCredentials(CloseReason reason) {
            boolean isRejection =
                    reason.refusal() == Verdict.Code.CERTIFICATE || reason.refusal() == Verdict.Code.DENIED;
            if (!isRejection || credentials == null) {
                return false;
            }
            return Objects.requireNonNull(context.tls()).reloadAndCompare(credentials);
        }

        private NameWatch watch() {
            return new NameWatch(context, target, remote.getAddress(), answer);
        }

        private boolean connect() {
            long timeoutMs = context.options().connectTimeout().toMillis();
            String problem;
            try {
                socket.connect(remote, (int) Math.max(1, timeoutMs));
                Sockets.tune(socket);
                return true;
            } catch (SocketTimeoutException e) {
                problem = "no response within " + timeoutMs + " ms";
            } catch (IOException e) {
                problem = Failures.messageOf(e);
            }
            failure = unreachable("Can't connect to " + address + " (" + problem + "): is the member running there?");
            return false;
        }

        /** @return null if the handshake failed or was rejected */
        private @Nullable Accepted tryHandshake() {
            TransportTimer.Task deadline =
                    context.timer().after(context.options().greetingTimeout(), this::onTimeout);
            try {
                return handshake();
            } catch (WireFormatException e) {
                failure = new CloseReason(
                        CloseReason.Kind.PROTOCOL,
                        "The server at " + address + " is not a Pando member. " + e.getMessage());
            } catch (SSLException e) {
                failure = tlsFailure(
                        Objects.requireNonNull(context.tls()).credentials().explain(e, /* isServer= */ false));
            } catch (TlsStreams.PlainTextException e) {
                failure = tlsFailure(e.getMessage() + ".");
            } catch (IOException e) {
                failure = connection.lossReason(e);
            } finally {
                deadline.cancel();
            }
            return null;
        }

        private @Nullable Accepted handshake() throws IOException, WireFormatException {
            TlsStreams tls = null;
            InputStream input = socket.getInputStream();
            OutputStream output = socket.getOutputStream();
            if (context.tls() != null) {
                credentials = context.tls().credentials();
                tls = context.tls().dial(connection, target, input, output);
                input = tls.input();
                output = tls.output();
            }
            FrameInput in = new FrameInput(input, FrameBound.HANDSHAKE_BYTES);
            output.write(Handshake.encode(hello));
            Verdict verdict = verdict(in);
            if (!(verdict instanceof Verdict.Welcome welcome)) {
                failure = CloseReason.refused((Verdict.Refusal) verdict);
                return null;
            }
            checkIdentity(welcome.member());
            // A process that is still joining is of no use to the caller, but another address may be.
            if (welcome.cluster().equals(ClusterId.UNKNOWN)
                    && hello.expected() == null
                    && answer.all().size() > 1) {
                failure = CloseReason.refused(new Verdict.Refusal(
                        Verdict.Code.CLOSED, "The member at " + address + " does not belong to any cluster yet."));
                return null;
            }
            return new Accepted(welcome, in, tls);
        }

        private void serve(Accepted accepted) throws IOException {
            Verdict.Welcome welcome = accepted.welcome();
            if (hello.expected() != null) {
                order.confirmed(remote);
            }
            connection.onWelcome(welcome);
            connection.open(socket, accepted.tls(), accepted.in(), connection.maxFrameBytes());
            TransportTimer.Task watch =
                    watch().whileOpen(electionTimeout(welcome.electionTimeoutMs()), connection, accepted.in());
            try {
                handler.opened(connection, welcome);
                connection.receive(handler);
            } finally {
                watch.cancel();
            }
        }

        /** Ends the time for interruptions. Returns the one that happened, or null. */
        private synchronized @Nullable CloseReason settle() {
            isSettled = true;
            return interruption;
        }

        private synchronized void onTurnUsed() {
            hasUsedTurn |= interrupt(unreachable("No response from " + address + " yet."));
        }

        private synchronized void onMoved(String detail) {
            hasMoved |= interrupt(unreachable(detail));
        }

        private void onTimeout() {
            interrupt(unreachable(address + " accepted the connection, but did not respond within "
                    + context.options().greetingTimeout().toMillis() + " ms: is it stopped, or overloaded?"));
        }

        /** Closes the socket, which unblocks the dialling thread. Returns false if the outcome was already decided. */
        private synchronized boolean interrupt(CloseReason reason) {
            if (isSettled) {
                return false;
            }
            isSettled = true;
            interruption = reason;
            try {
                socket.close();
            } catch (IOException e) {
                // The dialling thread closes the socket again, and reports the failure.
            }
            return true;
        }
    }

    private CloseReason tlsFailure(String explanation) {
        String reason = "The TLS handshake with " + address + " failed: " + explanation;
        return CloseReason.refused(new Verdict.Refusal(Verdict.Code.CERTIFICATE, reason));
    }

    /** Checks the member id in the peer's certificate, if it contains one. */
    private void checkIdentity(MemberId member) throws SSLException {
        if (context.tls() != null && !context.tls().isMember(connection, member)) {
            throw new SSLException("the peer's certificate belongs to a member other than " + member);
        }
    }

    private Verdict verdict(FrameInput in) throws IOException, WireFormatException {
        byte[] magic = Handshake.magic();
        if (!Arrays.equals(in.bytes(magic.length), magic)) {
            throw new WireFormatException("The peer's response does not start with Pando's handshake.");
        }
        byte[] frame = in.frame(FrameBound.HANDSHAKE_BYTES);
        if (frame == null) {
            throw new EOFException("The peer closed the connection without responding to the handshake.");
        }
        return Handshake.decodeVerdict(hello, frame);
    }
}
