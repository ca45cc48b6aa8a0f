package dev.pando.client.hosts;

import dev.pando.ClosedException;
import dev.pando.core.membership.ClusterId;
import dev.pando.internal.ApplicationLoop;
import dev.pando.internal.BlockingGuard;
import dev.pando.internal.EventLoop;
import dev.pando.internal.QueryFailures;
import dev.pando.transport.HostPacket;
import dev.pando.transport.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to hosts over their admin channels. Any thread may call it. The futures complete on the loop, or in
 * {@link #close}, with an unwrapped exception: {@link dev.pando.NoLeaderException} if the host does not respond.
 */
public final class HostRequests {
    private final Transport transport;
    private final EventLoop loop;
    private final BlockingGuard guard;
    private final AtomicInteger electionTimeoutMs = new AtomicInteger();

    // Guarded by this.
    private final Map<Long, CompletableFuture<?>> pending = new TreeMap<>();
    private long lastNumber;
    private boolean isClosed;

    /**
     * What one host knows of a group.
     *
     * @param cluster null if the host has no running replica
     * @param hasReplica whether it has a replica in any state
     * @param otherHosts the hosts in that replica's roster, then the other hosts that it is connected to
     */
    public record Located(@Nullable ClusterId cluster, boolean hasReplica, List<String> otherHosts) {}

    public HostRequests(Transport adminTransport, EventLoop loop) {
        this.transport = adminTransport;
        this.loop = loop;
        this.guard = BlockingGuard.NONE
                .rejecting(loop::needsCurrentThread, "code on one of this client's event loops")
                .rejecting(ApplicationLoop::isSharedByGroups, "a state machine or a future's continuation on a host");
    }

    /** @throws IllegalStateException if this client, or a host in this process, may need the current thread to respond */
    void checkMayBlock() {
        guard.check();
    }

    long nanoTime() {
        return loop.nanoTime();
    }

    public CompletableFuture<Located> locate(String hostAddress, String group) {
        return send(
                hostAddress,
                new HostPacket.Locate(group),
                HostPacket.Located.class,
                located -> new Located(
                        located.cluster().equals(ClusterId.UNKNOWN) ? null : located.cluster(),
                        located.hasReplica(),
                        located.otherHosts()));
    }

    /** Requests the host's replicas of the groups whose names sort after a name. */
    public CompletableFuture<HostPacket.ReplicaPage> list(String hostAddress, String after) {
        return send(hostAddress, new HostPacket.ListReplicas(after), HostPacket.ReplicaPage.class, page -> page);
    }

    /** Runs an operation. The future fails with the host's exception if the operation fails. */
    public CompletableFuture<HostPacket.Operated> operate(String hostAddress, HostPacket.Operate request) {
        return sendForOutcome(hostAddress, request);
    }

    /** Sends a chunk of a backup. The future fails with the host's exception if the host rejects it. */
    public CompletableFuture<HostPacket.Operated> upload(String hostAddress, HostPacket.Upload chunk) {
        return sendForOutcome(hostAddress, chunk);
    }

    private CompletableFuture<HostPacket.Operated> sendForOutcome(String hostAddress, HostPacket request) {
        return send(hostAddress, request, HostPacket.Operated.class, outcome -> {
            if (!outcome.exception().isEmpty()) {
                throw QueryFailures.recreate("Host " + hostAddress, outcome.exception(), outcome.message(), 0);
            }
            return outcome;
        });
    }

    /** Returns a future that completes after a back-off. */
    public CompletableFuture<Boolean> after(long delayMs) {
        CompletableFuture<Boolean> elapsed = track();
        loop.execute(() -> loop.schedule(TimeUnit.MILLISECONDS.toNanos(delayMs), () -> elapsed.complete(true)));
        return elapsed;
    }

    /** Fails all pending and later requests. The transport and the loop stay open. */
    public void close() {
        List<CompletableFuture<?>> abandoned;
        synchronized (this) {
            isClosed = true;
            abandoned = new ArrayList<>(pending.values());
        }
        abandoned.forEach(result -> result.completeExceptionally(closed()));
    }

    private <P extends HostPacket, T> CompletableFuture<T> send(
            String address, HostPacket request, Class<P> responseType, Function<P, T> convert) {
        CompletableFuture<T> result = track();
        HostCall<P, T> call =
                new HostCall<>(transport, loop, electionTimeoutMs, address, request, responseType, convert, result);
        loop.execute(call::connect);
        return result;
    }

    private synchronized <T> CompletableFuture<T> track() {
        if (isClosed) {
            return CompletableFuture.failedFuture(closed());
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        long number = ++lastNumber;
        pending.put(number, result);
        CompletableFuture<?> unused = result.whenComplete((value, failure) -> forget(number));
        return result;
    }

    private synchronized void forget(long number) {
        pending.remove(number);
    }

    private static ClosedException closed() {
        return new ClosedException("The client is closed.");
    }
}
