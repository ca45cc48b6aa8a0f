package dev.pando.testkit.hosts;

import dev.pando.HostedGroup;
import dev.pando.RaftException;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.UnknownAddress;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.Violation;
import dev.pando.testkit.history.MemberHistory;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.world.SeededRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Acts as an operator who brings one group name into line with its {@link Placement}, with one request at a time on
 * each host. It looks only at the present state, so a crash may interrupt any step. It is a violation if a replica
 * fails for a reason that no fault of its own group or of its disk explains.
 */
public final class GroupOperator {
    private final Placement placement;
    private final String name;
    private final SimulatedHosts hosts;
    private final HostSupervisor supervisor;
    private final SeededRandom random;
    private final BiConsumer<SimulatedHost, Step> onStep;

    /** The last request to each host. */
    private final Map<SimulatedHost, Request> requests = new HashMap<>();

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
    private record Request(Step step, int process, CompletableFuture<?> result) {}

    /** @param onStep called for each request */
    public GroupOperator(
            Placement placement,
            SimulatedHosts hosts,
            HostSupervisor supervisor,
            BiConsumer<SimulatedHost, Step> onStep) {
        this.placement = placement;
        this.name = placement.name();
        this.hosts = hosts;
        this.supervisor = supervisor;
        this.random = hosts.world().newRandom("operator of " + name);
        this.onStep = onStep;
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
                    Request last = lastRequest(host);
                    return (last != null && !last.result().isDone() ? last.step() : "the restart") + " on " + host;
                })
                .toList();
        return name + " is wanted on " + placement.wanted() + ", has " + placement.configuration() + ", and waits for "
                + pending;
    }

    /** Makes the next request to each host that is waiting for one. */
    public void step() {
        hosts.reached().reachedIf(placement.takeFinishedMove(), Situation.REPLICA_MOVED);
        for (SimulatedHost host : hosts.all()) {
            LocalMember member = host.member(name);
            if (member != null) {
                placement.noteEstablished(host, member.self().id());
            }
            if (isAvailable(host)) {
                HostedGroup hosted = host.state(name);
                if (hosted == null) {
                    whenAbsent(host);
                } else if (member != null) {
                    whenRunning(host, member);
                } else if (hosted.state() != HostedGroup.State.STARTING) {
                    whenNotRunning(host, hosted);
                }
            }
        }
    }

    private boolean isAvailable(SimulatedHost host) {
        Request last = lastRequest(host);
        return host.isResumed() && (last == null || last.result().isDone());
    }

    private @Nullable Request lastRequest(SimulatedHost host) {
        Request last = requests.get(host);
        return last != null && last.process() == host.machine().processes() ? last : null;
    }

    private void whenAbsent(SimulatedHost host) {
        boolean isFirst = placement.wanted().get(0) == host;
        if (placement.isDeleting()) {
            if (isFirst) {
                placement.noteDeleted(random);
            }
        } else if (placement.live() == null) {
            if (isFirst) {
                ask(host, Step.START, host.runtime().start(name, /* evenIfLeft= */ true));
            }
        } else if (placement.wanted().contains(host) && serverAt(host) == null) {
            ask(host, Step.JOIN, host.runtime().join(name, via(host)));
        }
    }

    private void whenRunning(SimulatedHost host, LocalMember member) {
        if (placement.isClosed(host) || isOrphan(host)) {
            ask(host, Step.STOP, host.runtime().stop(name));
        } else if (!placement.configuration().isVoter(member.self().id())) {
            return; // a removed replica must find that out by itself
        } else if (!placement.wanted().contains(host)) {
            if (!placement.removesByForce() && placement.hasWantedVoters()) {
                ask(host, Step.LEAVE, member.leaveAsync());
            }
        } else if (placement.isDeleting() && placement.hasOnlyWantedVoters()) {
            ask(host, Step.DELETE, host.runtime().delete(name));
        } else {
            removeOneFor(host, member);
        }
    }

    private void removeOneFor(SimulatedHost asked, LocalMember member) {
        for (SimulatedHost host : hosts.all()) {
            Server server = serverAt(host);
            if (server != null && host != asked && mustBeRemoved(host, server)) {
                ask(asked, Step.REMOVE, member.removeAsync(server.id()));
                return;
            }
        }
        // The learner of an interrupted join loses its address to the next join from that host.
        placement.configuration().learners().stream()
                .filter(learner -> UnknownAddress.is(learner.address()))
                .findFirst()
                .ifPresent(learner -> ask(asked, Step.REMOVE, member.removeAsync(learner.id())));
    }

    /** A join that is rolled back can leave a learner in the configuration. */
    private boolean mustBeRemoved(SimulatedHost host, Server server) {
        if (placement.wanted().contains(host)) {
            return isAvailable(host) && host.state(name) == null;
        }
        boolean canLeave = !placement.removesByForce()
                && !placement.isHarmed(host)
                && placement.configuration().isVoter(server.id());
        return !canLeave && placement.hasWantedVoters();
    }

    private void whenNotRunning(SimulatedHost host, HostedGroup hosted) {
        boolean hasFailed = hosted.state() == HostedGroup.State.FAILED;
        hosts.reached().reachedIf(hasFailed, Situation.REPLICA_FAILED);
        if (hasFailed && !isFailureExplained(host)) {
            hosts.violated(
                    new Violation("FailuresStayLocal", name + " has failed on " + host + ": " + hosted.problem()));
        }
        Request last = lastRequest(host);
        boolean isBeyondRepair = hasFailed && placement.isHarmed(host) && last != null && last.step() == Step.RESUME;
        if (isOrphan(host) || (isBeyondRepair && serverAt(host) == null)) {
            ask(host, Step.DISCARD, host.runtime().discard(name));
        } else if (isBeyondRepair && placement.wanted().contains(host)) {
            ask(host, Step.REPLACE, host.runtime().replace(name, via(host)));
        } else if (!placement.isClosed(host)) {
            ask(host, Step.RESUME, host.runtime().resume(name));
        }
    }

    /** A join can time out for many reasons. */
    private boolean isFailureExplained(SimulatedHost host) {
        return supervisor.hasDiskTrouble(host) || placement.isHarmed(host) || !placement.isEstablished(host);
    }

    /** Returns whether the host has a removed replica that knows no member which could tell it so. */
    private boolean isOrphan(SimulatedHost host) {
        MemberId id = host.lastMember(name);
        GroupHistory group = id == null ? null : hosts.historyOf(id);
        MemberHistory member =
                id == null || group == null ? null : group.history().member(id);
        if (group == null || member == null || !placement.isEstablished(host)) {
            return false;
        }
        if (group != placement.live()) {
            return true;
        }
        if (group.configuration().contains(member.id())) {
            return false;
        }
        Request last = lastRequest(host);
        return member.isUp()
                ? member.core().acquaintances().stream()
                        .noneMatch(server -> group.configuration().contains(server.id()))
                : last != null && last.step() == Step.STOP && !placement.isClosed(host);
    }

    private @Nullable Server serverAt(SimulatedHost host) {
        return placement.configuration().servers().stream()
                .filter(server -> server.address().equals(host.address()))
                .findFirst()
                .orElse(null);
    }

    /** Leaves out the other hosts, where a replica of a deleted cluster may remain. */
    private List<String> via(SimulatedHost joiner) {
        return placement.configuration().voters().stream()
                .map(Server::address)
                .filter(address -> !address.equals(joiner.address()))
                .toList();
    }

    private void ask(SimulatedHost host, Step step, CompletableFuture<?> result) {
        onStep.accept(host, step);
        requests.put(host, new Request(step, host.machine().processes(), result));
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
