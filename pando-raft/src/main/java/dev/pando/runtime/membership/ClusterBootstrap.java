package dev.pando.runtime.membership;

import dev.pando.core.Event;
import dev.pando.core.Outcome;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.core.membership.CatalogEntry;
import dev.pando.core.membership.Configuration;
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
 * Bootstraps a cluster at the highest automatic level that this member supports. If its other voters are known in advance, it
 * waits for their join requests and lists them in the first configuration, which saves two configuration changes and a
 * health check for each. Runs on the node's event loop.
 */
public final class ClusterBootstrap {
    private final NodeContext node;
    private final MachineRegistry registry;
    private final ConfigChangeQueue changes;

    /** The addresses of the other first voters; empty unless this member is waiting for them. */
    private Set<String> expected = Set.of();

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
            bootstrap(initial, () -> {
                CompletableFuture<?> unused = task.get().thenRun(() -> joinAll(takeRequests()));
            });
            return;
        }
        takeRequests();
        bootstrap(initial, () -> {
            if (areAlike) {
                received.forEach(request ->
                        request.reply.accept(new Packet.Joining(request.join.requestId(), node.cluster(), 1)));
            } else {
                joinAll(received);
            }
        });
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

    private List<Request> takeRequests() {
        List<Request> received = List.copyOf(requests.values());
        requests.clear();
        expected = Set.of();
        return received;
    }

    private void joinAll(List<Request> received) {
        received.forEach(request -> changes.join(request.join, request.reply));
    }

    /** Any other member needs the checks of an ordinary join. */
    private boolean isLikeThisMember(Packet.Join join) {
        return !join.isReplica()
                && !join.server().isWitness()
                && join.replaced() == null
                && join.highestLevel() >= node.config().baseLevel()
                && join.machines() != null
                && withoutVersions(registry.refs()).equals(withoutVersions(join.machines()));
    }

    private static List<Packet.MachineRef> withoutVersions(List<Packet.MachineRef> machines) {
        return MachineRegistry.atLevel(machines, FeatureLevel.MACHINE_REGISTRATIONS);
    }

    private Configuration configurationWith(List<Request> others) {
        Configuration members =
                Configuration.of(new Server(node.self(), node.advertised())).atLevel(levelWith(others));
        List<Request> voters = preparation == null ? others : List.of();
        for (Request other : voters) {
            members = members.withLearner(other.join.server())
                    .withPromoted(other.join.server().id());
        }
        if (members.level() >= FeatureLevel.MACHINE_VERSIONS) {
            return members.withMachines(
                    registry.refs().stream().map(own -> firstEntry(own, others)).toList());
        }
        return members.level() < FeatureLevel.MACHINE_CATALOG ? members : members.withMachines(registry.asCatalog());
    }

    /** Lists a state machine at the highest version that all first voters support. */
    private CatalogEntry firstEntry(Packet.MachineRef own, List<Request> others) {
        int version = own.version();
        for (Request other : others) {
            List<Packet.MachineRef> theirs = Objects.requireNonNull(other.join.machines());
            version = Math.min(version, MachineRegistry.versionIn(theirs, own.name()));
        }
        return new CatalogEntry(own.name(), own.kind(), false, version, CommandRandom.seedOf(node.cluster()));
    }

    private int levelWith(List<Request> others) {
        int automatic = node.config().automaticLevel();
        boolean isSupported = others.stream().allMatch(other -> other.join.highestLevel() >= automatic);
        return isSupported ? automatic : node.config().baseLevel();
    }
}
