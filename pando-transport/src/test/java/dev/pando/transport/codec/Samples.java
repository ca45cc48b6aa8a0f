package dev.pando.transport.codec;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.StoredLog;
import dev.pando.core.configuration.CatalogEntry;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.core.membership.Server;
import dev.pando.core.message.Message;
import dev.pando.transport.Hello;
import dev.pando.transport.HostPacket;
import dev.pando.transport.MuxMessage;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Samples of every packet and handshake message. Their names are the keys of the golden files. */
public final class Samples {
    static final long GROUP = 0x0102030405060708L;

    private static final MemberId A = new MemberId(0xa1a2a3a4a5a6a7a8L, 0xa9aaabacadaeafa0L);
    private static final MemberId B = new MemberId(0xb1b2b3b4b5b6b7b8L, 0xb9babbbcbdbebfb0L);
    private static final ClusterId CLUSTER = new ClusterId(0xc1c2c3c4c5c6c7c8L, 0xc9cacbcccdcecfc0L);
    private static final long SESSION = 0xf1f2f3f4f5f6f7f8L;

    private Samples() {}

    static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static LogEntry entry(long index, Proposal proposal) {
        return LogEntry.encode(GROUP, index, 6, 1_234, proposal);
    }

    /** Entries 11 to 13. */
    static List<LogEntry> entries() {
        return List.of(
                entry(11, Proposal.noop()),
                entry(12, new Proposal(EntryKind.DATA, SESSION, 9, 0x0102, utf8("hello, world"))),
                entry(13, new Proposal(EntryKind.SESSION, SESSION, 0, 0, utf8("s"))));
    }

    public static Map<String, Packet> packets() {
        Map<String, Packet> samples = levelOnePackets();
        samples.putAll(levelTwoPackets());
        samples.put("SettleAlarm", new Packet.SettleAlarm(21, new MemberId(1, 2), false, true));
        samples.put("ForceSkip", new Packet.ForceSkip(21, 14));
        samples.put("PostponeDeadline", new Packet.PostponeDeadline(21, 14, 1_000));
        return samples;
    }

    static Map<String, Packet> levelTwoPackets() {
        Packet.MachineRef map = new Packet.MachineRef("users", "pando/map");
        Packet.MachineRef own = new Packet.MachineRef("zähler", "");
        Server joiner = new Server(A, "host:10240");
        Configuration catalog = Configuration.of(new Server(A, "a:1"))
                .atLevel(2)
                .withMachines(
                        List.of(new CatalogEntry("users", "pando/map", false), new CatalogEntry("zähler", "", true)));
        Map<String, Packet> samples = new LinkedHashMap<>();
        samples.put("Append-target", new Packet.Append(SESSION, 8, 9, false, 258, List.of(utf8("one")), map));
        Packet.Append.Timeouts timeouts = new Packet.Append.Timeouts(9, List.of(2000, Packet.Append.Timeouts.NONE));
        samples.put(
                "Append-timeouts",
                new Packet.Append(SESSION, 8, 9, true, 258, List.of(utf8("one"), utf8("")), map, timeouts));
        Packet.Append.Timeouts givenUp = new Packet.Append.Timeouts(9, List.of(0));
        samples.put("Append-given-up", new Packet.Append(SESSION, 8, 0, false, 0, List.of(), null, givenUp));
        samples.put("Query-target", new Packet.Query(21, 258, Packet.Query.Freshness.LEASE, utf8("key"), own));
        samples.put(
                "Query-wait", new Packet.Query(21, 258, Packet.Query.Freshness.LEASE, utf8("key"), own, true, 1000));
        samples.put("Join-machines", new Packet.Join(21, joiner, false, null, 2, false, List.of(map, own)));
        Server witness = new Server(A, "w:1", true);
        samples.put("Join-witness", new Packet.Join(21, witness, false, null, 4, false, List.of()));
        samples.put(
                "Reconfigure-witness",
                new Packet.Reconfigure(
                        21, Reconfiguration.of(new Change.AddLearner(witness), new Change.AddReplica(witness)), false));
        samples.put("Join-raw", new Packet.Join(21, joiner, false, null, 2, false, List.of()));
        samples.put(
                "StatusReply-machines",
                status(List.of(
                        new Packet.MachineStatus(map, "running", 0, ""),
                        new Packet.MachineStatus(own, "halted", 9, "it threw"))));
        samples.put(
                "CommandResults-failures",
                new Packet.CommandResults(SESSION, 9, List.of(utf8("\2unknown"), utf8("\3\0\0\0\0\0\0\0\16halted"))));
        samples.put("Reconfigured-catalog", new Packet.Reconfigured(21, 15, catalog));
        samples.put("SnapshotOffer-catalog", offer(catalog));
        samples.put("Registered", new Packet.Registered(List.of(map, own)));
        Packet.MachineRef versioned = new Packet.MachineRef(own.name(), own.kind(), 2);
        samples.put("Registered-versions", new Packet.Registered(List.of(map, versioned)));
        samples.put(
                "StatusReply-versions",
                status(List.of(
                        new Packet.MachineStatus(map, "running", 0, ""),
                        new Packet.MachineStatus(versioned, "halted", 9, "it threw", 1, List.of(B)))));
        samples.put("Registered-none", new Packet.Registered(List.of()));
        samples.put(
                "Checksums",
                new Packet.Checksums(
                        "users",
                        -2,
                        true,
                        List.of(new Packet.Checkpoint(14, 5, 5), new Packet.Checkpoint(15, -7, -2))));
        samples.put("Skip", new Packet.Skip(21, 14));
        samples.put("Retire", new Packet.Retire(21, "users", true));
        samples.put("Done", new Packet.Done(21));
        samples.put("CloseSession", new Packet.CloseSession(SESSION, 8, true));
        SnapshotPoint exported = offer(Configuration.of(new Server(A, "a:1"))).point();
        samples.put("ExportOpen", new Packet.ExportOpen(21, true));
        samples.put("ExportOpened", new Packet.ExportOpened(21, exported, 0x0405060708090a0bL, true));
        samples.put("ExportRead", new Packet.ExportRead(21));
        samples.put("ExportChunk", new Packet.ExportChunk(21, ByteBuffer.wrap(utf8("part"))));
        samples.put("ExportEntries", new Packet.ExportEntries(21, 11, 13));
        samples.put(
                "AppendRequest-lease-free",
                new Packet.Raft(new Message.AppendRequest(A, B, 7, 0, 0, List.of(), 9, 0x1112, true)));
        samples.put("Compacted", new Packet.Compacted(21, 14, "gone"));
        samples.put("Compacted-first", new Packet.Compacted(21, 14, "gone", 9));
        samples.putAll(hostPackets());
        muxMessages().forEach((name, message) -> samples.put("Mux-" + name, new Packet.Mux(message)));
        samples.put("Compact", new Packet.Compact(21, 14));
        samples.put("CompactReply", new Packet.CompactReply(21, 9, 14, 4_096));
        samples.put("Quiesce", new Packet.Quiesce(7, 14));
        samples.put("Quiesced", new Packet.Quiesced(7, 14));
        samples.put("Wake", new Packet.Wake());
        samples.put("ResultChunk", new Packet.ResultChunk(SESSION, 9, 70_000, 65_536, utf8("part")));
        samples.put("QueryChunk", new Packet.QueryChunk(21, 70_000, 32_768, ByteBuffer.wrap(utf8("part"))));
        samples.put("QueryNull", new Packet.QueryNull(21));
        samples.put("QueryThrew", new Packet.QueryThrew(21, "dev.pando.CompactedException", "gone", 14));
        samples.put("QueryThrew-bare", new Packet.QueryThrew(21, "java.lang.IllegalStateException", null, 0));
        samples.put("QueryHalted", new Packet.QueryHalted(21, 14, "it threw"));
        return samples;
    }

    private static Map<String, MuxMessage> muxMessages() {
        Packet carried = new Packet.TailEntries(21, entries());
        int carriedBytes = (int) FrameCodec.length(carried) - FrameCodec.LENGTH_BYTES;
        Map<String, MuxMessage> samples = new LinkedHashMap<>();
        samples.put("Announce", new MuxMessage.Announce("host:10240"));
        samples.put("Open", new MuxMessage.Open(3, "orders-7", ByteBuffer.wrap(utf8("hello"))));
        samples.put("OpenResponse", new MuxMessage.OpenResponse(3, ByteBuffer.wrap(utf8("verdict"))));
        samples.put("Data", new MuxMessage.Data(3, GROUP, carried, carriedBytes));
        samples.put("Chunk", new MuxMessage.Chunk(3, 65_540, ByteBuffer.wrap(utf8("part"))));
        samples.put("Close", new MuxMessage.Close(3));
        samples.put("Credit", new MuxMessage.Credit(3, 1 << 20));
        samples.put("Mark", new MuxMessage.Mark(70_000));
        samples.put("Ack", new MuxMessage.Ack(70_000));
        samples.put("Heartbeat", new MuxMessage.Heartbeat(true));
        return samples;
    }

    private static Map<String, Packet> hostPackets() {
        Map<String, Packet> samples = new LinkedHashMap<>();
        for (HostPacket.Operation operation : HostPacket.Operation.values()) {
            samples.put(
                    "Operate-" + operation, new HostPacket.Operate(21, operation, "g", CLUSTER, A, List.of("b:2"), 9));
        }
        samples.put("Upload", new HostPacket.Upload(21, 258, ByteBuffer.wrap(utf8("one"))));
        samples.put("FleetMessage", new HostPacket.FleetMessage(ByteBuffer.wrap(utf8("one"))));
        samples.put("Operated", new HostPacket.Operated("dev.pando.JoinException", "gone"));
        return samples;
    }

    static Packet.StatusReply status(List<Packet.MachineStatus> details) {
        Packet.MachinesStatus machines = new Packet.MachinesStatus(11, 9, "it threw", details);
        return new Packet.StatusReply(
                21, CLUSTER, A, 7, B, 12, 11, 13, true, 10, 2, List.of(), machines, "", Packet.Vitals.NONE);
    }

    static Packet.SnapshotOffer offer(Configuration configuration) {
        SnapshotPoint point =
                new SnapshotPoint(15, 6, 0x0203, new StoredLog.ConfigurationAt(14, configuration), List.of(B));
        return new Packet.SnapshotOffer(21, point, 0x0405060708090a0bL, 70_000);
    }

    private static Map<String, Packet> levelOnePackets() {
        Map<String, Packet> samples = new LinkedHashMap<>();
        samples.put("VoteRequest", new Packet.Raft(new Message.VoteRequest(A, B, 7, 13, 6, true, false)));
        samples.put("VoteRequest-transfer", new Packet.Raft(new Message.VoteRequest(A, B, 7, 13, 6, false, true)));
        samples.put("VoteResponse", new Packet.Raft(new Message.VoteResponse(A, B, 7, true, false)));
        samples.put("VoteResponse-pre", new Packet.Raft(new Message.VoteResponse(A, B, 7, false, true)));
        samples.put(
                "AppendRequest",
                new Packet.Raft(new Message.AppendRequest(A, B, 7, 10, 5, entries(), 9, 0x1112, false)));
        samples.put(
                "AppendRequest-heartbeat",
                new Packet.Raft(new Message.AppendRequest(A, B, 7, 0, 0, List.of(), 9, 0x1112, false)));
        samples.put("AppendResponse", new Packet.Raft(new Message.AppendResponse(A, B, 7, true, 13, 0, 0, 0x1112)));
        samples.put(
                "AppendResponse-rejected",
                new Packet.Raft(new Message.AppendResponse(A, B, 7, false, 13, 12, 4, 0x1112)));
        samples.put("TimeoutNow", new Packet.Raft(new Message.TimeoutNow(A, B, 7)));
        samples.put("Inquiry", new Packet.Raft(new Message.Inquiry(A, B, 7)));
        samples.put("Lacking", new Packet.Raft(new Message.Lacking(A, B, 7, 8)));
        samples.put("Synced", new Packet.Raft(new Message.Synced(A, B, 7, 8, 9)));
        samples.put("Sql", new Packet.Sql(SESSION, Packet.Sql.Kind.CLOSE, 2, utf8("why")));
        samples.put("InstallRequest", new Packet.Raft(new Message.InstallRequest(A, B, 7, 8, A)));
        samples.put("RemovedServer", new Packet.Raft(new Message.Removed(A, B, 7, 14)));
        samples.put("Append-commands", new Packet.Append(SESSION, 8, 9, true, 258, List.of(utf8("one"))));
        samples.put("Append", new Packet.Append(SESSION, 8, 9, true, 0, List.of(utf8("one"), utf8(""), utf8("three"))));
        samples.put("Append-nothing", new Packet.Append(SESSION, 8, 12, false, 0, List.of()));
        samples.put("Appended", new Packet.Appended(SESSION, 9, 3, 12, 6));
        samples.put(
                "AppendRefused",
                new Packet.AppendRefused(
                        SESSION,
                        9,
                        new Packet.Refusal(Packet.Refusal.Code.OUT_OF_SEQUENCE, null, "Expected 4, not 9."),
                        4));
        samples.put("OpenSession", new Packet.OpenSession(21, SESSION, A, 0, true));
        samples.put("OpenSession-client", new Packet.OpenSession(21, SESSION, null, 900_000, false));
        samples.put("SessionOpened", new Packet.SessionOpened(21, SESSION, 8));
        for (Packet.Refusal.Code code : Packet.Refusal.Code.values()) {
            samples.put(
                    "Refused-" + code,
                    new Packet.Refused(21, new Packet.Refusal(code, "host:10240", "Nö, not “now”.")));
        }
        samples.put("CommandResults", new Packet.CommandResults(SESSION, 9, List.of(utf8("\0one"), utf8(""))));
        samples.put("Query", new Packet.Query(21, 258, Packet.Query.Freshness.LINEARIZABLE, utf8("key")));
        samples.put("Query-lease", new Packet.Query(21, 258, Packet.Query.Freshness.LEASE, utf8("key")));
        samples.put("Query-local", new Packet.Query(21, 258, Packet.Query.Freshness.LOCAL, utf8("")));
        samples.put("QueryReply", new Packet.QueryReply(21, utf8("value")));
        samples.put("ReadIndex", new Packet.ReadIndex(21, false, true));
        samples.put("ReadIndex-lease", new Packet.ReadIndex(21, true, false));
        samples.put("ReadIndex-term", new Packet.ReadIndex(21, false, true, 7));
        samples.put("ReadIndexReply", new Packet.ReadIndexReply(21, 13));
        samples.put("Join", new Packet.Join(21, new Server(A, "host:10240"), false, null, 1, false));
        samples.put("Joining", new Packet.Joining(21, CLUSTER, 14));
        samples.put("Join-replica", new Packet.Join(21, new Server(A, "host:10240"), true, B, 2, true));
        samples.put(
                "Reconfigure",
                new Packet.Reconfigure(
                        21,
                        new Reconfiguration(
                                14,
                                List.of(
                                        new Change.AddLearner(new Server(A, "a:1")),
                                        new Change.AddReplica(new Server(B, "b:2")),
                                        new Change.Promote(new MemberId(1, 3)),
                                        new Change.Demote(new MemberId(1, 4)),
                                        new Change.Remove(new MemberId(1, 5))),
                                true),
                        false));
        samples.put("Reconfigure-one", new Packet.Reconfigure(21, Reconfiguration.of(new Change.Remove(A)), true));
        samples.put(
                "Reconfigured",
                new Packet.Reconfigured(
                        21,
                        15,
                        new Configuration(
                                List.of(new Server(A, "a:1"), new Server(B, "b:2")),
                                List.of(),
                                List.of(new Server(new MemberId(1, 2), "c:3")),
                                List.of())));
        samples.put("Leave", new Packet.Leave(21));
        samples.put("Left", new Packet.Left(21));
        samples.put("Transfer", new Packet.Transfer(21, B, true));
        samples.put("Transfer-any", new Packet.Transfer(21, null, false));
        samples.put("Transferred", new Packet.Transferred(21, 8, B));
        samples.put("Transferred-unknown", new Packet.Transferred(21, 8, null));
        samples.put("Status", new Packet.Status(21, true));
        samples.put(
                "StatusReply",
                new Packet.StatusReply(
                        21,
                        CLUSTER,
                        A,
                        7,
                        B,
                        12,
                        11,
                        13,
                        true,
                        10,
                        2,
                        List.of(
                                new Packet.MemberStatus(A, "a:1", "voter", "ok", 13, 250, 700, 3),
                                new Packet.MemberStatus(B, "b:2", "leader", "ok", -1, -1, -1, 0)),
                        new Packet.MachinesStatus(11, 12, "it has no room"),
                        "nobody answers",
                        new Packet.Vitals(
                                Map.of("uptimeMs", 5_000L),
                                List.of(
                                        new Packet.MemberEvent(1, 3_000, "LEADER", 7, B, "B leads"),
                                        new Packet.MemberEvent(2, 4_000, "FAILURE", 7, null, "no room")))));
        samples.put(
                "StatusReply-alone",
                new Packet.StatusReply(
                        21,
                        ClusterId.UNKNOWN,
                        A,
                        0,
                        null,
                        0,
                        0,
                        0,
                        false,
                        0,
                        1,
                        List.of(),
                        null,
                        "",
                        Packet.Vitals.NONE));
        samples.put("Tail", new Packet.Tail(21, 11, true, 1 << 20));
        samples.put("SnapshotQuery", new Packet.SnapshotQuery(21, 14));
        samples.put("SnapshotOffer", offer(Configuration.of(new Server(A, "a:1"))));
        samples.put("SnapshotRead", new Packet.SnapshotRead(21, 0x0405060708090a0bL, 65_536, 4_464));
        samples.put(
                "SnapshotPiece",
                new Packet.SnapshotPiece(21, 0x0405060708090a0bL, 65_536, ByteBuffer.wrap(utf8("piece"))));
        samples.put("TailCredit", new Packet.TailCredit(21, 65_536));
        samples.put("TailCancel", new Packet.TailCancel(21));
        samples.put("TailEntries", new Packet.TailEntries(21, entries()));
        samples.put("TailEnd", new Packet.TailEnd(21, 13));
        samples.put("ReadStored", new Packet.ReadStored(21, 11, 13));
        samples.put("Stored", new Packet.Stored(21, 5, entries(), 13, 6));
        samples.put("TermQuery", new Packet.TermQuery(21));
        samples.put(
                "TermReply",
                new Packet.TermReply(21, 6, true, 13, 12, 11, 1, List.of(new Server(A, "a:1"), new Server(B, "b:2"))));
        return samples;
    }

    static Map<String, Hello> hellos() {
        Map<String, Hello> samples = new LinkedHashMap<>();
        samples.put("Hello", new Hello(1, 3, CLUSTER, A, B, 1 << 20, 1_000, 77, "", Descent.NONE));
        samples.put("Hello-client", new Hello(1, 1, ClusterId.UNKNOWN, null, null, 0, 0, 0, "", Descent.NONE));
        samples.put("Hello-client-2", new Hello(1, 2, ClusterId.UNKNOWN, null, null, 0, 0, 0, "", Descent.NONE));
        samples.put("Hello-client-3", new Hello(1, 3, ClusterId.UNKNOWN, null, null, 0, 0, 0, "", Descent.NONE));
        samples.put("Hello-client-4", new Hello(1, 4, ClusterId.UNKNOWN, null, null, 0, 0, 0, "", Descent.NONE));
        samples.put("Hello-client-5", new Hello(1, 5, ClusterId.UNKNOWN, null, null, 0, 0, 0, "", Descent.NONE));
        samples.put("Hello-client-6", new Hello(1, 6, ClusterId.UNKNOWN, null, null, 0, 0, 0, "", Descent.NONE));
        samples.put("Hello-client-7", Hello.client(ClusterId.UNKNOWN));
        return samples;
    }

    static Map<String, Verdict> verdicts() {
        Map<String, Verdict> samples = new LinkedHashMap<>();
        samples.put(
                "Welcome",
                new Verdict.Welcome(1, CLUSTER, B, 1 << 20, 78, 9, 0, Descent.NONE, 1 << 20, Optional.empty()));
        samples.put(
                "Welcome-timeout",
                new Verdict.Welcome(2, CLUSTER, B, 1 << 20, 78, 9, 1_000, Descent.NONE, 1 << 20, Optional.empty()));
        for (Verdict.Code code : Verdict.Code.values()) {
            samples.put("Refusal-" + code, new Verdict.Refusal(code, "Cluster 1, not 2."));
        }
        return samples;
    }
}
