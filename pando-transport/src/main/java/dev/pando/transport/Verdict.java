package dev.pando.transport;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import java.util.Optional;

/**
 * The handshake response: the reply to a {@link Hello}.
 *
 * @apiNote Extension point.
 */
public sealed interface Verdict {

    /**
     * Accepts the connection.
     *
     * @param level the protocol level to use
     * @param cluster the responding member's cluster, or {@link ClusterId#UNKNOWN} if it has none yet
     * @param member the responding member
     * @param maxEntryBytes the size of the largest payload that the connection carries, in either direction
     * @param incarnation a random number generated when its process started
     * @param priority its leader priority, 0 to 100
     * @param electionTimeoutMs its election timeout, or 0 if it does not state one
     * @param descent the clusters from which its cluster was recovered
     * @param maxAppendBytes its size limit for a client's new appends; lower than {@code maxEntryBytes} if the cluster
     *     has or had a higher limit
     * @param expectsPolicy whether it expects a new member to have an access policy; empty if not stated
     */
    record Welcome(
            int level,
            ClusterId cluster,
            MemberId member,
            int maxEntryBytes,
            long incarnation,
            int priority,
            int electionTimeoutMs,
            Descent descent,
            int maxAppendBytes,
            Optional<Boolean> expectsPolicy)
            implements Verdict {

        /** Returns a copy with the agreed protocol level. */
        public Welcome atLevel(int agreed) {
            return new Welcome(
                    agreed,
                    cluster,
                    member,
                    maxEntryBytes,
                    incarnation,
                    priority,
                    electionTimeoutMs,
                    descent,
                    maxAppendBytes,
                    expectsPolicy);
        }
    }

    /**
     * Rejects the connection.
     *
     * @param reason a human-readable explanation that names both sides' values
     */
    record Refusal(Code code, String reason) implements Verdict {}

    /** The rejection code. Each constant has a fixed number in the wire protocol. */
    enum Code {
        LEVEL,
        OTHER_CLUSTER,
        OTHER_MEMBER,
        OPTIONS,
        /** The member is still starting. Retry later. */
        CLOSED,
        /** The member has too many connections. Retry later. */
        BUSY,
        /** The connecting process is a copy of a member that runs elsewhere. Only one of them may continue. */
        COPY,
        /** The process has connected to itself. */
        ITSELF,
        /** Only one side uses TLS, or a certificate does not permit the identity that its holder claims. */
        CERTIFICATE,
        /** One side is a host of many groups, and the other a single-group member or a client that names no group. */
        HOST,
        /** The host has no replica of the group. */
        UNKNOWN_GROUP,
        /** A recovery has replaced the connecting side's cluster by the member's. */
        SUPERSEDED,
        /** The access policy has withdrawn the connecting side's credential. */
        DENIED
    }
}
