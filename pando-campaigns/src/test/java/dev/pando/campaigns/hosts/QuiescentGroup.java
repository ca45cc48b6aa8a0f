package dev.pando.campaigns.hosts;

import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.Status;
import dev.pando.runtime.local.LocalMember;
import java.util.List;
import java.util.Objects;

/** A group on every host of a scenario, which has become quiescent after one append. Its election timeout is 1 s. */
final class QuiescentGroup {
    static final String NAME = "g";

    final HostScenario scenario;
    final SimulatedHost leader;
    final List<SimulatedHost> followers;

    QuiescentGroup(int hosts, long seed) {
        this(hosts, seed, Raft.options());
    }

    QuiescentGroup(int hosts, long seed, RaftOptions options) {
        scenario = HostScenario.of(hosts, seed, Raft.options(), name -> options);
        scenario.grow(NAME);
        if (options.machines().isEmpty()) {
            scenario.append(scenario.host(0), NAME, "first");
        }
        awaitQuiescence(scenario.hosts());
        leader = scenario.awaitLeader(NAME);
        followers = scenario.othersThan(leader);
    }

    static LocalMember replica(SimulatedHost host) {
        return Objects.requireNonNull(host.member(NAME));
    }

    /** Returns what one replica reports of another. */
    static Status.MemberStatus statusOf(SimulatedHost subject, Status status) {
        return status.members().stream()
                .filter(member -> member.address().equals(subject.address()))
                .findFirst()
                .orElseThrow();
    }

    SimulatedHost follower(int position) {
        return followers.get(position);
    }

    void awaitQuiescence(List<SimulatedHost> hosts) {
        scenario.runUntil(() -> hosts.stream().allMatch(host -> replica(host).isQuiescent()), 10_000, "quiescence");
    }

    /** Returns how many events the group's Raft cores process in this time. */
    long stepsDuring(long millis) {
        long before = scenario.steps(NAME);
        scenario.runFor(millis);
        return scenario.steps(NAME) - before;
    }

    /** Sends no request, and returns the milliseconds until one of the hosts leads and has committed in its term. */
    long millisUntilLeaderAmong(List<SimulatedHost> hosts) {
        long startNanos = scenario.world().nowNanos();
        scenario.runUntil(
                () -> hosts.stream().anyMatch(host -> scenario.core(host, NAME).hasCommittedInTerm()),
                10_000,
                "a new leader");
        return (scenario.world().nowNanos() - startNanos) / 1_000_000;
    }
}
