package dev.pando.client.hosts;

import dev.pando.ClosedException;
import dev.pando.Groups;
import dev.pando.PandoClient;
import dev.pando.client.ClientResources;
import dev.pando.client.RemoteClient;
import dev.pando.client.groups.FleetClient;
import dev.pando.client.groups.RemoteGroups;
import dev.pando.host.mux.Multiplexer;
import dev.pando.internal.argument.GroupNames;
import dev.pando.internal.call.Interrupts;
import dev.pando.internal.loop.EventLoop;
import dev.pando.transport.Transport;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The {@link PandoClient} of hosts, which opens the clients of their groups. Thread-safe.
 *
 * <p>It frees its threads and connections whenever its last group's client closes, and acquires new ones for the next.
 * A caller that has kept only the group's client therefore leaks nothing, and one that has kept this client can go on.
 */
public final class HostsClient extends GrouplessClient {
    private final String threadPrefix;
    private final KnownHosts hosts;
    private final Groups groups;
    private final Duration timeout;

    /** Creates another transport. Null for a custom transport, which therefore stays open until {@link #close}. */
    private final @Nullable Supplier<Transport> reopen;

    // Guarded by this.
    private final Map<ClientResources, RemoteClient> groupClients = new LinkedHashMap<>();
    private @Nullable Transport network;
    private @Nullable ClientPools pools;
    private boolean isClosed;

    /** Null until the first request to the hosts themselves. From then on, the pools stay until {@link #close}. */
    private @Nullable HostRequests requests;

    private @Nullable FleetClient fleet;

    /** @param timeout how long {@link #group} waits, and an operation may be blocked */
    HostsClient(
            String threadPrefix,
            List<String> via,
            Duration timeout,
            Transport network,
            @Nullable Supplier<Transport> reopen) {
        this.threadPrefix = threadPrefix;
        this.hosts = new KnownHosts(via);
        this.groups = new RemoteGroups(this::fleet, operation -> {});
        this.timeout = timeout;
        this.network = network;
        this.reopen = reopen;
    }

    @Override
    public PandoClient group(String name) {
        GroupNames.check(name);
        Interrupts.check("the client connected");
        RemoteClient client = open(name);
        try {
            client.connect(timeout);
            return client;
        } catch (Throwable failure) {
            client.close();
            throw failure;
        }
    }

    @Override
    public PandoClient lazyGroup(String name) {
        return open(GroupNames.check(name));
    }

    @Override
    public Groups groups() {
        return groups;
    }

    private synchronized FleetClient fleet() {
        if (fleet == null) {
            EventLoop loop = pools().newLoop();
            requests = new HostRequests(pools().connections().channels(Multiplexer.ADMIN), loop);
            fleet = new FleetClient(requests, loop, hosts.given(), hosts::all, timeout, new SecureRandom());
        }
        return fleet;
    }

    @Override
    public void close() {
        List<RemoteClient> open;
        HostRequests pending;
        synchronized (this) {
            isClosed = true;
            open = List.copyOf(groupClients.values());
            pending = requests;
        }
        if (pending != null) {
            pending.close("The client is closed.");
        }
        for (RemoteClient client : open) {
            CompletableFuture<?> unused = client.stop(null);
        }
        open.forEach(RemoteClient::close);
        releaseIfUnused();
    }

    @Override
    public synchronized String toString() {
        return "PandoClient[hosts=" + String.join(", ", hosts.given()) + (isClosed ? ", closed]" : "]");
    }

    private synchronized RemoteClient open(String group) {
        ClientResources resources = pools().resourcesOf(group, this::onGroupClosed);
        RemoteClient client = new RemoteClient(resources);
        groupClients.put(resources, client);
        return client;
    }

    private synchronized ClientPools pools() {
        if (isClosed) {
            throw new ClosedException("The client is closed.");
        }
        if (network == null) {
            network = Objects.requireNonNull(reopen).get();
        }
        if (pools == null) {
            pools = new ClientPools(threadPrefix, network, hosts);
        }
        return pools;
    }

    private void onGroupClosed(ClientResources resources) {
        synchronized (this) {
            groupClients.remove(resources);
        }
        releaseIfUnused();
    }

    private void releaseIfUnused() {
        ClientPools unusedPools;
        Transport unusedNetwork = null;
        synchronized (this) {
            if (!groupClients.isEmpty() || (requests != null && !isClosed)) {
                return;
            }
            unusedPools = pools;
            pools = null;
            if (isClosed || reopen != null) {
                unusedNetwork = network;
                network = null;
            }
        }
        if (unusedPools != null) {
            unusedPools.close();
        }
        if (unusedNetwork != null) {
            Interrupts.runUninterruptibly(unusedNetwork::close);
        }
    }
}
