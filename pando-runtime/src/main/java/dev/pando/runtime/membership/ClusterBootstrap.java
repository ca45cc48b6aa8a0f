package dev.pando.runtime.membership;

import dev.pando.core.Event;
import dev.pando.core.Outcome;
import dev.pando.core.configuration.CatalogEntry;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.core.membership.Server;
import dev.pando.internal.evolution.CommandRandom;
import dev.pando.runtime.context.MachineRegistry;
import dev.pando.runtime.context.NodeContext;
import dev.pando.transport.Packet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates the first configuration of a new cluster, on its first member. The cluster starts at the highest protocol
 * level that its first voters support and that needs no explicit request.
 *
 * <p>If the other voters' addresses are known in advance, this member waits for their join requests. If they are all
 * set up like this member, it lists them in the first configuration, which saves two configuration changes and a health
 * check for each. Otherwise it starts alone, and they join in the ordinary way. Runs on the node's event loop.
 */
public final class ClusterBootstrap {
    private static final long FIRST_CONFIGURATION_INDEX = 1;

    private final NodeContext node;
    private final MachineRegistry registry;
    private final ConfigChangeQueue changes;

    /** The addresses of the other first voters; empty unless this member is waiting for them. */
    private Set<String> expected = Set.of();

    /** The join requests that have arrived from the expected voters, by address. */
    private final Map<String, Request> requests = new TreeMap<>();

    /** What this member must complete alone before the others join, if anything. */
    private @Nullable Supplier<CompletableFuture<Void>> preparation;

    private boolean isPreparing;

    private record Request(Packet.Join join, Consumer<Packet> reply) {}

    public ClusterBootstrap(NodeContext node, MachineRegistry registry, ConfigChangeQueue changes) {
        this.node = node;
        this.registry = registry;
        this.changes = changes;
    }

    /** @param others the addresses of the other first voters. See {@link Event.Found} for the conditions if there are any */
    public void start(List<String> others) {
        expected = Set.copyOf(others);
        bootstrapIfComplete();
    }

    /** Bootstraps alone, at a level that the others support. They join once the task has completed on the node's loop. */
    public void startAhead(List<String> others, Supplier<CompletableFuture<Void>> task) {
        preparation = task;
        start(others);
    }

    /** Returns whether the request comes from an expected voter, and so is handled here. */
    public boolean accept(Packet.Join join, Consumer<Packet> reply) {
        if (!expected.contains(join.server().address())) {
            return false;
        }
        requests.put(join.server().address(), new Request(join, reply));
        bootstrapIfComplete();
        return true;
    }

    private void bootstrapIfComplete() {
        if (isPreparing || requests.size() < expected.size()) {
            return;
        }
        List<Request> received = List.copyOf(requests.values());
        boolean areAlike = received.stream().map(Request::join).allMatch(this::isLikeThisMember);
        Configuration initial = configurationWith(areAlike ? received : List.of());
        Supplier<CompletableFuture<Void>> task = preparation;
        if (task != null) {
            isPreparing = true;
            bootstrap(initial, () -> prepareThenJoinAll(task));
            return;
        }
        stopWaiting();
        if (areAlike) {
            bootstrap(initial, () -> confirmAll(received));
        } else {
            bootstrap(initial, () -> joinAll(received));
        }
    }

    private void prepareThenJoinAll(Supplier<CompletableFuture<Void>> task) {
        CompletableFuture<Void> prepared = task.get();
        prepared.thenRun(() -> {
            List<Request> latest = List.copyOf(requests.values()); // the others may have retried meanwhile
            stopWaiting();
            joinAll(latest);
        });
    }

    /** Responds to the voters that the first configuration already lists. */
    private void confirmAll(List<Request> received) {
        for (Request request : received) {
            request.reply.accept(
                    new Packet.Joining(request.join.requestId(), node.cluster(), FIRST_CONFIGURATION_INDEX));
        }
    }

    private void bootstrap(Configuration initial, Runnable then) {
        node.request(id -> new Event.Found(id, initial), outcome -> {
            if (outcome instanceof Outcome.Refused refused) {
                node.fail(new IllegalStateException(
                        "The Raft core rejected bootstrapping the cluster: " + refused.detail()));
            } else {
                then.run();
            }
        });
    }

    private void stopWaiting() {
        requests.clear();
        expected = Set.of();
    }

    private void joinAll(List<Request> received) {
        received.forEach(request -> changes.join(request.join, request.reply));
    }

    /** Returns whether a new full voter with the same state machines asks to join. Only such a join needs no checks. */
    private boolean isLikeThisMember(Packet.Join join) {
        return !join.isReplica()
                && !join.server().isWitness()
                && join.replaced() == null
                && join.machines() != null
                && withoutVersions(registry.refs()).equals(withoutVersions(join.machines()));
    }

    private static List<Packet.MachineRef> withoutVersions(List<Packet.MachineRef> machines) {
        return machines.stream()
                .map(machine -> new Packet.MachineRef(machine.name(), machine.kind()))
                .toList();
    }

    /** @param others the members that limit the level and the versions. They are voters unless a preparation is due */
    private Configuration configurationWith(List<Request> others) {
        Configuration members =
                Configuration.of(new Server(node.self(), node.advertised())).atLevel(levelWith(others));
        List<Request> voters = preparation == null ? others : List.of();
        for (Request other : voters) {
            members = members.withLearner(other.join.server())
                    .withPromoted(other.join.server().id());
        }
        if (members.level() < FeatureLevel.MACHINE_VERSIONS) { // the simulator writes the log of an earlier release
            return members.level() < FeatureLevel.MACHINE_CATALOG
                    ? members
                    : members.withMachines(registry.asCatalog());
        }
        return members.withMachines(
                registry.refs().stream().map(own -> firstEntry(own, others)).toList());
    }

    /** Lists a state machine at the highest version that all first voters support. */
    private CatalogEntry firstEntry(Packet.MachineRef own, List<Request> others) {
        int version = own.version();
        for (Request other : others) {
            List<Packet.MachineRef> theirs = Objects.requireNonNull(other.join.machines());
            version = Math.min(version, MachineRegistry.versionIn(theirs, own.name()));
        }
        return new CatalogEntry(
                own.name(), own.kind(), /* isRetired= */ false, version, CommandRandom.seedOf(node.cluster()));
    }

    private int levelWith(List<Request> others) {
        int supported = others.stream()
                .mapToInt(other -> other.join.highestLevel())
                .reduce(node.config().highestLevel(), Math::min);
        return node.config().automaticLevel(supported);
    }
}
