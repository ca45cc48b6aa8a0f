package dev.pando.host.agent;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.client.hosts.HostRequests;
import dev.pando.core.membership.ClusterId;
import dev.pando.internal.argument.GroupNames;
import dev.pando.internal.loop.Async;
import dev.pando.internal.loop.SingleFlight;
import dev.pando.runtime.env.RollbackCheck;
import dev.pando.storage.host.Standing;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps a starting host from serving outdated data. While it was down, its groups may have been recovered or deleted,
 * or its disk may have been restored from a snapshot. Only other hosts can tell, and asking them is called
 * <em>screening</em>. Thread-safe.
 *
 * <p>The host's runtime calls {@link #screenHost} once, and each resuming replica waits for {@link #screenReplica}.
 * {@link #objectionTo} and {@link #rollbackCheck} return the findings. A host in a fleet is screened as a whole
 * ({@link Screening}), and any other host replica by replica ({@link StandaloneScreening}).
 */
public final class StartChecks {
    private final FleetHost.Resources resources;
    private final Enrolment enrolment;
    private final EmptyHosts emptyHosts;
    private final StandaloneScreening standaloneScreening;
    private final HostRequests requests;
    private final Screening screening;
    private final SingleFlight lookForOriginal;

    private volatile CompletableFuture<?> hostScreened = completedFuture(null);

    /** True while a host that has started without a fleet resumes its replicas. */
    private volatile boolean asksPeers;

    StartChecks(
            FleetHost.Resources resources,
            Enrolment enrolment,
            EmptyHosts emptyHosts,
            StandaloneScreening standaloneScreening,
            HostRequests requests,
            Screening screening,
            SingleFlight lookForOriginal) {
        this.resources = resources;
        this.enrolment = enrolment;
        this.emptyHosts = emptyHosts;
        this.standaloneScreening = standaloneScreening;
        this.requests = requests;
        this.screening = screening;
        this.lookForOriginal = lookForOriginal;
    }

    /** Asks the fleet's other hosts whether this host's replicas may run. It waits only briefly, and needs no quorum. */
    public CompletableFuture<?> screenHost() {
        enrolment.recordNewAddress();
        if (enrolment.hasFleet()) {
            hostScreened = Async.settled(requests.run(this::askOtherHosts));
        } else {
            asksPeers = true;
        }
        return hostScreened;
    }

    /**
     * Fails if the host omits an access policy that the hosts in its options enforce. Entering the fleet has the same
     * check, but would stop the host only after its start has returned.
     */
    public CompletableFuture<?> checkPolicy() {
        return requests.run(enrolment.policyCheck::checkAtStart);
    }

    private CompletableFuture<Void> askOtherHosts() {
        CompletableFuture<?> metadataCheck = hostsToAsk().thenCompose(screening::meetAll);
        CompletableFuture<?> copyCheck = lookForOriginal.run();
        return CompletableFuture.allOf(metadataCheck, copyCheck);
    }

    /** A disk from before the second host joined names no other host, but the fleet dials this one. */
    private CompletableFuture<List<String>> hostsToAsk() {
        List<String> remembered = enrolment.otherHosts();
        if (remembered.isEmpty() && resources.hasFixedPort()) {
            return emptyHosts.awaitCallers();
        }
        return completedFuture(remembered);
    }

    /** Completes normally once the evidence about a resuming replica has been collected. */
    public CompletableFuture<?> screenReplica(String group, List<String> peers) {
        if (group.equals(GroupNames.METADATA)) {
            return completedFuture(null); // hosts that start together need each other's metadata
        }
        if (!asksPeers) {
            return hostScreened;
        }
        return Async.settled(requests.run(() -> standaloneScreening.screen(group, peers)));
    }

    void onResumed() {
        asksPeers = false;
    }

    /** Returns why a cluster must not serve, if this host knows a reason. */
    public Optional<Standing> objectionTo(String group, ClusterId cluster) {
        return screening.objectionTo(group, cluster);
    }

    /** Returns what this host knows to be committed in a cluster. */
    public RollbackCheck rollbackCheck(String group, ClusterId cluster) {
        return new RollbackCheck(
                screening.recordedRosterIndex(group, cluster), standaloneScreening.commitIndexOf(cluster));
    }
}
