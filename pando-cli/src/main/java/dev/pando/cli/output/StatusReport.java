package dev.pando.cli.output;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.MemberEvent;
import dev.pando.Status;
import dev.pando.Status.MemberStatus;
import dev.pando.cli.support.TerminalText;
import dev.pando.core.membership.MemberId;
import dev.pando.http.json.Json;
import dev.pando.http.status.StatusJson;
import dev.pando.internal.format.MemberState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Renders a cluster status as text or JSON. */
public final class StatusReport {
    private static final String UNKNOWN = "-";

    private StatusReport() {}

    public static ObjectNode json(Status status, @Nullable String group, String flags) {
        ObjectNode node = Json.object();
        node.put("clusterId", status.cluster().toString());
        node.put("member", status.self().toString());
        node.put("term", status.term());
        node.put("leader", status.leader().map(MemberId::toString).orElse(null));
        node.put("commitIndex", status.commitIndex());
        node.put("appliedIndex", status.appliedIndex());
        node.put("lastIndex", status.lastIndex());
        node.put("canCommit", status.canCommit());
        node.put("obstacle", status.obstacle());
        node.put("spareVoters", status.spareVoters());
        node.put("protocolLevel", status.protocolLevel());
        node.set("access", AccessReport.json(Optional.of(status.access())));
        ArrayNode alarms = node.putArray("alarms");
        status.alarms().forEach(alarm -> alarms.add(StatusJson.alarm(alarm, flags, /* mayRead= */ true)));
        StatusJson.addFailures(node, status, /* mayRead= */ true);
        ArrayNode members = node.putArray("members");
        for (MemberStatus member : status.members()) {
            ObjectNode each = StatusJson.member(member, /* withPercent= */ true);
            members.add(each);
            each.set("access", AccessReport.json(AccessReport.ofMember(status, member.id())));
        }
        machines(status, group).ifPresent(machines -> node.set("machines", machines.json()));
        node.set("vitals", Json.known(status.vitals()));
        ArrayNode events = node.putArray("events");
        for (MemberEvent event : status.events()) {
            ObjectNode each = events.addObject();
            each.put("number", event.number());
            each.put("atMs", event.atMs());
            each.put("kind", event.kind().name());
            each.put("term", event.term());
            each.put("about", event.about().map(MemberId::toString).orElse(null));
            each.put("detail", event.detail());
        }
        return node;
    }

    /** @param before the previous status, used to compute rates; null if there is none */
    public static String text(Status status, @Nullable String group, String flags, @Nullable Status before) {
        Colours colours = Colours.ofThisProcess();
        TextTable table =
                new TextTable(List.of("member", "address", "role", "state", "match", "lag", "heard", "round trip"));
        for (MemberStatus member : status.members()) {
            table.row(List.of(
                    member.id().brief(),
                    member.address(),
                    role(member, colours),
                    colours.state(state(member)),
                    known(member.matchIndex(), ""),
                    known(member.lag(), ""),
                    known(member.lastContactMs(), " ms"),
                    VitalsReport.millis(member.roundTripMicros())));
        }
        String problems = alarms(status, flags) + failures(status);
        return problems.lines()
                        .map(line -> colours.error(line) + System.lineSeparator())
                        .collect(Collectors.joining())
                + summary(status, group)
                + System.lineSeparator()
                + table
                + System.lineSeparator()
                + machines(status, group).map(MachinesReport::details).orElse("")
                + haltsElsewhere(status)
                + VitalsReport.text(status, before);
    }

    private static String failures(Status status) {
        return status.failures().stream()
                .map(failure -> "FAILURE     %s on %s: %s%n"
                        .formatted(
                                failure.kind().label(),
                                named(status, failure.member()),
                                TerminalText.escape(failure.message())))
                .collect(Collectors.joining());
    }

    /** Returns two lines for each alarm: its message, and the command that settles it. */
    public static String alarms(Status status, String flags) {
        return status.alarms().stream()
                .map(alarm -> "ALARM       %s%n            To settle it: %s%n"
                        .formatted(
                                TerminalText.escape(alarm.message()),
                                TerminalText.escape(StatusJson.alarmCommand(alarm, flags))))
                .collect(Collectors.joining());
    }

    /** The status has the state machines of the reporting member only. */
    private static String haltsElsewhere(Status status) {
        return status.members().stream()
                        .anyMatch(member -> MemberState.HALTED.matches(member.state())
                                && !member.id().equals(status.self()))
                ? "The log and the readiness of each halted member give its reason.%n%n".formatted()
                : "";
    }

    private static Optional<MachinesReport> machines(Status status, @Nullable String group) {
        return status.machines().map(machines -> new MachinesReport(status, machines, group));
    }

    static String role(MemberStatus member, Colours colours) {
        return colours.role(member.role()) + (member.isWitness() ? " (witness)" : "");
    }

    /** Returns the member's state, with a percentage if it is a learner or is catching up. */
    private static String state(MemberStatus member) {
        boolean isBehind =
                MemberState.CATCHING_UP.matches(member.state()) || member.role().equals("learner");
        return isBehind && member.percent() >= 0 ? member.state() + " " + member.percent() + "%" : member.state();
    }

    private static String summary(Status status, @Nullable String group) {
        List<String> lines = new ArrayList<>();
        lines.add("cluster     " + status.cluster());
        lines.add("term        " + status.term());
        lines.add("leader      " + status.leader().map(id -> named(status, id)).orElse("none known"));
        lines.add("committed   " + status.commitIndex() + " of " + status.lastIndex());
        lines.add("can commit  "
                + (status.canCommit() ? "yes" : Colours.ofThisProcess().error("no. " + status.obstacle())));
        lines.add("can lose    " + (status.canCommit() ? failureTolerance(status.spareVoters()) : "no voter"));
        lines.add("protocol    level " + protocolLevel(status));
        machines(status, group).ifPresent(machines -> lines.add("machines    " + machines.summary()));
        lines.addAll(AccessReport.of(status).lines("access      "));
        return String.join(System.lineSeparator(), lines) + System.lineSeparator();
    }

    /** Describes the protocol level, and lists the members that prevent it from rising. */
    private static String protocolLevel(Status status) {
        int next = status.nextProtocolLevel();
        if (next == status.protocolLevel()) {
            return Integer.toString(next);
        }
        List<String> behind = status.members().stream()
                .filter(member -> member.protocolLevel() < next)
                .map(member -> named(status, member.id()))
                .toList();
        return status.protocolLevel() + "; " + next + " once all members support it"
                + (behind.isEmpty() ? "" : ": waiting for " + String.join(", ", behind));
    }

    private static String failureTolerance(int voters) {
        if (voters == 0) {
            return "no voter: no healthy voter is spare";
        }
        return voters == 1 ? "any 1 voter" : "any " + voters + " voters";
    }

    static String named(Status status, MemberId id) {
        return status.members().stream()
                .filter(member -> member.id().equals(id))
                .map(member -> id.brief() + " (" + member.address() + ")")
                .findFirst()
                .orElse(id.brief());
    }

    static String known(long value, String unit) {
        return value < 0 ? UNKNOWN : value + unit;
    }
}
