package dev.pando.client.hosts;

import dev.pando.client.ThreadlessClient;
import dev.pando.client.connection.KnownAddresses;
import dev.pando.client.groups.FleetClient;
import dev.pando.host.mux.Multiplexer;
import dev.pando.internal.argument.GroupNames;
import dev.pando.internal.loop.EventLoop;
import dev.pando.transport.Transport;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The non-blocking part of a client of hosts: one connection per host, which the clients of all groups share. It has no
 * threads of its own, so it also runs in the simulator. Thread-safe.
 */
public final class HostConnections {
    private final Multiplexer multiplexer;
    private final KnownHosts hosts;

    /** @param via addresses of hosts */
    public HostConnections(Transport network, Supplier<EventLoop> loops, List<String> via) {
        this(network, loops, new KnownHosts(via));
    }

    HostConnections(Transport network, Supplier<EventLoop> loops, KnownHosts hosts) {
        this.multiplexer = Multiplexer.forClient(network, loops);
        this.hosts = hosts;
    }

    /** Returns a client for the simulator. It finds the group on its first use. */
    public ThreadlessClient threadlessClient(String group, EventLoop loop, RandomGenerator random, long sessionTtlMs) {
        GroupNames.check(group);
        Transport channels = channels(group);
        return new ThreadlessClient(loop, channels, random, addresses(group, loop, channels), sessionTtlMs);
    }

    /** Returns a client of the fleet for the simulator. */
    public FleetClient fleetClient(EventLoop loop, Duration timeout, RandomGenerator ids) {
        return new FleetClient(
                new HostRequests(channels(Multiplexer.ADMIN), loop), loop, hosts.given(), hosts::all, timeout, ids);
    }

    /** Returns a new transport, whose connections are channels to a group's replicas or to the hosts themselves. */
    Transport channels(String group) {
        return multiplexer.channels(group);
    }

    /** Returns the addresses for a group's client that runs on this loop. Its channels close if its cluster is superseded. */
    KnownAddresses addresses(String group, EventLoop loop, Transport channels) {
        Transport admin = channels(Multiplexer.ADMIN);
        HostRequests requests = new HostRequests(admin, loop);
        return new KnownAddresses(
                group,
                new HostsLocator(
                        group,
                        hosts,
                        loop,
                        address -> requests.locate(address, group),
                        admin::close,
                        () -> loop.execute(channels::close)));
    }

    /** Closes the connections, but not the network transport. */
    public void close() {
        multiplexer.close();
    }
}
