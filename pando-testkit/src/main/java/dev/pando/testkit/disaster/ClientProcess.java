package dev.pando.testkit.disaster;

import dev.pando.HostOptions;
import dev.pando.client.ThreadlessClient;
import dev.pando.client.groups.FleetClient;
import dev.pando.client.hosts.HostConnections;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.LoopKind;
import dev.pando.testkit.world.HostObserver;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A process with the production client of hosts: an application, or one run of the CLI. */
final class ClientProcess {
    private static final Duration TIMEOUT = Duration.ofSeconds(4);
    private static final long SESSION_TTL_MS = 900_000;

    /** The clusters that have served this process. */
    final Set<ClusterFacts> seen = new LinkedHashSet<>();

    private final List<String> via;
    private final SimulatedMachine machine;
    private final Environment process;
    private final HostConnections connections;
    private final Map<String, ThreadlessClient> groups = new HashMap<>();

    ClientProcess(Site site, List<String> via) {
        this.via = via;
        this.machine = site.idleClientMachine();
        this.process = machine.startHost(HostOptions.defaults().threads(1), new HostObserver() {});
        this.connections = new HostConnections(process.transport(), this::newLoop, via);
    }

    /** The machine's owner receives the loop's failures. */
    private EventLoop newLoop() {
        return process.loop(LoopKind.RAFT, "client", failure -> {});
    }

    FleetClient fleet() {
        return connections.fleetClient(newLoop(), TIMEOUT, new SeededRandom(process.random()));
    }

    /** Returns the group's client, which stays open until {@link #closeGroup}. */
    ThreadlessClient group(String name) {
        return groups.computeIfAbsent(
                name,
                unused -> connections.threadlessClient(
                        name, newLoop(), new SeededRandom(process.random()), SESSION_TTL_MS));
    }

    void closeGroup(String name, ThreadlessClient client) {
        groups.remove(name, client);
        client.close();
    }

    void exit() {
        machine.kill();
    }

    @Override
    public String toString() {
        return "a client on " + machine + " via " + via;
    }
}
