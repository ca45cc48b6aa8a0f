package dev.pando.host.agent;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.pando.GroupExistsException;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.GroupRecord;
import dev.pando.host.fleet.metadata.MetadataGroup;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.internal.loop.Async;
import dev.pando.runtime.local.LocalMember;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Takes the calls of {@link dev.pando.Host} and of older clients through the metadata group. Runs on the fleet's loop. */
final class DirectCalls {
    private final FleetHost host;
    private final FleetHost.Resources resources;
    private final Async async;
    private final Activations activations;
    private final Set<ClusterId> starting = new HashSet<>();

    DirectCalls(FleetHost host, FleetHost.Resources resources, Async async, Activations activations) {
        this.host = host;
        this.resources = resources;
        this.async = async;
        this.activations = activations;
    }

    CompletableFuture<LocalMember> start(
            MetadataGroup group,
            Reconciler reconciler,
            String name,
            Function<ClusterId, CompletableFuture<LocalMember>> launch) {
        ClusterId cluster =
                group.state().lineage().issue(resources.environment().random());
        Supplier<CompletableFuture<Boolean>> clear =
                () -> reconciler.collect(Stream.ofNullable(host.view(name)).toList(), true);
        starting.add(cluster);
        return clear.get()
                .thenCompose(done -> group.submit(new Command.Bind(name, cluster, 0, resources.address())))
                .thenCompose(bound -> {
                    CompletableFuture<LocalMember> launched = async.onLoop(Async.start(() -> launch.apply(cluster)));
                    return activations
                            .whenReady(cluster, launched)
                            .thenCompose(
                                    member -> group.submit(new Command.Activate(Reconciler.describe(name, member))))
                            .thenCompose(active -> launched)
                            .exceptionallyCompose(failure -> Async.succeeds(group.submit(new Command.Abandon(cluster))
                                            .thenCompose(done -> clear.get()))
                                    .thenCompose(done -> failedFuture(
                                            group.state().active(name).stream().anyMatch(winner -> !winner.cluster()
                                                            .equals(cluster))
                                                    ? new GroupExistsException("Another caller has just created group '"
                                                            + name + "'. Join it instead.")
                                                    : failure)));
                })
                .whenComplete((member, failure) -> starting.remove(cluster));
    }

    /** Abandons the starts that a crash or a timeout has interrupted. */
    CompletableFuture<?> abandonInterrupted(MetadataGroup group) {
        return Async.forAll(
                group.state().bindings().values().stream()
                        .filter(binding -> binding.token() == 0
                                && (binding.founder().equals(resources.address())
                                        || !group.state().hosts().containsKey(binding.founder()))
                                && !starting.contains(binding.cluster()))
                        .toList(),
                binding -> group.submit(new Command.Abandon(binding.cluster())));
    }

    /** Frees a name whose owner's last replica was discarded. The hosts are asked twice, because a moving group can elude one round. */
    CompletableFuture<Boolean> forgetIfGone(MetadataGroup group, Hosts hosts, String name, ClusterId discarded) {
        boolean isOnlyCandidate =
                discarded.equals(ClusterId.UNKNOWN) && group.state().named(name).size() == 1;
        List<GroupRecord> clusters = group.state().active(name).stream()
                .filter(owner -> isOnlyCandidate || owner.cluster().equals(discarded))
                .toList();
        List<String> all = Stream.concat(
                        group.state().hosts().keySet().stream()
                                .filter(address -> !group.state().isDrained(address)),
                        clusters.stream().flatMap(known -> known.hosts().stream()))
                .distinct()
                .toList();
        Supplier<CompletableFuture<Boolean>> isGone =
                () -> Async.forAll(all, address -> hosts.call(address, new Request.Inspect(List.of(name), "")))
                        .thenApply(pages ->
                                pages.stream().allMatch(page -> page.replicas().isEmpty()));
        return isGone.get()
                .thenCompose(first -> first ? isGone.get() : completedFuture(false))
                .thenCompose(second -> Async.inOrder(
                        second ? clusters : List.<GroupRecord>of(),
                        gone -> group.submit(new Command.Forget(name, gone.cluster()))));
    }
}
