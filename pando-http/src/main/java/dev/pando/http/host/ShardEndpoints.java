package dev.pando.http.host;

import dev.pando.Consistency;
import dev.pando.PandoClient;
import dev.pando.http.context.ServedRecipes;
import dev.pando.http.context.ServerResources;
import dev.pando.http.endpoints.KeyRequests;
import dev.pando.http.endpoints.MapEndpoints;
import dev.pando.http.endpoints.SessionEndpoints;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.Exchange;
import dev.pando.http.request.Route;
import dev.pando.recipes.MapUpdate;
import dev.pando.recipes.MapValue;
import dev.pando.recipes.MapWrite;
import dev.pando.recipes.ReplicatedMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The endpoints for the keys of a sharded map, which any host serves. Sessions and watches belong to one group, so they
 * are available only under that group's path.
 *
 * <p>On a shard's routes, setting a key of another shard gives 400, but deleting it is allowed. A standalone host finds
 * a shard only if it shares a group with one of that shard's hosts.
 */
record ShardEndpoints(ServerResources resources, Map<String, ShardClients> shards) {
    private static final String GROUP_HEADER = "Pando-Group";

    List<Route> routes() {
        return List.of(
                Route.guarded("GET", MapEndpoints.KEY_PATH, this::get, "consistency"),
                Route.guarded("PUT", MapEndpoints.KEY_PATH, this::put, "ttlMs").numbered(),
                Route.guarded("DELETE", MapEndpoints.KEY_PATH, this::delete).numbered());
    }

    private void get(Exchange exchange) {
        withShard(
                exchange,
                shard -> KeyRequests.get(
                        exchange, consistency -> shard.call(client -> read(exchange, client, consistency))));
    }

    private CompletableFuture<Optional<MapValue>> read(Exchange exchange, PandoClient client, Consistency consistency) {
        ReplicatedMap map = ReplicatedMap.of(client, served(exchange).map());
        return resources.limits().read(exchange, map.getAsync(exchange.parameter(), consistency));
    }

    private void put(Exchange exchange) {
        withShard(
                exchange,
                shard -> KeyRequests.put(exchange, shard.maxEntryBytes(), resources.bodies(), writer(exchange, shard)));
    }

    private void delete(Exchange exchange) {
        withShard(exchange, shard -> KeyRequests.delete(exchange, writer(exchange, shard)));
    }

    private Function<MapWrite, CompletableFuture<MapUpdate>> writer(Exchange exchange, ShardClients.Shard shard) {
        return write ->
                shard.call(client -> write.submit(client, served(exchange).map()));
    }

    private ShardClients served(Exchange exchange) {
        String name = exchange.admission().machine();
        ShardClients clients = shards.get(name);
        if (clients != null) {
            return clients;
        }
        if (!shards.isEmpty()) {
            throw ServedRecipes.notServed("sharded map", "map", name);
        }
        throw new ProblemException(
                Problem.NOT_SERVED,
                "This host does not serve a sharded map. Use /groups/NAME/map/KEY, or start the host with --map NAME"
                        + " --shards N (in Java, HttpOptions.shards).");
    }

    private void withShard(Exchange exchange, Consumer<ShardClients.Shard> next) {
        String group = served(exchange).groupOf(exchange.parameter());
        exchange.header(GROUP_HEADER, group);
        if (exchange.isRead()
                ? exchange.wantsEvents()
                : exchange.header(SessionEndpoints.HEADER).isPresent()) {
            throw new ProblemException(
                    Problem.NOT_SERVED,
                    "Watches and sessions belong to the key's group. Send the request to /groups/" + group
                            + "/map/KEY, on a host that has that group.");
        }
        exchange.thenBegin(served(exchange).connect(group), next);
    }
}
