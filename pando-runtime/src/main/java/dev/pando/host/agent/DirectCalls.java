package dev.pando.host.agent;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.pando.GroupExistsException;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.GroupRecord;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.metadata.MetadataGroup;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.internal.loop.Async;
import dev.pando.runtime.local.LocalMember;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Keeps the metadata right when a group is created or discarded directly on a host, without the controller. The methods
 * of {@link dev.pando.Host} and older clients do that. {@link GroupChanges} and {@link ReconcileRounds} call this class
 * on the fleet's loop.
 *
 * <p>A creation has three steps. {@code Bind} records a new cluster id for the name, the host launches the replica, and
 * {@code Activate} gives the cluster the name. After a failure, {@code Abandon} drops the binding.
 */
final class DirectCalls {
    /** The token of a binding that belongs to no operation of the controller. */
    private static final long NO_OPERATION = 0;

    private final FleetHost host;
    private final FleetHost.Resources resources;
    private final Async async;
    private final Activations activations;

    /** The clusters whose {@link #start} is in flight. */
    private final Set<ClusterId> starting = new HashSet<>();

    DirectCalls(FleetHost host, FleetHost.Resources resources, Async async, Activations activations) {
        this.host = host;
        this.resources = resources;
        this.async = async;
        this.activations = activations;
    }

    /**
     * Creates a group with one replica on this host.
     *
     * @param launch starts that replica with the given cluster id
     */
    CompletableFuture<LocalMember> start(
            MetadataGroup group,
            Reconciler reconciler,
            String name,
            Function<ClusterId, CompletableFuture<LocalMember>> launch) {
        ClusterId cluster =
                group.state().lineage().issue(resources.environment().random());
        starting.add(cluster);
        return removeObsoleteReplica(reconciler, name)
                .thenCompose(done -> group.submit(new Command.Bind(name, cluster, NO_OPERATION, resources.address())))
                .thenCompose(bound -> launchAndActivate(group, name, cluster, launch)
                        .exceptionallyCompose(failure -> abandon(group, reconciler, name, cluster, failure)))
                .whenComplete((member, failure) -> starting.remove(cluster));
    }

    private CompletableFuture<Void> removeObsoleteReplica(Reconciler reconciler, String name) {
        return reconciler.removeObsolete(
                Optional.ofNullable(host.view(name)).stream().toList());
    }

    private CompletableFuture<LocalMember> launchAndActivate(
            MetadataGroup group,
            String name,
            ClusterId cluster,
            Function<ClusterId, CompletableFuture<LocalMember>> launch) {
        CompletableFuture<LocalMember> launched = async.onLoop(Async.start(() -> launch.apply(cluster)));
        return activations
                .whenReady(cluster, launched)
                .thenCompose(member -> group.submit(new Command.Activate(Reconciler.describe(name, member))))
                .thenCompose(active -> launched);
    }

    /** Undoes a failed start as far as possible, and then fails with the error for the caller. */
    private CompletableFuture<LocalMember> abandon(
            MetadataGroup group, Reconciler reconciler, String name, ClusterId cluster, Throwable failure) {
        CompletableFuture<Void> undone =
                group.submit(new Command.Abandon(cluster)).thenCompose(done -> removeObsoleteReplica(reconciler, name));
        return Async.settled(undone).thenCompose(done -> {
            boolean hasLostRace = group.state().active(name).stream()
                    .anyMatch(owner -> !owner.cluster().equals(cluster));
            if (hasLostRace) {
                return failedFuture(new GroupExistsException(
                        "Another caller has just created group '" + name + "'. Join it instead."));
            }
            return failedFuture(failure);
        });
    }

    /** Abandons the starts that a crash or a timeout has interrupted. */
    CompletableFuture<?> abandonInterrupted(MetadataGroup group) {
        Metadata state = group.state();
        List<Command.Bind> interrupted = state.bindings().values().stream()
                .filter(binding -> isInterrupted(binding, state))
                .toList();
        return Async.forAll(interrupted, binding -> group.submit(new Command.Abandon(binding.cluster())));
    }

    /** A binding's founder is the host that starts the cluster. A removed one cannot clean up, so any host does. */
    private boolean isInterrupted(Command.Bind binding, Metadata state) {
        boolean isDirect = binding.token() == NO_OPERATION;
        boolean isOwn = binding.founder().equals(resources.address());
        boolean isOfRemovedHost = !state.hosts().containsKey(binding.founder());
        return isDirect && (isOwn || isOfRemovedHost) && !starting.contains(binding.cluster());
    }

    /**
     * Frees a name after a replica was discarded, if no host has another replica of it.
     *
     * @param discarded the replica's cluster, or {@link ClusterId#UNKNOWN} if the host could not tell
     */
    CompletableFuture<Void> forgetIfGone(MetadataGroup group, Hosts hosts, String name, ClusterId discarded) {
        boolean isOnlyCandidate =
                discarded.equals(ClusterId.UNKNOWN) && group.state().named(name).size() == 1;
        List<GroupRecord> clusters = group.state().active(name).stream()
                .filter(owner -> isOnlyCandidate || owner.cluster().equals(discarded))
                .toList();
        Stream<String> undrainedHosts = group.state().hosts().keySet().stream()
                .filter(address -> !group.state().isDrained(address));
        Stream<String> recordedHosts = clusters.stream().flatMap(owner -> owner.hosts().stream());
        List<String> addresses =
                Stream.concat(undrainedHosts, recordedHosts).distinct().toList();
        return isAbsentTwice(hosts, addresses, name).thenCompose(isGone -> {
            List<GroupRecord> gone = isGone ? clusters : List.of();
            return Async.inOrder(gone, owner -> group.submit(new Command.Forget(name, owner.cluster())));
        });
    }

    /** One round can miss a moving group, by asking its new host too early and its old host too late. */
    private static CompletableFuture<Boolean> isAbsentTwice(Hosts hosts, List<String> addresses, String name) {
        return isAbsent(hosts, addresses, name).thenCompose(wasAbsent -> {
            if (!wasAbsent) {
                return completedFuture(false);
            }
            return isAbsent(hosts, addresses, name);
        });
    }

    private static CompletableFuture<Boolean> isAbsent(Hosts hosts, List<String> addresses, String name) {
        Request.Inspect inspect = new Request.Inspect(List.of(name), /* after= */ "");
        return Async.forAll(addresses, address -> hosts.call(address, inspect))
                .thenApply(pages ->
                        pages.stream().allMatch(each -> each.page().replicas().isEmpty()));
    }
}
