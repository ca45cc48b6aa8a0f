package dev.pando.http.console;

import dev.pando.Groups;
import dev.pando.Host;
import dev.pando.HostOptions;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.http.HttpServer;
import dev.pando.testsupport.RealClock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * One host on loopback for each given zone, and an HTTP server for the first. The hosts are standalone until the first
 * change through {@link #groups} makes them a fleet, which manages its groups together.
 */
final class ServedFleet implements AutoCloseable {
    private final List<Host> hosts = new ArrayList<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final HttpServer server;
    private final PandoClient client;
    /** Empty until {@link #hold} is called. */
    private volatile String heldGroup = "";

    ServedFleet(Path dir, String... zones) {
        for (String zone : zones) {
            hosts.add(Raft.options()
                    .dataDir(dir.resolve("host" + hosts.size()))
                    .electionTimeout(RealClock.ELECTION_TIMEOUT)
                    .host(":0", this::optionsOf, HostOptions.defaults().zone(zone)));
        }
        server = HttpServer.options()
                .client(() -> PandoClient.connect(host(0).address()))
                .start(host(0), ":0");
        client = PandoClient.connect(hosts.stream().map(Host::address).toList());
    }

    private RaftOptions optionsOf(String group) {
        if (group.equals(heldGroup)) {
            released.join();
        }
        return Raft.options();
    }

    /** Keeps new replicas of a group from starting until {@link #release}, so that an operation stays running. */
    void hold(String group) {
        heldGroup = group;
    }

    void release() {
        released.complete(null);
    }

    Host host(int number) {
        return hosts.get(number);
    }

    Groups groups() {
        return client.groups();
    }

    String url() {
        return server.uri().toString();
    }

    @Override
    public void close() {
        release();
        client.close();
        server.close();
        hosts.forEach(Host::close);
    }
}
