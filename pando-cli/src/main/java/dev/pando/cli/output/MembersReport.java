package dev.pando.cli.output;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Members;
import dev.pando.Status;
import dev.pando.Status.MemberStatus;
import dev.pando.core.membership.MemberId;
import dev.pando.http.json.Json;
import java.util.List;

/** Renders a cluster's member list as text or JSON. */
public final class MembersReport {
    private MembersReport() {}

    public static ObjectNode json(Members members) {
        Status status = members.status();
        ObjectNode node = Json.object();
        node.put("clusterId", status.cluster().toString());
        node.put("term", status.term());
        node.put("leader", status.leader().map(MemberId::toString).orElse(null));
        node.put("rosterIndex", members.roster().index());
        members(node, members);
        return node;
    }

    /** Adds the {@code members} array, with each member's role and state. */
    public static void members(ObjectNode node, Members members) {
        ArrayNode array = node.putArray("members");
        for (MemberStatus member : members.status().members()) {
            ObjectNode each = array.addObject();
            each.put("id", member.id().toString());
            each.put("address", member.address());
            each.put("role", member.role());
            each.put("witness", member.isWitness());
            each.put("state", member.state());
            Json.putKnown(each, "lag", member.lag());
        }
    }

    public static String text(Members members) {
        Status status = members.status();
        Colours colours = Colours.ofThisProcess();
        TextTable table = new TextTable(List.of("member", "address", "role", "state", "lag"));
        for (MemberStatus member : status.members()) {
            table.row(List.of(
                    member.id().brief(),
                    member.address(),
                    StatusReport.role(member, colours),
                    colours.state(member.state()),
                    StatusReport.known(member.lag(), "")));
        }
        return leader(status) + System.lineSeparator() + System.lineSeparator() + table;
    }

    /** Describes the current leader and term. */
    public static String leader(Status status) {
        return status.leader()
                .map(id -> StatusReport.named(status, id) + " is the leader in term " + status.term())
                .orElse("no leader is known in term " + status.term());
    }
}
