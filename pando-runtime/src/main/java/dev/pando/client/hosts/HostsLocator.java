package dev.pando.client.hosts;

import dev.pando.RaftException;
import dev.pando.UnknownGroupException;
import dev.pando.client.connection.GroupLocator;
import dev.pando.client.hosts.HostRequests.Located;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.placement.Placement;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.internal.loop.EventLoop;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Finds a group by asking the hosts. It reports the group as unknown only after two rounds in a row: a moving group can
 * elude one, if its new host is asked before the move and its old host after. Runs on the event loop of the group's
 * client.
 *
 * <p>Any host of the group's fleet, or one that is connected to a host of the group, can lead to the group. If a
 * standalone host is down, noticing a deletion may take about 15 s. If half of the group's hosts are down, the client
 * waits until a new cluster has the group's name.
 */
final class HostsLocator implements GroupLocator {
    private final String group;
    private final KnownHosts hosts;
    private final EventLoop loop;
    private final Function<String, CompletableFuture<Located>> ask;
    private final Runnable onClose;
    private final Runnable onSuperseded;

    /** Whether another client of the same hosts has opened a successor of this client's cluster. Set by any thread. */
    private volatile boolean isSuperseded;

    private boolean isClosed;

    /**
     * @param ask asks one host; its future completes in a later task of the loop
     * @param onClose closes the channels of the requests in flight
     * @param disconnect closes the channels to the group's replicas; any thread may run it
     */
    HostsLocator(
            String group,
            KnownHosts hosts,
            EventLoop loop,
            Function<String, CompletableFuture<Located>> ask,
            Runnable onClose,
            Runnable disconnect) {
        this.group = group;
        this.hosts = hosts;
        this.loop = loop;
        this.ask = ask;
        this.onClose = onClose;
        this.onSuperseded = () -> {
            isSuperseded = true;
            disconnect.run();
        };
    }

    @Override
    public void locate(Request request, Consumer<Placement> onResult) {
        if (isSuperseded) {
            RaftException failure = new UnknownGroupException(
                    "Group '" + group + "' (cluster " + request.cluster()
                            + ") was deleted or replaced. The name now belongs to another cluster; open a new client to use that.");
            loop.execute(() -> onResult.accept(new Placement(ClusterId.UNKNOWN, List.of(), "", failure)));
            return;
        }
        Consumer<Placement> onFirstRound = placement -> {
            if (placement.failure() instanceof UnknownGroupException) {
                new GroupLookup(group, request, hosts, loop, ask, this::onChosen, onResult).start();
            } else {
                onResult.accept(placement);
            }
        };
        new GroupLookup(group, request, hosts, loop, ask, this::onChosen, onFirstRound).start();
    }

    private void onChosen(UsedClusters.Use use) {
        if (!isClosed) {
            hosts.usedClusters().opened(group, use, onSuperseded);
        }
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
        isClosed = true;
        hosts.usedClusters().closed(group, onSuperseded);
        onClose.run();
    }
}
