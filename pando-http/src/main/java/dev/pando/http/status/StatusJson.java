package dev.pando.http.status;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.AccessRole;
import dev.pando.AccessStatus;
import dev.pando.Alarm;
import dev.pando.MachinesStatus.MachineStatus;
import dev.pando.MachinesStatus.Versions;
import dev.pando.Member;
import dev.pando.Peer;
import dev.pando.Readiness;
import dev.pando.Roster;
import dev.pando.Status;
import dev.pando.Status.MemberStatus;
import dev.pando.core.membership.MemberId;
import dev.pando.http.access.Rights;
import dev.pando.http.context.ServedRecipes;
import dev.pando.http.context.ServerContext;
import dev.pando.http.json.Json;
import dev.pando.http.streams.WatchedMap;
import dev.pando.service.tools.JsonService;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Encodes a cluster's status and membership as JSON. The CLI prints the same parts. Without {@code mayRead}, a part
 * omits the texts that can quote a command.
 */
public final class StatusJson {
    /** Replaces the text of a failure, which may quote a command. */
    public static final String WITHHELD = "The details need the role 'read'.";

    private StatusJson() {}

    /** Encodes a status, which may be the leader's, together with the details of the member that serves it. */
    public static ObjectNode status(Status status, ServerContext service, Rights rights) {
        Member member = service.member();
        ObjectNode node = Json.object();
        node.put("clusterId", status.cluster().toString());
        node.put("self", member.self().id().toString());
        node.put("term", status.term());
        node.put("leader", status.leader().map(MemberId::toString).orElse(null));
        node.put("commitIndex", status.commitIndex());
        node.put("appliedIndex", status.appliedIndex());
        node.put("lastIndex", status.lastIndex());
        node.put("syncs", member.log().syncs());
        node.put("canCommit", status.canCommit());
        node.put("spareVoters", status.spareVoters());
        node.put("rosterIndex", status.rosterIndex());
        node.put("protocolLevel", status.protocolLevel());
        members(node, status);
        node.put("obstacle", status.obstacle());
        node.put("notReady", whyNotReady(member.readiness(), rights));
        ArrayNode alarms = node.putArray("alarms");
        boolean mayRead = rights.hasOnWholeGroup(AccessRole.READ);
        String flags = member.group().map(name -> "--group " + name + " ").orElse("") + "--via "
                + member.self().address();
        status.alarms().forEach(alarm -> alarms.add(alarm(alarm, flags, mayRead)));
        addFailures(node, status, mayRead);
        node.set("vitals", Json.known(status.vitals()));
        node.putNull("machines");
        status.machines().ifPresent(machines -> {
            ObjectNode each = node.putObject("machines");
            each.put("appliedIndex", machines.appliedIndex());
            each.put("haltedIndex", machines.haltedIndex());
            each.put("trouble", shown(machines.trouble(), mayRead));
            ArrayNode details = each.putArray("details");
            machines.details().stream()
                    .filter(machine -> rights.hasOnMachine(AccessRole.MONITOR, machine.name()))
                    .forEach(machine -> details.add(machine(
                            status, member.group(), machine, rights.hasOnMachine(AccessRole.READ, machine.name()))));
        });
        addRecipes(node, service, rights);
        addAccess(node, rights);
        ArrayNode peers = node.putArray("peers");
        member.options().ifPresent(options -> options.peers().forEach(peers::add));
        node.putNull("joinFlags");
        if (member.group().isPresent()) { // `pando join` cannot join a host's group
            return node.put("group", member.group().get());
        }
        member.options().flatMap(JoinFlags::of).ifPresent(join -> join.forEach(node.putArray("joinFlags")::add));
        return node;
    }

    /** The reason can quote a command or a row. */
    private static String whyNotReady(Readiness readiness, Rights rights) {
        if (readiness.isReady()) {
            return "";
        }
        return rights.hasOnWholeGroup(AccessRole.READ) ? readiness.reason() : readiness.summary() + " " + WITHHELD;
    }

    public static void addFailures(ObjectNode node, Status status, boolean mayRead) {
        ArrayNode failures = node.putArray("failures");
        for (Status.Failure failure : status.failures()) {
            failures.addObject()
                    .put("kind", failure.kind().label())
                    .put("member", failure.member().toString())
                    .put("message", shown(failure.message(), mayRead));
        }
    }

    private static String shown(String trouble, boolean mayRead) {
        return mayRead || trouble.isEmpty() ? trouble : WITHHELD;
    }

    /** Adds the served recipes that the caller may read. */
    private static void addRecipes(ObjectNode node, ServerContext service, Rights rights) {
        Predicate<String> isReadable = name -> rights.hasOnMachine(AccessRole.READ, name);
        List<String> maps = service.maps().stream().map(WatchedMap::name).toList();
        ServedRecipes recipes = service.recipes();
        node.put("map", maps.stream().findFirst().filter(isReadable).orElse(null));
        node.put(
                "locks", recipes.locks().stream().findFirst().filter(isReadable).orElse(null));
        maps.stream().filter(isReadable).forEach(node.putArray("maps")::add);
        recipes.locks().stream().filter(isReadable).forEach(node.putArray("lockTables")::add);
        recipes.queues().stream().filter(isReadable).forEach(node.putArray("queues")::add);
        recipes.counters().stream().filter(isReadable).forEach(node.putArray("counters")::add);
        recipes.services().stream().map(JsonService::name).filter(isReadable).forEach(node.putArray("services")::add);
    }

    public static ObjectNode access(AccessStatus policy) {
        ObjectNode node = Json.object()
                .put("mode", policy.mode().toString())
                .put("hash", policy.hash())
                .put("problem", policy.problem())
                .put("denials", policy.denials());
        if (!policy.certificateProblem().isEmpty()) {
            node.put("certificateProblem", policy.certificateProblem());
        }
        policy.certificateExpiry().ifPresent(expiry -> node.put("certificateExpiry", expiry.toString()));
        return node;
    }

    /** Adds the policy of the server that responds, and the caller's roles on the whole group or host. */
    public static void addAccess(ObjectNode node, Rights rights) {
        node.set("access", access(rights.policy()));
        ArrayNode roles =
                node.putObject("caller").put("principal", rights.principal()).putArray("roles");
        for (AccessRole role : AccessRole.values()) {
            if (rights.hasOnWholeGroup(role)) {
                roles.add(role.toString());
            }
        }
    }

    public static ObjectNode machine(Status status, Optional<String> group, MachineStatus machine, boolean mayRead) {
        ObjectNode node = Json.object()
                .put("name", machine.name())
                .put("kind", machine.kind())
                .put("state", machine.state())
                .put("haltedIndex", machine.haltedIndex())
                .put("trouble", shown(machine.trouble(), mayRead))
                .put("remedy", machine.remedy())
                .put("skipCommand", machine.remedy().equals("skip") ? haltCommand(status, group, machine) : null);
        addVersions(node, machine.versions());
        return node;
    }

    private static void addVersions(ObjectNode machine, Versions versions) {
        if (!versions.equals(Versions.NONE)) {
            ObjectNode node = machine.putObject("versions");
            node.put("supported", versions.supported());
            node.put("active", versions.active());
            ArrayNode awaited = node.putArray("awaited");
            versions.awaited().forEach(member -> awaited.add(member.toString()));
        }
    }

    public static ObjectNode alarm(Alarm alarm, String flags, boolean mayRead) {
        ObjectNode node = Json.object();
        node.put("kind", alarm.kind().name().toLowerCase(Locale.ROOT));
        alarm.members().stream().map(MemberId::toString).forEach(node.putArray("members")::add);
        node.put("message", shown(alarm.message(), mayRead));
        return node.put("command", alarmCommand(alarm, flags));
    }

    /** @param flags the {@code --via} and {@code --group} with which the caller reaches the cluster */
    public static String alarmCommand(Alarm alarm, String flags) {
        return alarm.command() + (alarm.kind() == Alarm.Kind.DISPUTED ? " --yes" : "") + " " + flags;
    }

    /** Returns the command that skips or postpones what has halted a state machine. */
    public static String haltCommand(Status status, Optional<String> group, MachineStatus machine) {
        String via = status.members().stream()
                .filter(member -> member.id().equals(status.self()))
                .map(MemberStatus::address)
                .findAny()
                .orElse("HOST:PORT");
        return "pando " + machine.remedy() + " " + machine.haltedIndex()
                + group.map(name -> " --group " + name).orElse("") + " --via " + via;
    }

    public static ObjectNode members(Status status) {
        ObjectNode node = Json.object();
        node.put("clusterId", status.cluster().toString());
        node.put("term", status.term());
        node.put("leader", status.leader().map(MemberId::toString).orElse(null));
        node.put("rosterIndex", status.rosterIndex());
        members(node, status);
        return node;
    }

    private static void members(ObjectNode node, Status status) {
        ArrayNode array = node.putArray("members");
        for (MemberStatus member : status.members()) {
            ObjectNode each = member(member, /* withPercent= */ false);
            AccessStatus policy = member.id().equals(status.self())
                    ? status.access()
                    : status.peerAccess().get(member.id());
            if (policy != null && !status.peerAccess().isEmpty()) {
                each.set("access", access(policy));
            }
            array.add(each);
        }
    }

    public static ObjectNode member(MemberStatus member, boolean withPercent) {
        ObjectNode node = Json.object();
        node.put("id", member.id().toString());
        node.put("address", member.address());
        node.put("role", member.role());
        node.put("witness", member.isWitness());
        node.put("state", member.state());
        Json.putKnown(node, "matchIndex", member.matchIndex());
        Json.putKnown(node, "lag", member.lag());
        if (withPercent) {
            Json.putKnown(node, "percent", member.percent());
        }
        Json.putKnown(node, "lastContactMs", member.lastContactMs());
        Json.putKnown(node, "roundTripMicros", member.roundTripMicros());
        Json.putKnown(node, "protocolLevel", member.protocolLevel());
        return node;
    }

    static void roster(ObjectNode node, Roster roster) {
        node.put("rosterIndex", roster.index());
        ObjectNode addresses = Json.object();
        peers(node.putArray("voters"), roster.voters(), addresses);
        peers(node.putArray("learners"), roster.learners(), addresses);
        peers(node.putArray("replicas"), roster.replicas(), addresses);
        node.set("addresses", addresses);
    }

    private static void peers(ArrayNode ids, List<Peer> peers, ObjectNode addresses) {
        for (Peer peer : peers) {
            ids.add(peer.id().toString());
            addresses.put(peer.id().toString(), peer.address());
        }
    }
}
