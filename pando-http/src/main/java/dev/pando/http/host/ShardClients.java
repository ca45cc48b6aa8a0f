package dev.pando.http.host;

import dev.pando.ClosedException;
import dev.pando.Consistency;
import dev.pando.OutcomeUnknownException;
import dev.pando.PandoClient;
import dev.pando.UnknownGroupException;
import dev.pando.http.connection.BlockingExecutors;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.RequestTimeouts;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.recipes.ShardedMap;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The clients through which a host's server reaches the shards of a sharded map, on whichever hosts they are. Each is
 * opened by the first request that needs it. Thread-safe; no method blocks.
 */
final class ShardClients {
    private final String map;
    private final int count;
    private final HostsClient hosts;
    private final RequestTimeouts limits;

    private final Executor closing = BlockingExecutors.named("shards");

    // Guarded by this.
    private final Map<String, Shard> shards = new HashMap<>();

    /** @throws IllegalArgumentException if the name is not valid for a sharded map */
    ShardClients(String map, int count, HostsClient hosts, RequestTimeouts limits) {
        this.map = map;
        this.count = count;
        this.hosts = hosts;
        this.limits = limits;
        String unused = groupOf("");
    }

    private static @Nullable Throwable causeOf(Throwable failure) {
        return failure instanceof CompletionException ? failure.getCause() : failure;
    }

    String map() {
        return map;
    }

    String groupOf(String key) {
        return ShardedMap.groupOf(map, count, key);
    }

    /** Returns a future of a shard whose client has connected, and therefore knows the size limit of entries. */
    CompletableFuture<Shard> connect(String group) {
        return hosts.connected()
                .thenCompose(connected -> shard(connected, group).connected());
    }

    private synchronized Shard shard(PandoClient connected, String group) {
        return shards.computeIfAbsent(group, absent -> new Shard(group, connected.lazyGroup(group)));
    }

    /** A client never continues with a new group of the same name, so the next request gets a new client. */
    private synchronized void forget(Shard shard) {
        if (shards.remove(shard.group, shard)) {
            closing.execute(shard.client::close);
        }
    }

    /** One group of the map. */
    final class Shard {
        private final String group;
        private final PandoClient client;
        private volatile boolean hasConnected;

        private Shard(String group, PandoClient client) {
            this.group = group;
            this.client = client;
        }

        private CompletableFuture<Shard> connected() {
            if (hasConnected) {
                return CompletableFuture.completedFuture(this);
            }
            return callOnce(lazy -> ReplicatedMap.of(lazy, map).sizeAsync(Consistency.LOCAL))
                    .exceptionallyCompose(this::unconnected)
                    .thenApply(size -> {
                        hasConnected = true;
                        return this;
                    });
        }

        /** A timeout leaves no outcome unknown, because the request itself has not been sent. */
        private <T> CompletableFuture<T> unconnected(Throwable failure) {
            return CompletableFuture.failedFuture(
                    causeOf(failure) instanceof OutcomeUnknownException
                            ? new ProblemException(
                                    Problem.NO_LEADER, "No replica of the key's group, '" + group + "', has responded.")
                            : failure);
        }

        int maxEntryBytes() {
            return client.maxEntryBytes();
        }

        /**
         * Runs an operation with the server's timeout. If this client's cluster is gone and the operation has had no
         * effect, it runs once more with a new client, because the group may have been restored.
         */
        <T> CompletableFuture<T> call(Function<PandoClient, CompletableFuture<T>> operation) {
            return limits.within(operation.apply(client)).exceptionallyCompose(failure -> {
                Throwable cause = causeOf(failure);
                // A concurrent request may have closed this client. If the server has, connecting fails.
                if (cause instanceof UnknownGroupException || cause instanceof ClosedException) {
                    forget(this);
                    return connect(group).thenCompose(successor -> successor.callOnce(operation));
                }
                return CompletableFuture.failedFuture(failure);
            });
        }

        private <T> CompletableFuture<T> callOnce(Function<PandoClient, CompletableFuture<T>> operation) {
            return limits.within(operation.apply(client)).exceptionallyCompose(this::failed);
        }

        /** Reports a missing shard with status 503, because 404 would mean that the key has no value. */
        private <T> CompletableFuture<T> failed(Throwable failure) {
            if (!(causeOf(failure) instanceof UnknownGroupException)) {
                return CompletableFuture.failedFuture(failure);
            }
            forget(this);
            return CompletableFuture.failedFuture(new ProblemException(
                    Problem.SHARD_NOT_FOUND, "The key belongs to group '" + group + "', which this host cannot find."));
        }
    }
}
