package dev.pando.lab.process;

import dev.pando.Fleet;
import dev.pando.GroupListing;
import dev.pando.PandoClient;
import dev.pando.cli.support.PandoFacade;
import dev.pando.recipes.ShardedMap;
import dev.pando.transport.TlsOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The hosts of a {@link ShardedMap}, each a child process. Every shard has three replicas. See {@link Processes} for the
 * threads that may call it.
 */
public final class HostCluster extends Processes {
    public static final int MAX_SHARDS = 256;
    public static final int REPLICAS = 3;

    static final String MAP = "data";

    private final int shards;

    /**
     * @param folder the parent of the hosts' directories
     * @param tuning command-line options for all hosts
     * @param tls the clients' TLS options, or null for plaintext
     */
    public HostCluster(
            Path folder,
            PlacementStrategy placements,
            List<String> tuning,
            PandoFacade library,
            @Nullable TlsOptions tls,
            int shards) {
        super(
                ProcessKind.HOST,
                folder,
                placements,
                Stream.concat(tuning.stream(), Stream.of("--map", MAP)).toList(),
                library,
                tls);
        this.shards = shards;
    }

    /** The names of the shards' groups. */
    public List<String> groups() {
        return ShardedMap.groups(MAP, shards);
    }

    /** The name of the group that holds a key. Any thread may call this. */
    public String groupOf(String key) {
        return ShardedMap.groupOf(MAP, shards, key);
    }

    /** Opens the map. Closing the client closes the map too. */
    public ShardedMap map(PandoClient client) {
        return ShardedMap.of(client, MAP, shards, TIMEOUT);
    }

    /** Starts the hosts concurrently, then creates the shards, which forms their fleet. */
    @Override
    public void grow(int count) throws IOException, InterruptedException {
        for (int i = 0; i < count; i++) {
            relaunch(newMember());
        }
        for (MemberProcess host : members()) {
            host.awaitUp(TIMEOUT);
        }
        try (PandoClient client = connect(addresses(), TIMEOUT)) {
            client.groups().create(groups(), REPLICAS);
        }
        GroupListing unused = awaitHealthy(TIMEOUT);
    }

    /** Starts an empty host and waits until it has joined the fleet. */
    public MemberProcess add() throws IOException, InterruptedException {
        List<String> others = runningAddresses();
        MemberProcess host = newMember();
        launch(host, "host", List.of("--join", String.join(",", others)));
        host.awaitUp(TIMEOUT);
        try (PandoClient client = connect(others)) {
            Await.until(
                    () -> host + " has joined the fleet",
                    TIMEOUT,
                    () -> client.groups().list().fleet().stream()
                            .flatMap(fleet -> fleet.hosts().stream())
                            .anyMatch(state -> state.address().equals(host.address())
                                    && state.condition().equals("ok")));
        }
        return host;
    }

    @Override
    public void relaunch(MemberProcess host) throws IOException, InterruptedException {
        launch(host, "host", List.of());
    }

    /** Gracefully shuts down a host that has been drained, and removes it. */
    public void retire(MemberProcess host) throws InterruptedException {
        int exitCode = host.shutDown(TIMEOUT);
        if (exitCode != 0) {
            throw host.failure("was drained and shut down, but exited with code " + exitCode);
        }
        remove(host);
    }

    /** Removes a drained host that is down from the fleet, and stops tracking it. */
    public void remove(MemberProcess host) {
        forget(host);
        try (PandoClient client = connect(addresses(), TIMEOUT)) {
            if (!client.groups().removeHost(host.address())) {
                throw host.failure("was drained, but the fleet does not know it");
            }
        }
    }

    /** Waits until a running host is the controller, and returns it. */
    public MemberProcess awaitController() throws InterruptedException {
        try (PandoClient client = connect(runningAddresses())) {
            return Await.value(
                    () -> "the fleet has a controller",
                    TIMEOUT,
                    () -> client.groups()
                            .list()
                            .fleet()
                            .flatMap(Fleet::controller)
                            .flatMap(address -> members().stream()
                                    .filter(host ->
                                            host.isRunning() && host.address().equals(address))
                                    .findAny()));
        }
    }

    /** Starts to even out the replicas and leaders over all hosts. */
    public Relocation startRebalance() {
        return new Relocation(
                "rebalance", connect(addresses(), TIMEOUT), (groups, options) -> groups.rebalance(options));
    }

    /** Starts to move all replicas off a host, which may be dead. */
    public Relocation startDrain(MemberProcess host) {
        String address = host.address();
        return new Relocation(
                "drain of " + host,
                connect(runningAddresses(), TIMEOUT),
                (groups, options) -> groups.drain(address, options));
    }

    /**
     * Waits until every shard has a leader and exactly three replicas, all running voters, and the fleet has a
     * controller, exactly these hosts and no running operation.
     *
     * @return the listing that showed this
     * @throws dev.pando.cli.support.CommandException on timeout, naming one trouble
     */
    public GroupListing awaitHealthy(Duration limit) throws InterruptedException {
        List<String> troubles = new ArrayList<>();
        try (PandoClient client = connect(addresses())) {
            return Await.value(
                    () -> String.format(
                            Locale.ROOT,
                            "the fleet is idle, and every shard has a leader and %d running voters;"
                                    + " the first of %d problem(s) is %s",
                            REPLICAS,
                            troubles.size(),
                            troubles.get(0)),
                    limit,
                    () -> {
                        GroupListing listing = client.groups().list();
                        troubles.clear();
                        troubles.addAll(troubles(groups(), listing));
                        troubles.addAll(listing.fleet()
                                .map(fleet -> fleetTroubles(addresses(), fleet))
                                .orElse(List.of("fleet: The hosts are standalone.")));
                        return troubles.isEmpty() ? Optional.of(listing) : Optional.empty();
                    });
        }
    }

    /** Waits until every shard has a leader, without which a rebalance or drain would skip it. */
    public void awaitLeaders() throws InterruptedException {
        try (PandoClient client = connect(runningAddresses())) {
            Await.until(
                    () -> "every shard has a leader",
                    TIMEOUT,
                    () -> client.groups().list().groups().stream()
                            .allMatch(group -> group.leader().isPresent()));
        }
    }

    /** Describes each expected group that is absent or not healthy. */
    static List<String> troubles(List<String> expected, GroupListing listing) {
        List<String> troubles = new ArrayList<>();
        List<String> absent = new ArrayList<>(expected);
        for (GroupListing.Group group : listing.groups()) {
            absent.remove(group.name());
            if (!group.trouble().isEmpty()) {
                troubles.add(group.name() + ": " + group.trouble());
            } else if (group.replicas().size() != REPLICAS) {
                troubles.add(group.name() + ": It has " + group.replicas().size() + " replicas.");
            }
        }
        absent.forEach(name -> troubles.add(name + ": No host has it."));
        return troubles;
    }

    /** Describes how a fleet differs from an idle one of the expected hosts, all healthy. */
    static List<String> fleetTroubles(List<String> expected, Fleet fleet) {
        List<String> troubles = new ArrayList<>();
        if (!fleet.problem().isEmpty()) {
            troubles.add("fleet: " + fleet.problem());
        }
        List<String> absent = new ArrayList<>(expected);
        for (Fleet.HostState host : fleet.hosts()) {
            if (!absent.remove(host.address())) {
                troubles.add(host.address() + ": It was removed, or is listed twice.");
            } else if (!host.condition().equals("ok")) {
                troubles.add(host.address() + ": It is " + host.condition() + ".");
            }
        }
        absent.forEach(address -> troubles.add(address + ": It is not in the fleet."));
        fleet.operations().stream()
                .filter(operation -> operation.state() == Fleet.Operation.State.RUNNING)
                .forEach(operation -> troubles.add(operation.kind() + " " + operation.id() + ": It is still running."));
        return troubles;
    }

    @Override
    public int toleratedFailures() {
        return (REPLICAS - 1) / 2;
    }

    /** Always empty, because each shard has a leader of its own. */
    @Override
    public Optional<MemberProcess> soleLeader() {
        return Optional.empty();
    }
}
