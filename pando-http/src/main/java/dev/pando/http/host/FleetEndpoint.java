package dev.pando.http.host;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.AccessRole;
import dev.pando.Host;
import dev.pando.http.access.Rights;
import dev.pando.http.connection.BlockingExecutors;
import dev.pando.http.host.ListingCache.Result;
import dev.pando.http.request.Exchange;
import dev.pando.http.request.Route;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Serves {@code GET /fleet}, the overview of all hosts that manage their groups together (a {@link dev.pando.Fleet}).
 * Operators need it most during an outage, so it responds even if the other hosts do not, and needs no quorum.
 * Thread-safe.
 *
 * <p>A host that is in no fleet finds other hosts only through the groups that it shares with them.
 */
final class FleetEndpoint {
    /** How long a request waits for the other hosts. This is well below the web console's own timeout. */
    private static final long MAX_WAIT_MS = 3_000;

    private static final Result WITHOUT_CLIENT =
            Result.absent("This server has no client of the other hosts. Set HttpOptions.client.");

    private final Host host;
    private final Optional<ListingCache> listings;
    private final LongSupplier nanoTime;

    FleetEndpoint(Host host, Optional<HostsClient> hosts, LongSupplier nanoTime) {
        this.host = host;
        this.listings = hosts.map(client -> listingsOf(client, nanoTime));
        this.nanoTime = nanoTime;
    }

    private static ListingCache listingsOf(HostsClient hosts, LongSupplier nanoTime) {
        Executor blocking = BlockingExecutors.named("listing");
        return new ListingCache(
                () -> hosts.connected().thenApplyAsync(client -> client.groups().list(), blocking),
                MAX_WAIT_MS,
                nanoTime);
    }

    Route route() {
        return Route.guarded("GET", "/fleet", this::fleet);
    }

    private void fleet(Exchange exchange) {
        CompletableFuture<Result> listing = CompletableFuture.completedFuture(WITHOUT_CLIENT);
        if (listings.isPresent()) {
            ListingCache cache = listings.get();
            listing = cache.get();
        }
        exchange.thenBegin(listing, listed -> exchange.respond(json(listed, exchange.rights())));
    }

    /** The cached listing was made with the host's own certificate, so it is filtered for each caller. */
    private ObjectNode json(Result listed, Rights rights) {
        boolean seesAll = rights.hasOnWholeGroup(AccessRole.MONITOR);
        return FleetJson.of(
                host.fleet(),
                listed,
                nanoTime.getAsLong(),
                group -> seesAll || rights.seesGroup(group),
                rights::readsGroup);
    }
}
