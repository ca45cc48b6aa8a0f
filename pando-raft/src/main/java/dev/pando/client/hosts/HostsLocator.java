package dev.pando.client.hosts;

import dev.pando.UnknownGroupException;
import dev.pando.client.connection.GroupLocator;
import dev.pando.client.hosts.HostRequests.Located;
import dev.pando.internal.loop.EventLoop;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Finds a group by asking the hosts. It reports the group as unknown only after two rounds in a row: a moving group can
 * elude one, if its new host is asked before the move and its old host after. Runs on the event loop of the group's
 * client.
 *
 * @param ask asks one host; its future completes in a later task of the loop
 * @param onClose closes the channels of the requests in flight
 */
record HostsLocator(
        String group,
        KnownHosts hosts,
        EventLoop loop,
        Function<String, CompletableFuture<Located>> ask,
        Runnable onClose)
        implements GroupLocator {

    @Override
    public void locate(Request request, Consumer<Placement> onResult) {
        Consumer<Placement> onFirstRound = placement -> {
            if (placement.failure() instanceof UnknownGroupException) {
                new GroupLookup(group, request, hosts, loop, ask, onResult).start();
            } else {
                onResult.accept(placement);
            }
        };
        new GroupLookup(group, request, hosts, loop, ask, onFirstRound).start();
    }

    @Override
    public void learnHosts(Collection<String> addresses) {
        hosts.learn(addresses);
    }

    @Override
    public boolean isGiven(String address) {
        return hosts.given().contains(address);
    }

    @Override
    public void close() {
        onClose.run();
    }
}
