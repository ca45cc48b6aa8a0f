package dev.pando.transport.tcp;

import dev.pando.transport.Address;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.codec.FrameInput;
import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks a host name up again while one of its IP addresses is unresponsive, and reports if the name has moved away from
 * that address. A vanished address sends no reset, so the socket would otherwise wait for its full timeout. A
 * responsive connection causes no lookups.
 *
 * <p>The checks run on the timer thread, and each lookup on a thread of its own.
 */
final class NameWatch {
    private static final Logger LOG = LoggerFactory.getLogger(NameWatch.class);
    private static final int CHECKS_PER_ELECTION_TIMEOUT = 4;
    private static final long MIN_CHECK_MS = 25;

    private final TransportContext context;
    private final Address target;
    private final InetAddress dialled;

    /** The addresses that the name had when it was dialled. */
    private final NameResolver.Answer original;

    private final AtomicBoolean isLookingUp = new AtomicBoolean();

    /** Whether a packet was sent since data last arrived. Used only by the timer thread. */
    private boolean isUnanswered;

    NameWatch(TransportContext context, Address target, InetAddress dialled, NameResolver.Answer original) {
        this.context = context;
        this.target = target;
        this.dialled = dialled;
        this.original = original;
    }

    /** @param onMoved receives a sentence that describes the move */
    TransportTimer.Task whileDialling(Duration electionTimeout, Consumer<String> onMoved) {
        return every(checkInterval(electionTimeout), () -> lookUp(onMoved));
    }

    /** Ends the connection if the name has moved, and the peer has ignored a packet or missed a keepalive. */
    TransportTimer.Task whileOpen(Duration electionTimeout, TcpConnection connection, FrameInput in) {
        Duration interval = checkInterval(electionTimeout);
        long keepaliveDueNanos =
                context.options().keepaliveInterval().plus(interval).toNanos();
        return every(interval, () -> {
            long quietNanos = in.waitingNanos();
            isUnanswered = connection.takeHasSent() || (isUnanswered && quietNanos >= interval.toNanos());
            if (quietNanos > (isUnanswered ? 3 * interval.toNanos() : keepaliveDueNanos)) {
                lookUp(detail -> connection.end(CloseReason.Kind.LOST, detail));
            }
        });
    }

    static Duration checkInterval(Duration electionTimeout) {
        return Duration.ofMillis(Math.max(MIN_CHECK_MS, electionTimeout.toMillis() / CHECKS_PER_ELECTION_TIMEOUT));
    }

    private TransportTimer.Task every(Duration interval, Runnable check) {
        return NameResolver.mayMove(target.host()) ? context.timer().every(interval, check) : () -> {};
    }

    private void lookUp(Consumer<String> onMoved) {
        if (isLookingUp.getAndSet(true)) {
            return;
        }
        try {
            context.threads().start("pando-lookup " + target.host(), () -> reportMove(onMoved));
        } catch (RuntimeException | Error e) { // no thread could be started; the next check retries
            isLookingUp.set(false);
            LOG.debug("Could not start a lookup of '{}'.", target.host(), e);
        }
    }

    private void reportMove(Consumer<String> onMoved) {
        try {
            NameResolver.Answer now = context.sockets().resolver().resolve(target.host());
            if (hasMoved(now)) {
                onMoved.accept(describe(now));
            }
        } finally {
            isLookingUp.set(false);
        }
    }

    /** A move needs a new address: a name that merely stops resolving leaves nothing better to dial. */
    private boolean hasMoved(NameResolver.Answer now) {
        boolean hasNewAddress = !original.current().containsAll(now.current())
                || !original.all().containsAll(now.cached());
        boolean isStillListed = now.current().contains(dialled)
                && (now.cached().contains(dialled) || original.all().containsAll(now.cached()));
        return hasNewAddress && !isStillListed;
    }

    private String describe(NameResolver.Answer now) {
        return "The host '" + target.host() + "' has moved from " + dialled.getHostAddress() + " to "
                + now.all().stream()
                        .filter(host -> !host.equals(dialled))
                        .map(InetAddress::getHostAddress)
                        .collect(Collectors.joining(", "))
                + ".";
    }
}
