package dev.pando.runtime.node;

import dev.pando.core.membership.Change;
import dev.pando.core.membership.MemberId;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import org.jspecify.annotations.Nullable;

/**
 * Who has opened a connection to here, and what it may say. This is the one place that decides that. Its hello says who it is; with TLS
 * nobody comes this far who says that it is a member, or is to become one, and has no member's certificate.
 *
 * @param member null unless it is one
 * @param process a number that its process has drawn; 0 for a client's
 * @param level the highest protocol level that it knows; 0 for a client, whose connection has a level of its own
 */
record RemotePrincipal(Role role, @Nullable MemberId member, long process, int level) {
    static final RemotePrincipal CLIENT = new RemotePrincipal(Role.CLIENT, null, 0, 0);

    enum Role {
        /** A program that is no member. */
        CLIENT,

        /** Wants to become a member, or to be one again when its log is whole. */
        APPLICANT,

        MEMBER
    }

    static RemotePrincipal of(Hello hello) {
        MemberId sender = hello.sender();
        if (sender != null) {
            return new RemotePrincipal(Role.MEMBER, sender, hello.incarnation(), hello.maxLevel());
        }
        return hello.isOfMember()
                ? new RemotePrincipal(Role.APPLICANT, null, hello.incarnation(), hello.maxLevel())
                : CLIENT;
    }

    /** Whether it knows the cluster's protocol level, as far as it has to: clients need not. */
    boolean knows(int clusterLevel) {
        return role == Role.CLIENT || level >= clusterLevel;
    }

    /** Whether it may say such a thing at all: whether it is right is for others to see. */
    boolean maySay(Packet packet) {
        return switch (role) {
            case CLIENT -> isForClients(packet) || (isForTheLeader(packet) && !letsServersIn(packet));
            case APPLICANT -> isForApplicants(packet);
            case MEMBER -> isForMembers(packet) || isForTheLeader(packet);
        };
    }

    /** What clients do with the log, machines and members: all in sessions of their own, and nothing in the name of a member. */
    private static boolean isForClients(Packet packet) {
        return (packet instanceof Packet.Append append && !append.forwarded())
                || (packet instanceof Packet.OpenSession open && !open.forwarded() && open.owner() == null)
                || packet instanceof Packet.Tail
                || packet instanceof Packet.TailCredit
                || packet instanceof Packet.TailCancel
                || packet instanceof Packet.Query
                || packet instanceof Packet.Leave;
    }

    /** Whoever mends its log asks for entries, and for a snapshot where nobody has them any more; whoever has lost its vote, for terms. */
    private static boolean isForApplicants(Packet packet) {
        return packet instanceof Packet.Join
                || packet instanceof Packet.ReadStored
                || packet instanceof Packet.TermQuery
                || packet instanceof Packet.SnapshotQuery
                || packet instanceof Packet.SnapshotRead;
    }

    /** What members say among themselves. Of answers only those that go over whichever connection there is. */
    private static boolean isForMembers(Packet packet) {
        return packet instanceof Packet.Raft
                || packet instanceof Packet.Append
                || packet instanceof Packet.OpenSession
                || packet instanceof Packet.Join
                || packet instanceof Packet.SnapshotQuery
                || packet instanceof Packet.SnapshotOffer
                || packet instanceof Packet.SnapshotRead
                || packet instanceof Packet.SnapshotPiece
                || packet instanceof Packet.Refused;
    }

    /** Whoever is to be let in asks for that itself, with {@link Packet.Join}: so it is there, and has a member's certificate. */
    private static boolean letsServersIn(Packet packet) {
        return packet instanceof Packet.Reconfigure reconfigure
                && reconfigure.reconfiguration().changes().stream()
                        .anyMatch(change -> change instanceof Change.AddLearner || change instanceof Change.AddReplica);
    }

    /** What members forward for clients, too. */
    private static boolean isForTheLeader(Packet packet) {
        return packet instanceof Packet.ReadIndex
                || packet instanceof Packet.Reconfigure
                || packet instanceof Packet.Transfer
                || packet instanceof Packet.Status;
    }
}
