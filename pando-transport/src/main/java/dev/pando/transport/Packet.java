package dev.pando.transport;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.core.membership.Server;
import dev.pando.core.message.Message;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A message sent over an open connection.
 *
 * <p>A request carries an id chosen by the sender, which the reply or {@link Refused} echoes. Appends need no id: their
 * session and sequence number identify them on any connection.
 *
 * @apiNote Extension point.
 */
@SuppressWarnings("exports") // a transport only carries packets, so their content may have internal types
public sealed interface Packet {

    // Envelopes

    /** A request to a host as a whole, or its response. */
    sealed interface OfHost extends Packet permits HostPacket {}

    /** A Raft message. */
    record Raft(Message message) implements Packet {}

    /** A message on a link to a host. */
    record Mux(MuxMessage message) implements Packet {}

    // Quiescence

    /**
     * Asks a follower of a hosted group to quiesce. Answered by {@link Quiesced} or {@link Wake}.
     *
     * @param term the sender's term as leader
     * @param index the sender's last index, which is committed
     */
    record Quiesce(long term, long index) implements Packet {}

    /** Confirms a {@link Quiesce}, whose values it repeats: the sender is quiescent. */
    record Quiesced(long term, long index) implements Packet {}

    /** Tells a replica that the sender is not quiescent, so that the receiver must not be either. */
    record Wake() implements Packet {}

    // Sessions and appends

    /**
     * A state machine's name and kind, as a member has registered it or a client means it.
     *
     * @param kind empty if the state machine's type states none
     * @param version the highest version that the member supports; 0 in a client's call
     */
    record MachineRef(String name, String kind, int version) {
        /** The target of a raw append whose sender understands a {@link CommandResults} that rejects it. */
        public static final MachineRef RAW = new MachineRef("", "");

        /** The most state machines in one packet. Their ids are distinct and have 16 bits. */
        public static final int MAX_MACHINES = 0xffff;

        /** Creates a reference at version 0. */
        public MachineRef(String name, String kind) {
            this(name, kind, 0);
        }
    }

    /**
     * Appends payloads under the session's sequence numbers from {@code firstSequence} on. Safe to retry.
     *
     * <p>With no payloads, it renews a client session that would otherwise expire, and the sequence number is ignored.
     * It never opens a session.
     *
     * @param session the session's random id
     * @param opened the index of the entry that opened the session. If a delayed request reopens the same id, that is a
     *     different session, in which these sequence numbers mean nothing
     * @param forwarded whether a member forwards this to the leader for one of its clients; otherwise a member's append
     *     belongs to its own session. A non-leader rejects an append from a member instead of forwarding it again
     * @param machine the state machine that the payloads are commands for, 1 to 65,535; 0 for none
     * @param payloads at most {@link #MAX_PAYLOADS}
     * @param target the state machine that a client means, or null if it is not stated
     * @param timeouts null if they are not stated. An append without payloads that has them only updates those of
     *     commands that were sent before
     */
    record Append(
            long session,
            long opened,
            long firstSequence,
            boolean forwarded,
            int machine,
            List<byte[]> payloads,
            @Nullable MachineRef target,
            @Nullable Timeouts timeouts)
            implements Packet {
        /**
         * How long the callers of consecutive commands still wait.
         *
         * @param remainingMs 0 for a caller that has given up, and {@link #NONE} for one that has stated no timeout
         */
        public record Timeouts(long firstSequence, List<Integer> remainingMs) {
            public static final int NONE = Integer.MAX_VALUE;
        }

        /** Creates an append that states no timeouts. */
        public Append(
                long session,
                long opened,
                long firstSequence,
                boolean forwarded,
                int machine,
                List<byte[]> payloads,
                @Nullable MachineRef target) {
            this(session, opened, firstSequence, forwarded, machine, payloads, target, null);
        }

        /** Creates an append that does not state its target. */
        public Append(
                long session, long opened, long firstSequence, boolean forwarded, int machine, List<byte[]> payloads) {
            this(session, opened, firstSequence, forwarded, machine, payloads, null);
        }

        /** The most payloads in one packet. Limited because small payloads take more memory than wire bytes. */
        public static final int MAX_PAYLOADS = 1 << 18;
    }

    /**
     * Opens a session. Safe to retry. Answered by {@link SessionOpened} or {@link Refused}; if {@code forwarded}, only
     * by {@link Refused}, since the sender sees the entry when it is applied.
     *
     * @param owner the member whose local callers use the session, or null for a client session
     * @param ttlMs the replicated time after its latest entry at which a client session expires; the leader clamps it.
     *     0 for a member's session, which lasts as long as the membership
     */
    record OpenSession(
            long requestId, long session, @Nullable MemberId owner, long ttlMs, boolean forwarded) implements Packet {}

    /**
     * Confirms that a session is open. Its first sequence number is 1.
     *
     * @param index the index of the entry that opened it, which the session's appends must cite
     */
    record SessionOpened(long requestId, long session, long index) implements Packet {}

    /**
     * Ends a client session. Safe to retry. Answered by {@link AppendRefused}, whose code is {@code NO_SESSION} once
     * the session has ended.
     *
     * @param opened the index of the entry that opened the session
     */
    record CloseSession(long session, long opened, boolean forwarded) implements Packet {}

    /**
     * Confirms that appends are committed: {@code count} sequence numbers from {@code firstSequence} on received
     * consecutive indexes from {@code firstIndex} on, all in this term. A count of 0 means that the entry at
     * {@code firstIndex} renewed the session.
     */
    record Appended(long session, long firstSequence, int count, long firstIndex, long term) implements Packet {}

    /**
     * The results of a client session's commands, with consecutive sequence numbers from {@code firstSequence} on,
     * which the sender's state machines have applied. Sent instead of {@link Appended} for commands.
     *
     * @param outcomes each command's result or rejection; at most {@link #MAX_OUTCOMES}, encoded as members store them
     *     for retries: the first byte says whether a result or a rejection reason follows. An outcome is empty if it is
     *     no longer known or too large
     */
    record CommandResults(long session, long firstSequence, List<byte[]> outcomes) implements Packet {
        /** The most command results or rejections in one packet. */
        public static final int MAX_OUTCOMES = 1 << 12;
    }

    /**
     * A part of one large outcome, sent instead of {@link CommandResults} to a client that states its commands'
     * targets. An outcome's chunks are sent in order, with no other chunk between them.
     *
     * @param totalBytes the size of the whole outcome
     * @param offset the position of these bytes in the outcome
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record ResultChunk(long session, long sequence, int totalBytes, int offset, byte[] bytes) implements Packet {}

    /**
     * A frame of a JDBC client's session, in either direction. Only the JDBC driver interprets it. Needs a connection
     * of protocol level 7.
     *
     * @param session chosen by the client, and unique on its connection
     * @param number its meaning depends on the kind
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Sql(long session, Kind kind, long number, byte[] bytes) implements Packet {
        /** The most bytes in one frame. */
        public static final int MAX_BYTES = 32 << 10;

        /** The position of a constant is its code on the wire. */
        public enum Kind {
            /** Begins a session. The member responds with {@link #CREDIT} or {@link #CLOSE}. */
            OPEN,
            /** Carries the next bytes of the requests or of the responses. */
            DATA,
            /** Allows the receiver to send a further number of bytes. */
            CREDIT,
            /** Cancels the call with this number. */
            CANCEL,
            /** Reports that the thread of the call with this number was interrupted. */
            INTERRUPT,
            /** Reports that the application is still working in its transaction. */
            TOUCH,
            /** Ends a session. The number classifies the reason, and the bytes state it in UTF-8. */
            CLOSE
        }
    }

    /**
     * Reports that the sender rejected a session's appends from {@code firstSequence} on. A nonzero
     * {@code firstSequence} is that of one {@link Append}, which gets at most one such rejection. Clients rely on this
     * to prove that a payload never entered the log.
     *
     * @param expected the sequence number that the sender expects next, or 0 if the order is not the problem. In a
     *     denial, the sequence number of the first denied payload, or 0 if all are denied
     */
    record AppendRefused(long session, long firstSequence, Refusal refusal, long expected) implements Packet {}

    // Rejections

    /** Reports that a request was rejected and will not take effect. */
    record Refused(long requestId, Refusal refusal) implements Packet {}

    /**
     * The reason for a rejection.
     *
     * @param leader the address of the presumed leader, or null if unknown
     * @param detail a human-readable explanation
     */
    record Refusal(Code code, @Nullable String leader, String detail) {
        /** The rejection code. Each constant has a fixed number in the wire protocol. */
        public enum Code {
            /** The member is not the leader. Send the request to the leader. */
            NOT_LEADER,
            /** There is currently no leader. Retry. */
            NO_LEADER,
            /** The member cannot take the request now. Retry. */
            BUSY,
            /** The sequence number is not the session's next. */
            OUT_OF_SEQUENCE,
            /** The session does not exist, or no longer does. */
            NO_SESSION,
            /** The request is invalid or not allowed. Retrying does not help. */
            INVALID,
            /** The member is closing or has failed. */
            CLOSED,
            /** The change was based on a configuration that is no longer current. */
            STALE,
            /** A state machine has halted on the member; it may still run on another. */
            HALTED,
            /** The caller lacks a role. Retrying does not help. */
            DENIED
        }
    }

    // Reads

    /**
     * Asks which index must be applied for a read to be linearizable. Answered by {@link ReadIndexReply}.
     *
     * @param leaseSuffices whether a leader that holds a lease may respond without contacting a quorum (§6.4.1)
     * @param term the term of the member that has forwarded the request, or 0 if it states none
     */
    record ReadIndex(long requestId, boolean leaseSuffices, boolean forwarded, long term) implements Packet {
        /** Creates a request that states no term. */
        public ReadIndex(long requestId, boolean leaseSuffices, boolean forwarded) {
            this(requestId, leaseSuffices, forwarded, 0);
        }
    }

    record ReadIndexReply(long requestId, long index) implements Packet {}

    /**
     * A read-only query to one of the receiver's state machines. Answered by {@link QueryReply} or {@link Refused};
     * if it states its target, also by {@link QueryChunk}, {@link QueryNull}, {@link QueryThrew} or
     * {@link QueryHalted}.
     *
     * @param machine the state machine's number, 1 to 65,535
     * @param freshness the required consistency
     * @param query the query, encoded by the state machine's command codec
     * @param target the state machine that the client means, or null if it is not stated
     * @param isTyped whether the query is of the state machine's separate query type instead. Needs a target
     * @param waitMs how long the receiver runs the query again after each change, for as long as its result is null; 0
     *     to 65,535. Above 0, it needs a target
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Query(
            long requestId,
            int machine,
            Freshness freshness,
            byte[] query,
            @Nullable MachineRef target,
            boolean isTyped,
            int waitMs)
            implements Packet {
        /** Creates a query of the command type that does not wait. */
        public Query(long requestId, int machine, Freshness freshness, byte[] query, @Nullable MachineRef target) {
            this(requestId, machine, freshness, query, target, false, 0);
        }

        /** Creates a query that does not state its target. */
        public Query(long requestId, int machine, Freshness freshness, byte[] query) {
            this(requestId, machine, freshness, query, null);
        }

        /** Returns the maximum size of a query and of its result. */
        public static int maxBytes(int maxEntryBytes) {
            return maxEntryBytes + QueryReply.MAX_BYTES;
        }

        /** The consistency of a query. */
        public enum Freshness {
            /** The query sees everything committed before it was sent. */
            LINEARIZABLE,
            /** The query sees whatever the receiver has applied. */
            LOCAL,
            /** Like {@link #LINEARIZABLE}, but the leader may rely on its lease (§6.4.1). */
            LEASE
        }
    }

    /** @param result encoded by the state machine's result codec; at most {@link #MAX_BYTES} */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record QueryReply(long requestId, byte[] result) implements Packet {
        /** The maximum size of the result of one query or command. */
        public static final int MAX_BYTES = 4 << 20;
    }

    /**
     * A chunk of a large query result. Chunks are sent in order, so a client on a slow link sees progress.
     *
     * @param totalBytes the size of the whole result; at most {@link Query#maxBytes}
     * @param bytes must not change; read it through a {@linkplain ByteBuffer#duplicate duplicate}
     */
    record QueryChunk(long requestId, int totalBytes, int offset, ByteBuffer bytes) implements Packet {}

    /** Reports that a query returned null. */
    record QueryNull(long requestId) implements Packet {}

    /**
     * Reports that a query or a codec threw an exception. Retrying does not help.
     *
     * @param exception the exception's class name
     * @param index the log index that the exception carries, or 0
     */
    record QueryThrew(
            long requestId, String exception, @Nullable String message, long index) implements Packet {}

    /** Reports that the queried state machine has halted at an index on the sender. */
    record QueryHalted(long requestId, long index, String detail) implements Packet {}

    // Joining and reconfiguration

    /**
     * Asks to add a server to the cluster. Safe to retry. Answered by {@link Joining}.
     *
     * @param isReplica whether it joins as a non-voting read replica
     * @param replaced the member that it replaces because that member's disk is lost, or null
     * @param highestLevel the highest protocol level that the server supports
     * @param machines the state machines that the server has registered, or null if they are not stated
     */
    record Join(
            long requestId,
            Server server,
            boolean isReplica,
            @Nullable MemberId replaced,
            int highestLevel,
            boolean forwarded,
            @Nullable List<MachineRef> machines)
            implements Packet {
        /** Creates a request that does not state the server's state machines. */
        public Join(
                long requestId,
                Server server,
                boolean isReplica,
                @Nullable MemberId replaced,
                int highestLevel,
                boolean forwarded) {
            this(requestId, server, isReplica, replaced, highestLevel, forwarded, null);
        }
    }

    /** Confirms that the server is a learner, replica or voter as of the committed configuration at {@code index}. */
    record Joining(long requestId, ClusterId cluster, long index) implements Packet {}

    /** Changes the membership. Safe to retry. Answered by {@link Reconfigured}. */
    record Reconfigure(long requestId, Reconfiguration reconfiguration, boolean forwarded) implements Packet {}

    /** Confirms that the committed configuration at {@code index} contains the requested change. */
    record Reconfigured(long requestId, long index, Configuration configuration) implements Packet {}

    // State machines

    /**
     * States the sender's state machines. A member sends it first on each connection that it opens to another.
     */
    record Registered(List<MachineRef> machines) implements Packet {}

    /**
     * Checksums of a state machine's command results, for another member to compare with its own. Has no response.
     *
     * @param instance identifies the sender's instance of the state machine. The sums start at 0 with each instance
     * @param isFromStart whether the checkpoints begin at the instance's first command, rather than after those sent
     * @param checkpoints in index order
     */
    record Checksums(String machine, long instance, boolean isFromStart, List<Checkpoint> checkpoints)
            implements Packet {
        public static final int MAX_CHECKPOINTS = 512;
    }

    /**
     * A state machine's rolling checksum at the command with this index.
     *
     * @param result the checksum of that command's index and result
     * @param sum the sum of these checksums, up to and including that command
     */
    record Checkpoint(long index, long result, long sum) {}

    /**
     * Skips the entry at which a state machine has halted. Safe to retry. Answered by {@link Done} or {@link Refused}.
     */
    record Skip(long requestId, long index) implements Packet {}

    /** Like {@link Skip}, but also if a restarted member may have applied the entry. */
    record ForceSkip(long requestId, long index) implements Packet {}

    /** Like {@link Skip}, but postpones the deadline that has failed at the entry. */
    record PostponeDeadline(long requestId, long index, long delayMs) implements Packet {}

    /** Retires a state machine. Safe to retry. Answered by {@link Done} or {@link Refused}. */
    record Retire(long requestId, String machine, boolean forwarded) implements Packet {}

    /**
     * Settles an alarm: replaces a member's state, gives up an old cluster, or dismisses. Safe to retry. Answered by
     * {@link Done} or {@link Refused}.
     *
     * @param replaced the member whose state is wrong; null for the other two operations
     * @param givesUpOld whether to give up the clusters from which the receiver's cluster was recovered
     */
    record SettleAlarm(long requestId, @Nullable MemberId replaced, boolean givesUpOld, boolean forwarded)
            implements Packet {}

    /** Confirms that a request has taken effect. */
    record Done(long requestId) implements Packet {}

    // Leaving and leadership transfer

    /** Asks the receiver to leave its cluster and stop. Answered by {@link Left} once it has left. */
    record Leave(long requestId) implements Packet {}

    record Left(long requestId) implements Packet {}

    /**
     * Transfers leadership (§3.10). Answered by {@link Transferred} if the transfer succeeded or its result is unknown,
     * and by {@link Refused} if it failed. Safe to retry with a target; without one, a retry may transfer leadership
     * again.
     *
     * @param target the new leader, or null for the most up-to-date other voter
     */
    record Transfer(long requestId, @Nullable MemberId target, boolean forwarded) implements Packet {}

    /**
     * Reports the end of a leadership transfer.
     *
     * @param term the latest term that the sender knows
     * @param leader the leader of that term, or null if the sender does not know the transfer's result
     */
    record Transferred(long requestId, long term, @Nullable MemberId leader) implements Packet {}

    // Status

    /** Requests the receiver's status. Answered by {@link StatusReply}. */
    record Status(long requestId, boolean forwarded) implements Packet {}

    /**
     * A member's view of its cluster.
     *
     * @param leader the leader, or null if unknown
     * @param canCommit whether an append is expected to commit now
     * @param level the cluster's protocol level
     * @param machines the status of the sender's state machines, or null if it has none
     * @param obstacle why an append would not commit now; empty if it would
     * @param vitals the sender's metrics and recent events
     */
    record StatusReply(
            long requestId,
            ClusterId cluster,
            MemberId self,
            long term,
            @Nullable MemberId leader,
            long commitIndex,
            long appliedIndex,
            long lastIndex,
            boolean canCommit,
            long configurationIndex,
            int level,
            List<MemberStatus> members,
            @Nullable MachinesStatus machines,
            String obstacle,
            Vitals vitals)
            implements Packet {

        /** Returns a copy that answers another request. */
        public StatusReply withRequestId(long id) {
            return with(id, machines, vitals);
        }

        /** Returns a copy with another status of the state machines. */
        public StatusReply withMachines(MachinesStatus others) {
            return with(requestId, others, vitals);
        }

        public StatusReply withEvents(List<MemberEvent> events) {
            return with(requestId, machines, new Vitals(vitals.figures(), events));
        }

        public StatusReply withVitals(Vitals others) {
            return with(requestId, machines, others);
        }

        private StatusReply with(long id, @Nullable MachinesStatus machinesStatus, Vitals newVitals) {
            return new StatusReply(
                    id,
                    cluster,
                    self,
                    term,
                    leader,
                    commitIndex,
                    appliedIndex,
                    lastIndex,
                    canCommit,
                    configurationIndex,
                    level,
                    members,
                    machinesStatus,
                    obstacle,
                    newVitals);
        }
    }

    /**
     * A member's metrics and recent events. They may differ between versions; readers ignore what they do not know.
     *
     * @param figures the metrics by name; at most {@link #MAX_FIGURES}
     * @param events the latest events, oldest first; at most {@link #MAX_EVENTS}
     */
    record Vitals(Map<String, Long> figures, List<MemberEvent> events) {
        public static final int MAX_FIGURES = 1_000;
        public static final int MAX_EVENTS = 1_000;

        /** No metrics and no events. */
        public static final Vitals NONE = new Vitals(Map.of(), List.of());
    }

    /**
     * An event that a member observed.
     *
     * @param number the event's number on that member, from 1
     * @param atMs milliseconds since the member started
     * @param kind a machine-readable name
     * @param about the member concerned, or null
     * @param detail a human-readable description
     */
    record MemberEvent(
            long number,
            long atMs,
            String kind,
            long term,
            @Nullable MemberId about,
            String detail) {}

    /**
     * The status of a member's state machines.
     *
     * @param appliedIndex the index up to which they have applied the log
     * @param haltedIndex the entry that could not be applied, or 0
     * @param trouble why it could not be applied; empty if there is no such entry
     * @param details the status of each state machine
     */
    record MachinesStatus(long appliedIndex, long haltedIndex, String trouble, List<MachineStatus> details) {
        /** Creates a status without details. */
        public MachinesStatus(long appliedIndex, long haltedIndex, String trouble) {
            this(appliedIndex, haltedIndex, trouble, List.of());
        }
    }

    /**
     * The status of one state machine on one member.
     *
     * @param state {@code running}, {@code pending}, {@code halted} or {@code retired}
     * @param haltedIndex the entry that it could not apply, or 0
     * @param trouble why it could not apply that entry; empty if there is no such entry
     * @param activeVersion the committed version
     * @param awaited the members that hold back the sender's version
     */
    record MachineStatus(
            MachineRef machine,
            String state,
            long haltedIndex,
            String trouble,
            int activeVersion,
            List<MemberId> awaited) {
        /** Creates a status at version 0. */
        public MachineStatus(MachineRef machine, String state, long haltedIndex, String trouble) {
            this(machine, state, haltedIndex, trouble, 0, List.of());
        }
    }

    /**
     * The status of one member.
     *
     * @param role {@code leader}, {@code voter}, {@code learner} or {@code replica}
     * @param state {@code ok}, {@code probing}, {@code catching-up}, {@code unreachable} or {@code unknown}
     * @param matchIndex the index up to which its log is durable and matches the leader's; -1 if unknown
     * @param lastContactMs milliseconds since the leader last heard from it; -1 if unknown
     * @param roundTripMicros the round-trip time of the leader's requests to it; -1 if unknown
     * @param level the highest protocol level that it is known to support; 0 if unknown
     */
    record MemberStatus(
            MemberId id,
            String address,
            String role,
            String state,
            long matchIndex,
            long lastContactMs,
            long roundTripMicros,
            int level) {}

    // Streams of committed entries

    /**
     * Requests a stream of committed entries from {@code fromIndex} on.
     *
     * @param follow whether to keep streaming after the last committed entry instead of ending there
     * @param creditBytes the record bytes that may be sent until more credit is granted; one entry may exceed it
     */
    record Tail(long requestId, long fromIndex, boolean follow, long creditBytes) implements Packet {}

    /** Grants a stream more flow-control credit. */
    record TailCredit(long requestId, long bytes) implements Packet {}

    /** Cancels a stream. */
    record TailCancel(long requestId) implements Packet {}

    record TailEntries(long requestId, List<LogEntry> entries) implements Packet {}

    /** Ends a stream: all requested entries up to and including {@code lastIndex} were sent. */
    record TailEnd(long requestId, long lastIndex) implements Packet {}

    // Snapshot transfer between members

    /**
     * Asks for a snapshot that covers {@code minIndex}. Answered by {@link SnapshotOffer}, or by {@link Refused} if
     * there is none.
     */
    record SnapshotQuery(long requestId, long minIndex) implements Packet {}

    /**
     * Offers a snapshot, which stays available as long as the receiver keeps reading it.
     *
     * @param point the log prefix that it covers
     * @param snapshot its id, which all copies share
     * @param fileBytes the size of its file
     */
    record SnapshotOffer(long requestId, SnapshotPoint point, long snapshot, long fileBytes) implements Packet {}

    /**
     * Requests a chunk of a snapshot. Answered by {@link SnapshotPiece}, or by {@link Refused} if the snapshot is gone.
     *
     * @param position the byte offset in its file
     */
    record SnapshotRead(long requestId, long snapshot, long position, int maxBytes) implements Packet {
        /** The maximum chunk size, limited because heartbeats queue behind a chunk. */
        public static final int MAX_BYTES = 256 << 10;
    }

    /**
     * A chunk of a snapshot. It is shorter than requested only at the end of the file.
     *
     * @param bytes must not change; read it through a {@linkplain ByteBuffer#duplicate duplicate}
     */
    record SnapshotPiece(long requestId, long snapshot, long position, ByteBuffer bytes) implements Packet {}

    // Export and compaction

    /**
     * Opens the current snapshot for a client, until the connection closes or opens another. Answered by
     * {@link ExportOpened} or {@link Refused}.
     *
     * @param forBackup whether the client needs the whole content, and the member must keep the log after it. If false,
     *     the content starts at the application's events
     */
    record ExportOpen(long requestId, boolean forBackup) implements Packet {}

    /**
     * @param point the log prefix that the snapshot covers; {@link SnapshotPoint#NONE} if there is no snapshot
     * @param snapshot its id, which all copies share
     */
    record ExportOpened(long requestId, SnapshotPoint point, long snapshot, boolean hasStateMachines)
            implements Packet {}

    /** Requests the next chunk of the open snapshot's content. Answered by {@link ExportChunk} or {@link Refused}. */
    record ExportRead(long requestId) implements Packet {}

    /** @param bytes empty at the end; must not change; read it through a {@linkplain ByteBuffer#duplicate duplicate} */
    record ExportChunk(long requestId, ByteBuffer bytes) implements Packet {
        public static final int MAX_BYTES = 1 << 20;
    }

    /**
     * Requests committed entries for a backup, and makes the member keep its log from the first of them on. Answered by
     * one {@link TailEntries}, which may end early, or by {@link Compacted} or {@link Refused}.
     */
    record ExportEntries(long requestId, long fromIndex, long toIndex) implements Packet {}

    /**
     * Ends a {@link Tail}, or answers {@link ExportEntries}, because the next entry was compacted.
     */
    record Compacted(long requestId, long snapshotIndex, String detail, long firstIndex) implements Packet {
        /** For a log whose first available index follows the snapshot. */
        public Compacted(long requestId, long snapshotIndex, String detail) {
            this(requestId, snapshotIndex, detail, snapshotIndex + 1);
        }
    }

    /**
     * Asks the receiver to compact its own log. Answered by {@link CompactReply} or {@link Refused}.
     *
     * @param upTo the last index of a raw log that may be deleted; 0 for a log with state machines
     */
    record Compact(long requestId, long upTo) implements Packet {}

    /** The state of the sender's log after {@link Compact}. */
    record CompactReply(long requestId, long firstIndex, long snapshotIndex, long logBytes) implements Packet {}

    // Repair

    /**
     * Requests stored entries, committed or not, to repair the sender's corrupt log. Answered by {@link Stored} or
     * {@link Refused}.
     *
     * @param fromIndex the first index, 1 or more
     * @param toIndex the last index wanted; the reply may end earlier
     */
    record ReadStored(long requestId, long fromIndex, long toIndex) implements Packet {
        /** The most record bytes in one reply. A larger entry is sent alone. */
        public static final int MAX_BYTES = 512 << 10;
    }

    /**
     * The reply to {@link ReadStored}: entries as stored in the sender's Raft log.
     *
     * @param termBefore the term of the entry before the first requested one, even if the log ends there; 0 if there is
     *     no such entry
     * @param entries contiguous from the first requested index; empty if the log ends before it or has compacted it
     * @param lastIndex the last index of the sender's log
     * @param leadsInTerm the term in which the sender is the leader, or 0 if it is not the leader
     */
    record Stored(long requestId, long termBefore, List<LogEntry> entries, long lastIndex, long leadsInTerm)
            implements Packet {}

    /** Asks for the receiver's term, to recreate a corrupt or missing vote file. Answered by {@link TermReply}. */
    record TermQuery(long requestId) implements Packet {}

    /**
     * A member's term, and the servers that it considers possible candidates.
     *
     * @param leads whether the sender is that term's leader. If so it appends an entry now, so that a later reply can
     *     show the entry as committed
     * @param lastIndex the last index of its log
     * @param configurationIndex the index of the latest configuration that it knows to be committed
     * @param voters the number of servers that vote in that configuration or any later one in its log
     * @param servers the servers of all those configurations
     */
    record TermReply(
            long requestId,
            long term,
            boolean leads,
            long lastIndex,
            long commitIndex,
            long configurationIndex,
            int voters,
            List<Server> servers)
            implements Packet {}
}
