package dev.pando;

import dev.pando.client.groups.HostAccess;
import dev.pando.client.groups.RemoteGroups;
import dev.pando.transport.HostPacket;
import dev.pando.transport.HostPacket.Operation;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A client's access to real hosts, which holds back one request. That arrives as soon as the client starts a timer, or
 * else between the client's next listing and the request that follows it. For one calling thread.
 */
final class DelayingHostAccess implements HostAccess {
    private final HostAccess real;
    private final List<Operation> sent = new ArrayList<>();
    private Operation toHold;
    private Supplier<CompletableFuture<?>> held;
    private boolean interrupts;
    private boolean hasListedSinceHold;
    private int timers;
    private boolean skipsTimers;

    DelayingHostAccess(Groups groups) throws ReflectiveOperationException {
        Field field = RemoteGroups.class.getDeclaredField("hosts");
        field.setAccessible(true);
        this.real = (HostAccess) field.get(groups);
    }

    /** Holds back the next request of this kind. */
    void hold(Operation operation) {
        toHold = operation;
    }

    /** Like {@link #hold}, and interrupts the request's sender. */
    void interruptAt(Operation operation) {
        hold(operation);
        interrupts = true;
    }

    /** The request never ends, and timers elapse at once. */
    void dropHeldRequest() {
        held = null;
        skipsTimers = true;
    }

    List<Operation> sent() {
        return sent;
    }

    int timers() {
        return timers;
    }

    @Override
    public CompletableFuture<?> operate(String host, HostPacket.Operate request) {
        if (hasListedSinceHold) {
            deliverHeldRequest().join();
        }
        sent.add(request.operation());
        if (request.operation() != toHold) {
            return real.operate(host, request);
        }
        toHold = null;
        hasListedSinceHold = false;
        CompletableFuture<Object> outcome = new CompletableFuture<>();
        held = () -> real.operate(host, request)
                .handle((done, failure) ->
                        failure == null ? outcome.complete(done) : outcome.completeExceptionally(failure));
        if (interrupts) {
            Thread.currentThread().interrupt();
        }
        return outcome;
    }

    /** The timer starts once the request has ended, so a slow machine does not change the order. */
    @Override
    public CompletableFuture<?> after(long delayMs) {
        timers++;
        return deliverHeldRequest().thenCompose(ended -> real.after(skipsTimers ? 0 : delayMs));
    }

    private CompletableFuture<?> deliverHeldRequest() {
        Supplier<CompletableFuture<?>> request = held;
        held = null;
        return request == null ? CompletableFuture.completedFuture(null) : request.get();
    }

    @Override
    public void checkMayBlock() {
        real.checkMayBlock();
    }

    @Override
    public List<String> given() {
        return real.given();
    }

    @Override
    public List<String> known() {
        return real.known();
    }

    @Override
    public void learn(Collection<String> addresses) {
        real.learn(addresses);
    }

    @Override
    public void recordFailures(Collection<String> addresses) {
        real.recordFailures(addresses);
    }

    @Override
    public CompletableFuture<HostPacket.ReplicaPage> list(String host, String after) {
        hasListedSinceHold = true;
        return real.list(host, after);
    }

    @Override
    public CompletableFuture<?> upload(String host, HostPacket.Upload chunk) {
        return real.upload(host, chunk);
    }
}
