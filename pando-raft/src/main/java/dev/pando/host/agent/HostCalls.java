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

/** Sends a host's requests to other hosts, or to itself. Runs on the fleet's loop. */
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

    /** Two hosts with one id reject each other's links, so a copy and its original can meet only as clients. */
    private CompletableFuture<HostInfo> describeTwin(String address, Throwable failure) {
        RuntimeException rejection = Failures.unchecked(failure);
        if (!(rejection.getCause() instanceof NoResponseException cause && cause.isIncompatible())) {
            throw rejection;
        }
        return probe(address).thenApply(other -> {
            if (!resources.directory().id().equals(other.id())) {
                throw rejection;
            }
            return other;
        });
    }

    CompletableFuture<HostInfo> probe(String address) {
        return callAsClient(address, new Request.Describe());
    }

    /** Uses a connection of its own. An unrelated host at the address would otherwise lead its clients to this host. */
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
