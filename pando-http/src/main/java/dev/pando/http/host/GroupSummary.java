package dev.pando.http.host;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Host;
import dev.pando.HostedGroup;
import dev.pando.Member;
import dev.pando.Readiness;
import dev.pando.Status;
import dev.pando.Status.MemberStatus;
import dev.pando.http.access.Rights;
import dev.pando.http.json.Json;
import dev.pando.http.status.StatusJson;
import dev.pando.internal.format.MemberState;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A group as its replica on one host sees it. Reads only what the replica has published, so an idle group stays idle.
 *
 * @param status null unless the replica is running
 * @param trouble what is wrong or unfinished; empty if nothing is
 */
record GroupSummary(
        String name, HostedGroup.State state, @Nullable Status status, String trouble) {
    static GroupSummary of(Host host, HostedGroup group, Rights rights) {
        Member member = host.member(group.name()).orElse(null);
        if (member != null) {
            Status status = member.status();
            String trouble = trouble(member, status, rights.readsGroup(group.name()));
            return new GroupSummary(group.name(), HostedGroup.State.RUNNING, status, trouble);
        }
        return switch (group.state()) {
            case FAILED -> new GroupSummary(group.name(), group.state(), null, group.problem());
            case STARTING ->
                new GroupSummary(
                        group.name(), group.state(), null, "The replica is starting, joining or repairing its log.");
            // A replica that was listed as running has stopped since.
            case STOPPED, RUNNING ->
                new GroupSummary(
                        group.name(),
                        HostedGroup.State.STOPPED,
                        null,
                        ("The replica is stopped. " + group.problem()).strip());
        };
    }

    private static String trouble(Member member, Status status, boolean mayRead) {
        Readiness readiness = member.readiness();
        if (readiness.state() == Readiness.State.HALTED && !mayRead) {
            return "A state machine has halted. " + StatusJson.WITHHELD;
        }
        if (readiness.state() == Readiness.State.INCOMPATIBLE && !mayRead) {
            return readiness.summary() + " " + StatusJson.WITHHELD;
        }
        if (readiness.isReady() && !status.alarms().isEmpty()) {
            return "An alarm stands, because results have differed between the replicas. The group's status has the"
                    + " command that settles it.";
        }
        if (!readiness.isReady()) {
            return readiness.reason();
        }
        Stream<String> failures = status.ownFailures().stream()
                .map(failure -> mayRead
                        ? failure.message()
                        : "A " + failure.kind().label() + " has failed. " + StatusJson.WITHHELD);
        return Stream.concat(failures, impairments(member, status)).collect(Collectors.joining(" "));
    }

    /** Only a leader knows the state of the other members. It tells its followers how many voters it can spare. */
    private static Stream<String> impairments(Member member, Status status) {
        boolean isLeader = status.leader().equals(Optional.of(status.self()));
        int sparesWhenHealthy = (member.roster().voters().size() - 1) / 2;
        if (!isLeader && status.spareVoters() < sparesWhenHealthy) {
            return Stream.of("The group is degraded: the leader cannot rely on all voters. Its host says which.");
        }
        return status.members().stream()
                .filter(each -> MemberState.of(each.state()).isImpaired())
                .map(each -> "The replica at " + each.address() + " is " + each.state() + ".");
    }

    boolean isInTrouble() {
        return !trouble.isEmpty();
    }

    boolean leads() {
        return status != null && status.leader().equals(Optional.of(status.self()));
    }

    /** Returns the group's members; none unless the replica is running. */
    List<MemberStatus> members() {
        return status == null ? List.of() : status.members();
    }

    ObjectNode json() {
        ObjectNode node = Json.object();
        node.put("name", name);
        node.put("state", state.name().toLowerCase(Locale.ROOT));
        node.put("trouble", trouble);
        node.put("clusterId", status == null ? null : status.cluster().toString());
        Json.putKnown(node, "term", status == null ? -1 : status.term());
        Json.putKnown(node, "commitIndex", status == null ? -1 : status.commitIndex());
        ArrayNode replicas = node.putArray("replicas");
        members().stream()
                .sorted(Comparator.comparing(MemberStatus::address))
                .forEach(
                        each -> replicas.addObject().put("host", each.address()).put("role", each.role()));
        return node;
    }
}
