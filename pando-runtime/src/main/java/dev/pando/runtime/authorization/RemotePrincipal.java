package dev.pando.runtime.authorization;

import dev.pando.core.membership.Change;
import dev.pando.core.membership.MemberId;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import org.jspecify.annotations.Nullable;

/**
 * The identity of the remote end of an inbound connection, and the only place that decides which packets it may send.
 * The identity comes from the handshake. With TLS, a peer that claims any role other than client but has no member
 * certificate is rejected during the handshake. {@link RequestGate} then checks a client's roles. Immutable.
 *
 * @param member the member id; null unless the peer is a member
 * @param process the random id of the peer's process; 0 for a client
 * @param level the highest protocol level that the peer supports; 0 for a client, whose connection has its own level
 */
public record RemotePrincipal(Role role, @Nullable MemberId member, long process, int level) {
    public static final RemotePrincipal CLIENT = new RemotePrincipal(Role.CLIENT, null, 0, 0);

    enum Role {
        /** An application that is not a member. */
        CLIENT,

        /** A process that wants to join, or a member that is repairing its log before it takes part again. */
        APPLICANT,

        MEMBER
    }

    public static RemotePrincipal of(Hello hello) {
        MemberId sender = hello.sender();
        if (sender != null) {
            return new RemotePrincipal(Role.MEMBER, sender, hello.incarnation(), hello.maxLevel());
        }
        return hello.isOfMember()
                ? new RemotePrincipal(Role.APPLICANT, null, hello.incarnation(), hello.maxLevel())
                : CLIENT;
    }

    /** Whether the peer supports the cluster's protocol level. Always true for clients, which need not support it. */
    public boolean supports(int clusterLevel) {
        return role == Role.CLIENT || level >= clusterLevel;
    }

    /** Whether the peer is authorized to send this packet. The packet's handler validates the content. */
    public boolean maySend(Packet packet) {
        return switch (role) {
            case CLIENT -> ClientRules.of(packet.getClass()) != null && !actsForMember(packet) && !addsServers(packet);
            case APPLICANT -> isForApplicants(packet);
            case MEMBER -> isForMembers(packet) || isForTheLeader(packet);
        };
    }

    /** A client acts only in its own sessions, never on behalf of a member. */
    private static boolean actsForMember(Packet packet) {
        return (packet instanceof Packet.Append append && append.forwarded())
                || (packet instanceof Packet.OpenSession open && (open.forwarded() || open.owner() != null))
                || (packet instanceof Packet.CloseSession close && close.forwarded());
    }

    /**
     * Applicant requests. A member that repairs its log requests entries, or a snapshot if the entries are compacted
     * everywhere. A member that lost its vote requests terms.
     */
    private static boolean isForApplicants(Packet packet) {
        return packet instanceof Packet.Join
                || packet instanceof Packet.ReadStored
                || packet instanceof Packet.TermQuery
                || packet instanceof Packet.SnapshotQuery
                || packet instanceof Packet.SnapshotRead;
    }

    /** Packets between members. The only responses included are those that may use a connection in either direction. */
    private static boolean isForMembers(Packet packet) {
        return packet instanceof Packet.Raft
                || packet instanceof Packet.Append
                || packet instanceof Packet.OpenSession
                || (packet instanceof Packet.CloseSession close && close.forwarded())
                || packet instanceof Packet.Join
                || packet instanceof Packet.Registered
                || packet instanceof Packet.Checksums
                || packet instanceof Packet.Quiesce
                || packet instanceof Packet.Quiesced
                || packet instanceof Packet.Wake
                || packet instanceof Packet.SnapshotQuery
                || packet instanceof Packet.SnapshotOffer
                || packet instanceof Packet.SnapshotRead
                || packet instanceof Packet.SnapshotPiece
                || packet instanceof Packet.Refused;
    }

    /**
     * Whether the request adds a server. A new server must send {@link Packet.Join} itself, which proves that it is
     * running and has a member certificate.
     */
    private static boolean addsServers(Packet packet) {
        return packet instanceof Packet.Reconfigure reconfigure
                && reconfigure.reconfiguration().changes().stream()
                        .anyMatch(change -> change instanceof Change.AddLearner || change instanceof Change.AddReplica);
    }

    /** Requests for the leader, which members also forward on behalf of clients. */
    private static boolean isForTheLeader(Packet packet) {
        return packet instanceof Packet.ReadIndex
                || packet instanceof Packet.Reconfigure
                || packet instanceof Packet.Retire
                || packet instanceof Packet.SettleAlarm
                || packet instanceof Packet.Transfer
                || packet instanceof Packet.Status;
    }
}
