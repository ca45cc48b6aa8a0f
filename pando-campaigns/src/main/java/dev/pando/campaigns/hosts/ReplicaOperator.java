package dev.pando.campaigns.hosts;

import dev.pando.HostedGroup;
import dev.pando.RaftException;
import dev.pando.core.membership.Server;
import dev.pando.internal.format.RejectionMarks;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.Violation;
import dev.pando.testkit.situation.Situation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A simulated operator who keeps the replicas of one group running. Faults close replicas, make them fail, or corrupt
 * their data, and the group's {@link Placement} records that. This operator stops, resumes and replaces the replicas
 * accordingly. In a fleet, the controller does the rest; on standalone hosts, the subclass {@link GroupOperator} does.
 *
 * <p>The run calls {@link #step} repeatedly, on the simulation's thread. Each host gets one request at a time, chosen
 * from its present state, so a crash may interrupt any request. The operator also reports a violation if a replica
 * fails for a reason that no fault of its own group or of its disk explains.
 */
public sealed class ReplicaOperator permits GroupOperator {
    private final Placement placement;
    final String name;
    final SimulatedHosts hosts;
    private final HostSupervisor supervisor;

    private final BiConsumer<SimulatedHost, Step> onStep;

    /** The last request to each host. */
    private final Map<SimulatedHost, Call> requests = new HashMap<>();

    /** What the operator can ask of a host. */
    public enum Step {
        START(null),
        JOIN(null),
        RESUME(Situation.REPLICA_RESUMED),
        REPLACE(Situation.REPLICA_REPLACED),
        STOP(null),
        LEAVE(Situation.REPLICA_LEFT),
        REMOVE(Situation.REPLICA_REMOVED),
        DELETE(Situation.GROUP_DELETED),
        DISCARD(Situation.REPLICA_DISCARDED);

        /** The coverage goal that a successful request reaches. */
        private final @Nullable Situation goal;

        Step(@Nullable Situation goal) {
            this.goal = goal;
        }
    }

    /** @param process the number of the host's process that received the request */
    record Call(Step step, int process, CompletableFuture<?> result) {}

    /** @param onStep called for each request */
    public ReplicaOperator(
            Placement placement,
            SimulatedHosts hosts,
            HostSupervisor supervisor,
            BiConsumer<SimulatedHost, Step> onStep) {
        this.placement = placement;
        this.name = placement.name();
        this.hosts = hosts;
        this.supervisor = supervisor;

        this.onStep = onStep;
    }

    public Placement placement() {
        return placement;
    }

    /** Returns whether the wanted replicas run, and no host has another. */
    public boolean isDone() {
        return placement.isSettled() && hosts.all().stream().allMatch(this::isDoneOn);
    }

    private boolean isDoneOn(SimulatedHost host) {
        if (!isAvailable(host)) {
            return false;
        }
        if (placement.wanted().contains(host)) {
            return host.member(name) != null;
        }
        return host.state(name) == null;
    }

    /** Describes where the replicas should be, and what the operator waits for. */
    public String describe() {
        List<String> pending = hosts.all().stream()
                .filter(host -> !isAvailable(host))
                .map(this::describeWait)
                .toList();
        return name + " is wanted on " + placement.wanted() + ", has " + placement.configuration() + ", and waits for "
                + pending;
    }

    private String describeWait(SimulatedHost host) {
        Call last = lastRequest(host);
        if (last != null && !last.result().isDone()) {
            return last.step() + " on " + host;
        }
        return "the restart on " + host;
    }

    /** Makes the next request to each host that is waiting for one. */
    public void step() {
        for (SimulatedHost host : hosts.all()) {
            LocalMember member = host.member(name);
            if (member != null) {
                placement.noteEstablished(host, member.self().id());
            }
            if (isAvailable(host)) {
                makeNextRequest(host, member);
            }
        }
    }

    private void makeNextRequest(SimulatedHost host, @Nullable LocalMember member) {
        HostedGroup hosted = host.state(name);
        if (hosted == null) {
            whenAbsent(host);
        } else if (member == null) {
            if (hosted.state() != HostedGroup.State.STARTING) {
                whenNotRunning(host, hosted);
            }
        } else if (placement.isClosed(host) || isOrphan(host)) {
            track(host, Step.STOP, host.runtime().stop(name));
        } else {
            whenRunning(host, member);
        }
    }

    /** Returns whether a host has finished starting, and has no request of this operator in flight. */
    boolean isAvailable(SimulatedHost host) {
        Call last = lastRequest(host);
        return host.isResumed() && (last == null || last.result().isDone());
    }

    /** Returns the last request to the host's current process, or null if that process has received none. */
    @Nullable Call lastRequest(SimulatedHost host) {
        Call last = requests.get(host);
        return last != null && last.process() == host.machine().processes() ? last : null;
    }

    /** Lets a subclass act on an available host that has no replica of the group. */
    void whenAbsent(SimulatedHost host) {}

    /** Lets a subclass act on an available host whose replica runs. */
    void whenRunning(SimulatedHost host, LocalMember member) {}

    /** Returns whether the operator must discard the host's replica. A fleet deletes obsolete replicas by itself. */
    boolean isOrphan(SimulatedHost host) {
        return false;
    }

    private void whenNotRunning(SimulatedHost host, HostedGroup hosted) {
        boolean hasFailed = hosted.state() == HostedGroup.State.FAILED;
        hosts.reached().reachedIf(hasFailed, Situation.REPLICA_FAILED);
        if (hasFailed && !isFailureExplained(host, hosted.problem())) {
            hosts.violated(
                    new Violation("FailuresStayLocal", name + " has failed on " + host + ": " + hosted.problem()));
        }
        Call last = lastRequest(host);
        boolean hasTriedToResume = last != null && last.step() == Step.RESUME;
        boolean isBeyondRepair = hasFailed && placement.isHarmed(host) && hasTriedToResume;
        if (isOrphan(host) || (isBeyondRepair && serverAt(host) == null)) {
            track(host, Step.DISCARD, host.runtime().discard(name));
        } else if (isBeyondRepair && placement.wanted().contains(host)) {
            track(host, Step.REPLACE, host.runtime().replace(name, via(host)));
        } else if (!placement.isClosed(host)) {
            track(host, Step.RESUME, host.runtime().resume(name));
        }
    }

    /** Returns whether the replica had a legitimate reason to fail. */
    private boolean isFailureExplained(SimulatedHost host, String problem) {
        if (supervisor.hasDiskTrouble(host) || placement.isHarmed(host)) {
            return true;
        }
        if (!placement.isEstablished(host)) {
            return true; // the replica was still joining, which can time out for many reasons
        }
        // A host may repeat a join after a crash. The group rejects that join if it has since removed the member.
        boolean isRemoved = serverAt(host) == null;
        return isRemoved && problem.contains(RejectionMarks.JOIN_REJECTED);
    }

    /** Returns the server that the group's configuration lists at a host's address, or null. */
    @Nullable Server serverAt(SimulatedHost host) {
        return placement.configuration().servers().stream()
                .filter(server -> server.address().equals(host.address()))
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns the addresses to join through: only voters, since other hosts may have a replica of a deleted cluster.
     */
    List<String> via(SimulatedHost joiner) {
        return placement.configuration().voters().stream()
                .map(Server::address)
                .filter(address -> !address.equals(joiner.address()))
                .toList();
    }

    /** Records a request that was just made, and checks that it fails only with a {@link RaftException}. */
    void track(SimulatedHost host, Step step, CompletableFuture<?> result) {
        onStep.accept(host, step);
        requests.put(host, new Call(step, host.machine().processes(), result));
        result.whenComplete((done, failure) -> {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            if (cause == null && step.goal != null) {
                hosts.reached().reached(step.goal);
            } else if (cause != null && !(cause instanceof RaftException)) {
                hosts.violated(new Violation(
                        "TypedErrors", step + " of " + name + " on " + host + " threw the untyped " + cause, cause));
            }
        });
    }
}
