package dev.pando.testkit.hosts;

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
 * Acts as an operator who closes, resumes and replaces the replicas of one group name, with one request at a time on
 * each host. It looks only at the present state, so a crash may interrupt any step. It is a violation if a replica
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
        return placement.isSettled()
                && hosts.all().stream()
                        .allMatch(host -> isAvailable(host)
                                && (placement.wanted().contains(host)
                                        ? host.member(name) != null
                                        : host.state(name) == null));
    }

    /** Describes where the replicas should be, and what the operator waits for. */
    public String describe() {
        List<String> pending = hosts.all().stream()
                .filter(host -> !isAvailable(host))
                .map(host -> {
                    Call last = lastRequest(host);
                    return (last != null && !last.result().isDone() ? last.step() : "the restart") + " on " + host;
                })
                .toList();
        return name + " is wanted on " + placement.wanted() + ", has " + placement.configuration() + ", and waits for "
                + pending;
    }

    /** Makes the next request to each host that is waiting for one. */
    public void step() {

        for (SimulatedHost host : hosts.all()) {
            LocalMember member = host.member(name);
            if (member != null) {
                placement.noteEstablished(host, member.self().id());
            }
            if (isAvailable(host)) {
                HostedGroup hosted = host.state(name);
                if (hosted == null) {
                    whenAbsent(host);
                } else if (member != null && (placement.isClosed(host) || isOrphan(host))) {
                    ask(host, Step.STOP, host.runtime().stop(name));
                } else if (member != null) {
                    whenRunning(host, member);
                } else if (hosted.state() != HostedGroup.State.STARTING) {
                    whenNotRunning(host, hosted);
                }
            }
        }
    }

    boolean isAvailable(SimulatedHost host) {
        Call last = lastRequest(host);
        return host.isResumed() && (last == null || last.result().isDone());
    }

    @Nullable Call lastRequest(SimulatedHost host) {
        Call last = requests.get(host);
        return last != null && last.process() == host.machine().processes() ? last : null;
    }

    void whenAbsent(SimulatedHost host) {}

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
        boolean isBeyondRepair = hasFailed && placement.isHarmed(host) && last != null && last.step() == Step.RESUME;
        if (isOrphan(host) || (isBeyondRepair && serverAt(host) == null)) {
            ask(host, Step.DISCARD, host.runtime().discard(name));
        } else if (isBeyondRepair && placement.wanted().contains(host)) {
            ask(host, Step.REPLACE, host.runtime().replace(name, via(host)));
        } else if (!placement.isClosed(host)) {
            ask(host, Step.RESUME, host.runtime().resume(name));
        }
    }

    /** A join can time out for many reasons. After a crash it is repeated, and refused if the member was removed. */
    private boolean isFailureExplained(SimulatedHost host, String problem) {
        return supervisor.hasDiskTrouble(host)
                || placement.isHarmed(host)
                || !placement.isEstablished(host)
                || (serverAt(host) == null && problem.contains(RejectionMarks.JOIN_REJECTED));
    }

    @Nullable Server serverAt(SimulatedHost host) {
        return placement.configuration().servers().stream()
                .filter(server -> server.address().equals(host.address()))
                .findFirst()
                .orElse(null);
    }

    /** Leaves out the other hosts, where a replica of a deleted cluster may remain. */
    List<String> via(SimulatedHost joiner) {
        return placement.configuration().voters().stream()
                .map(Server::address)
                .filter(address -> !address.equals(joiner.address()))
                .toList();
    }

    void ask(SimulatedHost host, Step step, CompletableFuture<?> result) {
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
