package dev.pando.client.groups;

import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.transport.HostPacket;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends a client's requests to hosts. Any thread may call it. */
public interface HostAccess extends Hosts {

    /** @throws IllegalStateException if waiting for a response could deadlock the current thread */
    void checkMayBlock();

    /** Runs an action on the loop. Unlike a request, the future fails with {@link dev.pando.ClosedException} on closing. */
    <T extends @Nullable Object> CompletableFuture<T> run(Supplier<CompletableFuture<T>> action);

    /** Runs an operation on one replica, and waits for as long as the host stays connected. */
    CompletableFuture<HostPacket.Operated> operate(String hostAddress, HostPacket.Operate request);

    /** Sends a chunk of a backup. */
    CompletableFuture<HostPacket.Operated> upload(String hostAddress, HostPacket.Upload chunk);
}
