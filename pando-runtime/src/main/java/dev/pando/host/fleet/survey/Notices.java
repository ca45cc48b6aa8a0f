package dev.pando.host.fleet.survey;

import dev.pando.Alarm;
import dev.pando.GroupListing;
import dev.pando.Trouble;
import dev.pando.Trouble.Action;
import dev.pando.Trouble.Remedy;
import dev.pando.core.membership.MemberId;
import dev.pando.host.fleet.protocol.Request.Notice;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Adds the alarms, failures and member states that the replicas have reported to a listing. Runs on the surveyor's
 * event loop.
 */
final class Notices {
    private static final Notice NONE = new Notice("", List.of());

    private final Map<MemberId, Notice> byMember = new HashMap<>();
    private final Map<MemberId, List<String>> failureLabels = new HashMap<>();

    void add(Map<MemberId, Notice> reported) {
        byMember.putAll(reported);
    }

    void addFailures(Map<MemberId, List<String>> reported) {
        failureLabels.putAll(reported);
    }

    private Notice of(@Nullable MemberId member) {
        return byMember.getOrDefault(member, NONE);
    }

    /** Converts a group to the type of the public API. */
    GroupListing.Group listed(GroupView view) {
        GroupListing.Group group = view.listed();
        List<GroupListing.Replica> replicas = group.replicas().stream()
                .map(each -> new GroupListing.Replica(
                        each.host(),
                        each.member(),
                        each.role(),
                        each.state(),
                        each.problem(),
                        each.commitIndex(),
                        of(each.member().orElse(null)).memberState()))
                .toList();
        Stream<String> reported = Stream.concat(
                alarms(view).stream().map(Alarm::message),
                failures(view).stream().map(Trouble::description));
        String trouble = Stream.concat(Stream.of(group.trouble()), reported)
                .collect(Collectors.joining(" "))
                .strip();
        return new GroupListing.Group(
                group.name(),
                group.cluster(),
                group.leader(),
                group.term(),
                group.commitIndex(),
                replicas,
                trouble,
                group.isOrphan());
    }

    /** Returns a group's alarms. Several replicas may report the same alarm, in different words. */
    private List<Alarm> alarms(GroupView group) {
        Map<List<?>, Alarm> distinct = new LinkedHashMap<>();
        for (ReplicaState replica : group.replicas()) {
            of(replica.member())
                    .alarms()
                    .forEach(alarm -> distinct.putIfAbsent(List.of(alarm.kind(), alarm.members()), alarm));
        }
        return List.copyOf(distinct.values());
    }

    boolean isDisputed(GroupView group) {
        return alarms(group).stream().anyMatch(alarm -> alarm.kind() == Alarm.Kind.DISPUTED);
    }

    /** Returns a trouble for each dispute in a group, and for each replica that is outvoted or has a failure. */
    List<Trouble> troubles(GroupView group) {
        List<Trouble> troubles = new ArrayList<>();
        for (Alarm alarm : alarms(group)) {
            List<String> hosts =
                    group.hosts(replica -> alarm.members().stream().anyMatch(id -> id.equals(replica.member())));
            if (alarm.kind() == Alarm.Kind.OUTVOTED) {
                for (String host : hosts) {
                    Remedy remedy = remedy(Action.REPLACE_STATE, "once the cause is removed", group, host);
                    troubles.add(
                            group.newTrouble(Trouble.Kind.REPLICA_OUTVOTED, host, alarm.message(), List.of(remedy)));
                }
            } else {
                List<Remedy> remedies = new ArrayList<>();
                remedies.add(remedy(Action.DISMISS_ALARM, "if all the states are right", group, ""));
                hosts.forEach(host -> remedies.add(
                        remedy(Action.REPLACE_STATE, "if the state on " + host + " is wrong", group, host)));
                troubles.add(group.newTrouble(Trouble.Kind.RESULTS_DISPUTED, "", alarm.message(), remedies));
            }
        }
        troubles.addAll(failures(group));
        return troubles;
    }

    /** Leaves out the causes, which may quote data, and would keep a listing from merging similar troubles. */
    private List<Trouble> failures(GroupView group) {
        List<Trouble> troubles = new ArrayList<>();
        for (ReplicaState replica : group.replicas()) {
            for (String label : failureLabels.getOrDefault(replica.member(), List.of())) {
                String description =
                        "A " + label + " has failed on " + replica.host() + ". The group's status has the cause.";
                Remedy restart = new Remedy(
                        Action.RESTART_HOST,
                        "if the failure persists",
                        "",
                        Optional.empty(),
                        replica.host(),
                        List.of(),
                        "");
                troubles.add(group.newTrouble(
                        Trouble.Kind.REPLICA_UNHEALTHY, replica.host(), description, List.of(restart)));
            }
        }
        return troubles;
    }

    /** The command goes to a host that has reported an alarm, because an older one would not support it. */
    private Remedy remedy(Action action, String condition, GroupView group, String host) {
        String via =
                group.hosts(replica -> !of(replica.member()).alarms().isEmpty()).get(0);
        return new Remedy(action, condition, group.name(), group.id(), host, List.of(), via);
    }
}
