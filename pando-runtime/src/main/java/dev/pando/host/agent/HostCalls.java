package dev.pando.host.agent;

import dev.pando.client.hosts.HostRequests;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.host.fleet.protocol.NoResponseException;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.host.mux.Multiplexer;
import dev.pando.internal.Failures;
import dev.pando.internal.loop.Async;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.LoopKind;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Sends a host's requests to other hosts, or to itself. Runs on the fleet's loop.
 *
 * <p>A request normally uses the link that two hosts share for all their traffic. Where such a link is impossible or
 * unwanted, the host {@linkplain #callAsClient connects as a client} for one request.
 */
record HostCalls(FleetHost host, FleetHost.Resources resources, HostRequests requests, Async async) implements Hosts {
    @Override
    public <T> CompletableFuture<T> call(String address, Request<T> request) {
        if (address.equals(resources.address())) {
            return async.onLoop(host.serve(request));
        }
        CompletableFuture<T> response = requests.call(address, request);
        if (!(request instanceof Request.Describe)) {
            return response;
        }
        return response.exceptionallyCompose(
                failure -> describeTwin(address, failure).thenApply(request.responseType()::cast));
    }

    /**
     * Retries a rejected {@code Describe} as a client, in case the other host is a <em>twin</em>: a copy of this host,
     * or its original. Twins have one id, and so reject each other's links. For any other host, the failure stands.
     */
    private CompletableFuture<HostInfo> describeTwin(String address, Throwable failure) {
        RuntimeException rejection = Failures.unchecked(failure);
        boolean isLinkRejected = rejection.getCause() instanceof NoResponseException cause && cause.isIncompatible();
        if (!isLinkRejected) {
            throw rejection;
        }
        return probe(address).thenApply(other -> {
            if (!resources.directory().id().equals(other.id())) {
                throw rejection;
            }
            return other;
        });
    }

    /** Asks whichever host runs at an address to describe itself, without opening a link between hosts. */
    CompletableFuture<HostInfo> probe(String address) {
        return callAsClient(address, new Request.Describe());
    }

    /**
     * Sends a request over a temporary client connection. The address may now belong to an unrelated host. With a link
     * between hosts, that host would take this one for a neighbour, and send its clients here.
     */
    <T> CompletableFuture<T> callAsClient(String address, Request<T> request) {
        Environment environment = resources.environment();
        Consumer<Throwable> onFailure =
                failure -> resources.log().warn("A request to {} has failed: {}", address, Failures.messageOf(failure));
        Multiplexer client = Multiplexer.forClient(
                environment.transport(), () -> environment.loop(LoopKind.RAFT, "pando-host-probe", onFailure));
        return new HostRequests(client.channels(Multiplexer.ADMIN), async.loop(), HostRequests.FROM_HOST)
                .call(address, request)
                .whenComplete((response, failure) -> client.close());
    }
}
