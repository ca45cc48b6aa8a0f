package dev.pando.host.agent;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.NoLeaderException;
import dev.pando.client.hosts.HostRequests;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.agent.LocalFleet.Attachment;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.internal.loop.Async;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.local.ReplicaView;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A caller may create, delete or discard a group directly on a host, whether or not the host is in a fleet. This class
 * decides when such a call runs, and whether it involves the metadata. A standalone host acts alone. A host in a fleet
 * creates and deletes groups only once it is enrolled; {@link DirectCalls} has the steps of creating and discarding.
 * The {@linkplain dev.pando.host.agent package description} defines the terms.
 *
 * <p>A host that starts without data looks standalone, but may be a fleet's host whose disk was wiped. Before it
 * creates a group, it therefore gives that fleet time to <em>claim</em> it ({@link EmptyHosts}).
 *
 * <p>{@link FleetAgent} calls {@link #start}, {@link #delete} and {@link #discard} on any thread. {@code requests.run}
 * moves work to the fleet's loop.
 */
final class GroupChanges {
    private final HostCalls calls;
    private final LocalFleet local;
    private final EmptyHosts emptyHosts;
    private final Runnable wake;
    private final FleetHost.Resources resources;
    private final Async async;
    private final Enrolment enrolment;
    private final HostRequests requests;
    private final DirectCalls direct;

    /** The starts that began while the host was standalone. The host is enrolled only after them. */
    private final AtomicInteger standaloneStarts = new AtomicInteger();

    /** True from a start without data until the host's former fleet, if it had one, has had time to claim it. */
    private volatile boolean mayBeWiped;

    GroupChanges(
            HostCalls calls,
            LocalFleet local,
            EmptyHosts emptyHosts,
            Runnable wake,
            Enrolment enrolment,
            HostRequests requests,
            DirectCalls direct) {
        this.calls = calls;
        this.local = local;
        this.emptyHosts = emptyHosts;
        this.wake = wake;
        this.resources = calls.resources();
        this.async = calls.async();
        this.enrolment = enrolment;
        this.requests = requests;
        this.direct = direct;
        this.mayBeWiped =
                resources.hasFixedPort() && resources.directory().records().isEmpty();
    }

    /** See {@link FleetAgent#checkUnlisted}. */
    CompletableFuture<Void> checkUnlisted(String group) {
        if (!enrolment.isStandalone()
                || !resources.hasFixedPort()
                || calls.host().view(group) != null) {
            return completedFuture(null);
        }
        if (mayBeWiped) {
            return requests.run(this::followClaimants).thenCompose(done -> checkUnlisted(group));
        }
        return resources.mux().connectedHosts().isEmpty()
                ? completedFuture(null)
                : requests.run(() -> emptyHosts.checkUnlisted(group));
    }

    /** See {@link FleetAgent#start}. */
    CompletableFuture<LocalMember> start(String group, Function<ClusterId, CompletableFuture<LocalMember>> launch) {
        if (mayBeWiped && enrolment.isStandalone()) {
            return requests.run(this::followClaimants).thenCompose(done -> start(group, launch));
        }
        // Count before the check, so that an enrolment on another thread cannot miss this start.
        standaloneStarts.incrementAndGet();
        if (enrolment.isStandalone()) {
            CompletableFuture<LocalMember> started = Async.start(() -> launch.apply(ClusterId.UNKNOWN));
            started.whenComplete((member, failure) -> standaloneStarts.decrementAndGet());
            return started;
        }
        standaloneStarts.decrementAndGet();
        return whenEnrolled(attached -> direct.start(attached.group(), attached.reconciler(), group, launch));
    }

    boolean hasStandaloneStarts() {
        return standaloneStarts.get() != 0;
    }

    /** Waits to be dialled, and enters the fleet that lists this host's address, if there is one. */
    CompletableFuture<Void> followClaimants() {
        return emptyHosts
                .awaitClaims()
                .thenCompose(claimants -> Async.inOrder(claimants, enrolment::meet))
                .thenRun(() -> {
                    mayBeWiped = false;
                    wake.run();
                });
    }

    /** See {@link FleetAgent#delete}. */
    CompletableFuture<Void> delete(
            String group, Function<Function<ClusterId, CompletableFuture<?>>, CompletableFuture<Void>> deletion) {
        if (!enrolment.hasFleet()) {
            return deletion.apply(cluster -> completedFuture(null));
        }
        return whenEnrolled(attached -> deletion.apply(cluster -> forget(attached, group, cluster)));
    }

    private CompletableFuture<?> forget(Attachment attached, String group, ClusterId cluster) {
        return requests.run(() -> attached.group().submit(new Command.Forget(group, cluster)));
    }

    /** See {@link FleetAgent#discard}. */
    CompletableFuture<Void> discard(String group, Supplier<CompletableFuture<Void>> discarding) {
        ReplicaView replica = calls.host().view(group);
        ClusterId cluster = replica == null ? ClusterId.UNKNOWN : replica.cluster();
        return discarding.get().thenCompose(done -> onDiscarded(group, cluster));
    }

    private CompletableFuture<Void> onDiscarded(String group, ClusterId cluster) {
        if (!enrolment.hasFleet()) {
            return completedFuture(null);
        }
        return Async.settled(requests.run(() -> direct.forgetIfGone(local.metadata(), calls, group, cluster)));
    }

    /** Runs an action once the host is enrolled, or fails after {@link FleetAgent#ENROL_ELECTIONS}. */
    private <T extends @Nullable Object> CompletableFuture<T> whenEnrolled(
            Function<Attachment, CompletableFuture<T>> action) {
        long endNanos = async.loop().nanoTime() + FleetAgent.ENROL_ELECTIONS * resources.electionNanos();
        return requests.run(() -> awaitEnrolment(endNanos).thenCompose(action));
    }

    private CompletableFuture<Attachment> awaitEnrolment(long endNanos) {
        return async.retry(
                () -> local.metadata().read().thenApply(state -> requireEnrolled(state, endNanos)),
                failure -> isBefore(endNanos));
    }

    private boolean isBefore(long deadlineNanos) {
        return async.loop().nanoTime() - deadlineNanos < 0;
    }

    private Attachment requireEnrolled(Metadata state, long endNanos) {
        String problem = local.whyNotEnrolled();
        // The fleet may still await other hosts. Shortly before the deadline, the action is tried without them.
        boolean awaitsOthers = !state.whyIncomplete().isEmpty() && isBefore(endNanos - resources.electionNanos());
        if (!problem.isEmpty() || awaitsOthers) {
            throw new NoLeaderException(problem + state.whyIncomplete());
        }
        return Objects.requireNonNull(local.attachment());
    }
}
