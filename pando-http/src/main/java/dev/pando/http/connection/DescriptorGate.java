package dev.pando.http.connection;

import dev.pando.transport.tcp.DescriptorBudget;
import java.nio.channels.SelectableChannel;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.eclipse.jetty.io.SelectorManager;
import org.eclipse.jetty.util.IO;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts HTTP connections against the process's {@link DescriptorBudget}. When that is exhausted, a new connection
 * replaces an idle one, or is closed if none is idle. Admission runs on Jetty's acceptor thread. Thread-safe.
 */
public final class DescriptorGate implements SelectorManager.AcceptListener {
    private static final Logger log = LoggerFactory.getLogger(DescriptorGate.class);

    /** Connections that are possible even when the member's other clients have all descriptors, as probes must be. */
    public static final int GUARANTEED = 16;

    private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long POLL_NANOS = 100_000;
    private static final int MAX_POLLS = 10_000;

    private final Connections connections;
    private final DescriptorBudget.Share descriptors;
    private final Set<SelectableChannel> admitted = ConcurrentHashMap.newKeySet();

    /** Used only by the acceptor thread. */
    private long warnedNanos = System.nanoTime() - WARNING_INTERVAL_NANOS;

    DescriptorGate(Connections connections, DescriptorBudget.Share descriptors) {
        this.connections = connections;
        this.descriptors = descriptors;
    }

    @Override
    public void onAccepting(SelectableChannel channel) {
        while (!descriptors.tryAcquire()) {
            warn();
            ClientEndPoint idle = awaitIdle();
            if (idle == null) {
                IO.close(channel);
                return;
            }
            idle.close();
            awaitDeregistration(idle.getChannel());
            onClosed(idle.getChannel());
        }
        admitted.add(channel);
    }

    /** Returns null if all connections are busy. In a burst, the selector may not have opened the latest ones yet. */
    private @Nullable ClientEndPoint awaitIdle() {
        ClientEndPoint idle = connections.removeEvictionCandidate();
        for (int i = 0; i < MAX_POLLS && idle == null && admitted.size() > connections.busyCount(); i++) {
            LockSupport.parkNanos(POLL_NANOS);
            idle = connections.removeEvictionCandidate();
        }
        return idle;
    }

    /** Waits until the selector has dropped a closed channel, because only then is its descriptor free. */
    private static void awaitDeregistration(SelectableChannel channel) {
        for (int i = 0; i < MAX_POLLS && channel.isRegistered(); i++) {
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private void warn() {
        long now = System.nanoTime();
        if (now - warnedNanos >= WARNING_INTERVAL_NANOS) {
            warnedNanos = now;
            log.warn(
                    "HTTP connections are being closed for lack of file descriptors. {}",
                    DescriptorBudget.ofProcess().exhaustedMessage());
        }
    }

    @Override
    public void onAcceptFailed(SelectableChannel channel, Throwable cause) {
        onClosed(channel);
    }

    @Override
    public void onClosed(SelectableChannel channel) {
        if (admitted.remove(channel)) {
            descriptors.release();
        }
    }

    /** Releases the descriptors of connections whose end Jetty did not report before it stopped. */
    void releaseAll() {
        admitted.forEach(this::onClosed);
    }
}
