package dev.pando.campaigns.disaster;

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

/**
 * A simulated process that connects to hosts with the production client code. It plays either an application (see
 * {@link FleetTraffic}) or one run of the CLI (see {@link FleetCommands}), and occupies a client machine until
 * {@link #exit}.
 */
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

    /** Starts the process. {@code via} are the addresses of the hosts that it contacts first. */
    ClientProcess(FleetSite site, List<String> via) {
        this.via = via;
        this.machine = site.idleClientMachine();
        this.process = machine.startHost(HostOptions.defaults().threads(1), new HostObserver() {});
        this.connections = new HostConnections(process.transport(), this::newLoop, via);
    }

    /**
     * Creates an event loop. Its failure handler is empty because the machine already reports failures to the
     * {@link FleetSite}.
     */
    private EventLoop newLoop() {
        return process.loop(LoopKind.RAFT, "client", failure -> {});
    }

    /** Creates a client for admin commands. */
    FleetClient fleet() {
        return connections.fleetClient(newLoop(), TIMEOUT, new SeededRandom(process.random()));
    }

    /** Returns the group's client, which stays open until {@link #closeGroup}. */
    ThreadlessClient group(String name) {
        return groups.computeIfAbsent(name, this::openGroup);
    }

    private ThreadlessClient openGroup(String name) {
        EventLoop loop = newLoop();
        SeededRandom random = new SeededRandom(process.random());
        return connections.threadlessClient(name, loop, random, SESSION_TTL_MS);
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
