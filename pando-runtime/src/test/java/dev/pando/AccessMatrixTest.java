package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.Change;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.Goal;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.host.mux.Multiplexer;
import dev.pando.internal.argument.GroupNames;
import dev.pando.transport.Hello;
import dev.pando.transport.HostPacket;
import dev.pando.transport.HostPacket.Operate;
import dev.pando.transport.HostPacket.Operation;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.codec.Samples;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends every packet, host request and metadata command as every kind of caller, over TLS.
 *
 * <p>A <i>row</i> is a request together with the callers that may send it. Only the access decision is checked, so most
 * ids and indexes in a request are arbitrary, and an admitted request may still fail. The types come from the code and
 * the rows from this file, so a new type fails until it has both a rule and a row. The HTTP module has the same test
 * for routes.
 */
@Tag("real-clock")
final class AccessMatrixTest {
    /** Each test replaces GROUPS with a pattern that covers the group under test. */
    private static final String POLICY = """
            grant cert:monitor monitor GROUPS
            grant cert:read read GROUPS
            grant cert:write write GROUPS
            grant cert:admin admin GROUPS
            grant cert:other-admin admin team-b-*/*
            grant cert:ops admin *
            """;

    /** The names in the callers' certificates. "none" has no grant, and "member" has a member's certificate. */
    private static final List<String> CALLERS =
            List.of("none", "other-admin", "monitor", "read", "write", "admin", "ops", "member");

    // Sets of callers that may send a request: names separated by spaces, in the order of CALLERS.
    private static final String NO_CLIENT = "";
    private static final String MEMBER = "member";
    private static final String FLEET_ADMIN = "ops " + MEMBER;
    private static final String ADMIN = "admin " + FLEET_ADMIN;
    private static final String WRITE = "write " + ADMIN;
    private static final String READ = "read " + WRITE;
    private static final String MONITOR = "monitor " + READ;
    private static final String ANY_ROLE = "other-admin " + MONITOR;

    /** Responses, and the packets that need a member's handshake. */
    private static final String NOT_FROM_CLIENTS = """
            Raft Mux Quiesce Quiesced Wake Join Registered Checksums SnapshotQuery SnapshotRead ReadStored TermQuery
            SessionOpened Appended CommandResults ResultChunk AppendRefused Refused ReadIndexReply QueryReply QueryChunk
            QueryNull QueryThrew QueryHalted Joining Reconfigured Done Left Transferred StatusReply TailEntries TailEnd
            SnapshotOffer SnapshotPiece ExportOpened ExportChunk Compacted CompactReply Stored TermReply
            """;

    private static final String GROUP = "team-a-1";
    private static final ClusterId NO_CLUSTER = new ClusterId(7, 7);
    private static final MemberId NO_MEMBER = new MemberId(7, 7);
    private static final Hello CLIENT = Hello.client(ClusterId.UNKNOWN);

    /** Follows each packet to a member, because not all have a response. A denial arrives before this one's response. */
    private static final Packet.Status MARKER = new Packet.Status(999, false);

    /** Maps each packet, request or command to the callers that may send it. */
    private final Map<Object, String> rows = new LinkedHashMap<>();

    private GuardedServers servers;

    @BeforeEach
    void open(@TempDir Path folder) {
        servers = new GuardedServers(folder);
    }

    @AfterEach
    void close() {
        servers.close();
    }

    /** The quick case, which every build runs: one packet for each role, and a row for every type of packet. */
    @Test
    void eachRoleAdmitsItsOwnPacketsAndNoneOfAHigherRole() {
        String address = servers.member(POLICY.replace("GROUPS", "*")).self().address();
        addMemberPackets();
        assertRowsCover(Packet.class);

        Set<Class<?>> onePerRole =
                Set.of(Packet.Status.class, Packet.ReadIndex.class, Packet.Append.class, Packet.Compact.class);
        rows.keySet().removeIf(packet -> !onePerRole.contains(packet.getClass()));
        rows.values().removeIf(NO_CLIENT::equals);

        assertThat(rows.values()).contains(MONITOR, READ, WRITE, ADMIN);
        assertRows((caller, row) -> memberAdmits(servers.network(caller), address, (Packet) row));
    }

    @Test
    @Tag("slow")
    void eachPacketToAMemberNeedsItsRole() {
        String address = servers.member(POLICY.replace("GROUPS", "*")).self().address();
        addMemberPackets();

        assertRowsCover(Packet.class);
        // Each attempt costs a TLS handshake here. The hosted group's test sends the rest through the same check.
        rows.entrySet().removeIf(row -> row.getValue().equals(NO_CLIENT) && !(row.getKey() instanceof Packet.Mux));
        assertRows((caller, row) -> memberAdmits(servers.network(caller), address, (Packet) row));
    }

    @Test
    @Tag("slow")
    void eachPacketToAHostedGroupNeedsItsRole() {
        String address = startFleet();
        addMemberPackets();
        rows.keySet().removeIf(Packet.Mux.class::isInstance); // a channel cannot send it

        assertRows((caller, row) -> memberAdmits(servers.channels(caller, GROUP), address, (Packet) row));
    }

    @Test
    @Tag("slow")
    void onlyMembersReachTheMetadataGroup() {
        String address = startFleet();
        rows.put(new Packet.Status(1, false), MEMBER);

        assertRows((caller, row) -> memberAdmits(servers.channels(caller, GroupNames.METADATA), address, (Packet) row));
    }

    @Test
    @Tag("slow")
    void eachRequestToAHostNeedsItsRole() {
        String address = startFleet();
        HostInfo host =
                servers.requests("ops").call(address, new Request.Describe()).join();
        addHostPackets();
        addRequests(host);
        addCommands(host);

        Stream.of(HostPacket.class, Request.class, Command.OfClient.class).forEach(this::assertRowsCover);
        assertRows((caller, row) -> hostAdmits(caller, address, row));
    }

    private String startFleet() {
        Host host = servers.host(POLICY.replace("GROUPS", "team-a-*/*"));
        servers.connect("ops", List.of(host)).groups().create(List.of(GROUP), 1);
        return host.address();
    }

    private void addMemberPackets() {
        Set<String> forbidden = Set.of(NOT_FROM_CLIENTS.split("\\s+"));
        Map<Class<?>, Packet> samples = new LinkedHashMap<>();
        Samples.packets().values().forEach(sample -> samples.put(sample.getClass(), sample));
        for (Packet sample : samples.values()) {
            String type = sample.getClass().getSimpleName();
            if (sample instanceof HostPacket || forbidden.contains(type)) {
                rows.put(sample, NO_CLIENT);
            }
        }
        byte[] word = {'a'};
        rows.put(new Packet.Status(1, false), MONITOR);
        rows.put(new Packet.ReadIndex(1, false, false), READ);
        rows.put(new Packet.Query(1, WordCount.TYPE.id(), Packet.Query.Freshness.LOCAL, word), READ);
        rows.put(new Packet.OpenSession(1, 5, null, 60_000, false), READ);
        // Only a member may forward a request to open its own session.
        rows.put(new Packet.OpenSession(1, 5, NO_MEMBER, 0, true), NO_CLIENT);
        rows.put(new Packet.CloseSession(5, 1, false), READ);
        rows.put(new Packet.Tail(1, 1, false, 1_024), READ);
        rows.put(new Packet.TailCredit(1, 1_024), READ);
        rows.put(new Packet.TailCancel(1), READ);
        rows.put(new Packet.ExportOpen(1, true), READ);
        rows.put(new Packet.ExportRead(1), READ);
        rows.put(new Packet.ExportEntries(1, 1, 1), READ);
        rows.put(new Packet.Append(5, 1, 1, false, WordCount.TYPE.id(), List.of(word)), WRITE);
        rows.put(new Packet.Append(5, 1, 1, false, 0, List.of(word)), WRITE);
        // Only a member may forward an append.
        rows.put(new Packet.Append(5, 1, 1, true, 0, List.of(word)), NO_CLIENT);
        rows.put(new Packet.Reconfigure(1, Reconfiguration.of(new Change.Remove(NO_MEMBER)), false), ADMIN);
        rows.put(new Packet.Reconfigure(1, Reconfiguration.of(new Change.Remove(NO_MEMBER)), true), ADMIN);
        rows.put(new Packet.Transfer(1, NO_MEMBER, false), ADMIN);
        rows.put(new Packet.SettleAlarm(1, null, false, false), ADMIN);
        rows.put(new Packet.Retire(1, "absent", false), ADMIN);
        rows.put(new Packet.Skip(1, 1), ADMIN);
        rows.put(new Packet.ForceSkip(1, 1), ADMIN);
        rows.put(new Packet.PostponeDeadline(1, 1, 1), ADMIN);
        rows.put(new Packet.Compact(1, 0), ADMIN);
        rows.put(new Packet.Leave(1), ADMIN);
    }

    private void addHostPackets() {
        rows.put(new HostPacket.FleetMessage(ByteBuffer.allocate(8_192)), ANY_ROLE);
        rows.put(new HostPacket.Upload(-1, 1, ByteBuffer.allocate(1)), FLEET_ADMIN);
        rows.put(HostPacket.Operated.DONE, NO_CLIENT);
        for (Operation operation : Operation.values()) {
            rows.put(operate(operation), operation == Operation.RESTORE ? FLEET_ADMIN : ADMIN);
        }
    }

    private Operate operate(Operation operation) {
        int uniqueId = rows.size();
        return new Operate(uniqueId, operation, "team-a-" + uniqueId, NO_CLUSTER, NO_MEMBER, List.of());
    }

    private void addRequests(HostInfo host) {
        rows.put(new Request.Describe(), ANY_ROLE);
        rows.put(new Request.Read("", 10), ANY_ROLE);
        rows.put(new Request.ListTrash(), ANY_ROLE);
        rows.put(new Request.Inspect(List.of(), ""), ANY_ROLE);
        rows.put(new Request.Inspect(List.of(GROUP), ""), MONITOR);
        rows.put(new Request.Inspect(List.of(GroupNames.METADATA), ""), FLEET_ADMIN);
        rows.put(new Request.Find(GROUP), MONITOR);
        rows.put(new Request.Wake(GROUP), MONITOR);
        rows.put(new Request.Follow(1, Optional.empty(), 0), MONITOR);
        rows.put(new Request.Keep(-1), FLEET_ADMIN);
        rows.put(new Request.Untrash(GROUP, NO_CLUSTER), ADMIN);
        rows.put(new Request.Commit(new Command.Cancel(1)), ADMIN);
        rows.put(new Request.Unfence(NO_MEMBER), FLEET_ADMIN);
        rows.put(new Request.GiveUpOld(NO_MEMBER), FLEET_ADMIN);
        rows.put(new Request.DismissAlarm(), FLEET_ADMIN);
        rows.put(new Request.Bootstrap(NO_CLUSTER, List.of()), FLEET_ADMIN);
        rows.put(new Request.Enrol(host), FLEET_ADMIN);
        rows.put(new Request.Introduce(host), MEMBER);
        rows.put(new Request.Step(NO_CLUSTER, 1, operate(Operation.LEAD)), MEMBER);
        rows.put(new Request.Merge(NO_CLUSTER, new Command.Dissolve(host.lineage(), Set.of())), MEMBER);
        rows.put(new Request.Cede(NO_CLUSTER, host.lineage()), MEMBER);
        rows.put(new Request.Export(true), MEMBER);
        rows.put(new Request.Screen(), MEMBER);
        rows.put(new Request.Supersede(List.of(), Optional.empty()), MEMBER);
    }

    private void addCommands(HostInfo host) {
        rows.put(new Command.Cancel(1), ADMIN);
        rows.put(new Command.Adopt(GROUP, NO_CLUSTER), ADMIN);
        rows.put(new Command.Assign(GROUP, NO_CLUSTER, Set.of()), ADMIN);
        rows.put(new Command.Undrain(host.address()), FLEET_ADMIN);
        rows.put(new Command.Expect(host.address(), host.id()), FLEET_ADMIN);
        rows.put(new Command.RemoveHost("absent:1"), FLEET_ADMIN);
        rows.put(new Command.Invite(host.address(), host.fleet()), FLEET_ADMIN);
        rows.put(new Command.MarkCopy(NO_CLUSTER, true), MEMBER);
        List<String> hosts = List.of(host.address());
        for (Goal.Kind kind : Goal.Kind.values()) {
            String allowed = switch (kind) {
                case CREATE, ENSURE, DELETE, DELETE_CLUSTER -> ADMIN;
                case RESTORE, DRAIN, REBALANCE, REPLACE -> FLEET_ADMIN;
            };
            addGoal(Goal.creation(kind, List.of("team-a-new"), 1), allowed);
        }
        addGoal(Goal.deletion(List.of("team-a-new", "team-b-new")), FLEET_ADMIN);
        addGoal(Goal.deletion(List.of()), FLEET_ADMIN);
        addGoal(new Goal(Goal.Kind.ENSURE, Set.of(GROUP), 1, Map.of(), Set.of(), hosts, 1), FLEET_ADMIN);
        rows.put(new Command.Submit(1_000, Goal.deletion(List.of("team-a-new"))), FLEET_ADMIN);
    }

    private void addGoal(Goal goal, String allowed) {
        long uniqueToken = -rows.size();
        rows.put(new Command.Submit(uniqueToken, goal), allowed);
    }

    private void assertRowsCover(Class<?> type) {
        if (type.isSealed()) {
            Stream.of(type.getPermittedSubclasses()).forEach(this::assertRowsCover);
        } else if (!type.equals(Packet.Sql.class)) { // the driver decides on those: see its ClientAccessTest
            assertThat(rows.keySet().stream().anyMatch(type::isInstance))
                    .as("%s has a row", type)
                    .isTrue();
        }
    }

    private void assertRows(BiFunction<String, Object, Boolean> admits) {
        List<String> mismatches = new ArrayList<>();
        rows.forEach((row, expected) -> {
            String admitted = admittedCallers(row, admits);
            if (!admitted.equals(expected)) {
                mismatches.add(row + " admits [" + admitted + "], not [" + expected + "]");
            }
        });
        assertThat(mismatches).isEmpty();
    }

    private static String admittedCallers(Object row, BiFunction<String, Object, Boolean> admits) {
        List<String> admitted = new ArrayList<>();
        for (String caller : CALLERS) {
            boolean isAdmitted = admits.apply(caller, row);
            if (isAdmitted) {
                admitted.add(caller);
            }
        }
        return String.join(" ", admitted);
    }

    private static boolean memberAdmits(Transport transport, String address, Packet packet) {
        Predicate<Packet> decides = response -> isDenial(response) || answersMarker(response);
        Object first = GuardedServers.exchange(transport, address, CLIENT, decides, packet, MARKER);
        return first instanceof Packet response && answersMarker(response);
    }

    private static boolean answersMarker(Packet response) {
        return (response instanceof Packet.StatusReply status && status.requestId() == MARKER.requestId())
                || (response instanceof Packet.Refused refused && refused.requestId() == MARKER.requestId());
    }

    private static boolean isDenial(Packet response) {
        Packet.Refusal.Code denied = Packet.Refusal.Code.DENIED;
        return (response instanceof Packet.Refused refused && refused.refusal().code() == denied)
                || (response instanceof Packet.AppendRefused append
                        && append.refusal().code() == denied);
    }

    private boolean hostAdmits(String caller, String address, Object row) {
        if (row instanceof Command.OfClient command) {
            return hostAdmits(caller, address, new Request.Commit(command));
        }
        Packet packet =
                row instanceof Request<?> request ? new HostPacket.FleetMessage(request.encode()) : (Packet) row;
        Transport admin = servers.channels(caller, Multiplexer.ADMIN);
        Object response = GuardedServers.exchange(admin, address, CLIENT, any -> true, packet);
        boolean isDenied = response instanceof HostPacket.Operated outcome
                && outcome.exception().equals(AccessDeniedException.class.getName());
        return response instanceof Packet && !isDenied;
    }
}
