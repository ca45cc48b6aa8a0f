package dev.pando;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.format.MachineKinds;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The status of a cluster, as seen by one member at one point in time.
 *
 * @param cluster the cluster's id
 * @param self the id of the reporting member
 * @param term the latest known term
 * @param leader the leader, if known
 * @param commitIndex the highest index known to be committed
 * @param appliedIndex the last index delivered to sessions and listeners on the reporting member
 * @param lastIndex the last index in the reporting member's log
 * @param canCommit whether an append could be committed now, as far as the reporting member knows
 * @param rosterIndex the index of the entry that defines the list of members
 * @param protocolLevel the cluster's current protocol level; a Pando version that does not support it cannot take part.
 *     A leader raises it to 6 before it accepts a write, and further when a command or state machine needs it. Only
 *     {@link Member#status} may show a level that is not committed yet
 * @param members the voters, learners and read replicas, sorted by id
 * @param machines the status of the reporting member's state machines, or empty if it has none
 * @param obstacle a human-readable reason why appends cannot be committed now, or empty if they can
 * @param vitals the reporting member's metrics
 * @param events the reporting member's latest events, oldest first; at most {@value #MAX_EVENTS}
 * @param spareVoters how many more voters can fail while the cluster can still commit: 0 of one or two voters, 1 of
 *     three or four, and so on. A voter does not count if it is unresponsive, fetching a snapshot or under repair, or if
 *     its disk is full or stalled, or a state machine is halted. It is 0 without a quorum. A follower reports the
 *     number that it last received from the leader, normally within the last election timeout, and 0 until then. The
 *     last voter that is no witness is never spare
 * @param access the reporting member's access policy
 * @param peerAccess the policies that other members have recently reported: a leader knows its followers', and a
 *     follower its leader's. Empty if none of these members has a policy, and for a group on hosts, where
 *     {@link GroupListing.HostLoad#access} has them
 * @param alarms the problems that wait for an operator, as far as the reporting member knows
 * @param failures the reporting member's ongoing failures. A leader adds those that its followers have recently
 *     reported
 * @apiNote Application API.
 */
public record Status(
        ClusterId cluster,
        MemberId self,
        long term,
        Optional<MemberId> leader,
        long commitIndex,
        long appliedIndex,
        long lastIndex,
        boolean canCommit,
        long rosterIndex,
        int protocolLevel,
        List<MemberStatus> members,
        Optional<MachinesStatus> machines,
        String obstacle,
        Vitals vitals,
        List<MemberEvent> events,
        int spareVoters,
        AccessStatus access,
        Map<MemberId, AccessStatus> peerAccess,
        List<Alarm> alarms,
        List<Failure> failures) {
    /** The maximum number of events that a status holds. */
    public static final int MAX_EVENTS = 100;

    public Status {
        members = List.copyOf(members);
        events = List.copyOf(events);
        peerAccess = Map.copyOf(peerAccess);
        alarms = List.copyOf(alarms);
        failures = List.copyOf(failures);
    }

    /** Returns the {@link #failures} of the reporting member itself. */
    public List<Failure> ownFailures() {
        return failures.stream()
                .filter(failure -> failure.member().equals(self))
                .toList();
    }

    /** Returns the latest failure among the {@link #events}, which may have ended since. */
    public Optional<MemberEvent> lastFailure() {
        return events.stream()
                .filter(event -> event.kind() == MemberEvent.Kind.FAILURE)
                .reduce((former, later) -> later);
    }

    /**
     * Returns the highest protocol level that any member is known to support, of those that need no command. The
     * cluster reaches that level once all
     * members support it; {@link MemberStatus#protocolLevel} shows which ones do not.
     */
    public int nextProtocolLevel() {
        int wanted = MachineKinds.wantedLevel(
                machines.stream().flatMap(all -> all.details().stream()).map(MachinesStatus.MachineStatus::kind));
        int supported = members.stream().mapToInt(MemberStatus::protocolLevel).reduce(protocolLevel, Math::max);
        return Math.max(protocolLevel, Math.min(supported, wanted));
    }

    /**
     * Background work that has failed on a member, and has not succeeded since. The member stays
     * {@linkplain Member#readiness ready}. Unlike an {@link Alarm}, a failure needs no decision, and is not stored.
     *
     * @param kind the work that has failed. A member has at most one failure of each kind
     * @param member the member on which it has failed
     * @param message a human-readable description, with the latest cause
     */
    public record Failure(Kind kind, MemberId member, String message) {

        /** The work that has failed. Later versions may add kinds. */
        public enum Kind {
            /** A snapshot or checkpoint has failed, so the log keeps growing. Ends with the member's next snapshot. */
            SNAPSHOT,

            /** The {@link Projection} has stopped with an error. Ends when {@link Log#project} is called again. */
            PROJECTION,

            /** A transactional service's migration has failed on the leader. Each new leader tries it again. */
            MIGRATION,

            /** A transactional service's deadline has failed on the leader. Ends when a retry succeeds. */
            DEADLINE,

            /**
             * A transactional service's handler has exceeded its timeout, and its abandoned thread still runs. The
             * message names the handler, and shows its stack. Ends when all such threads have.
             */
            HANDLER,

            /**
             * A transactional service cannot reproduce the leader's result on this member. Unlike the other kinds, this
             * one halts the service until the member has copied a checkpoint.
             */
            MISMATCH,

            /**
             * The leader has failed to deliver a message from a service's outbox, or a delivery takes over 30 s. Ends
             * once all failed ones are delivered or dropped.
             */
            OUTBOX,
            /** The member cannot read or update the {@linkplain RaftOptions#archive archive}. Ends when it can. */
            ARCHIVE;

            /** Returns the name that the CLI, the HTTP API and the metrics use, such as {@code snapshot}. */
            public String label() {
                return name().toLowerCase(Locale.ROOT);
            }
        }
    }

    /**
     * The status of one member.
     *
     * @param id the member's id
     * @param address the member's advertised address
     * @param role {@code leader}, {@code voter}, {@code learner} or {@code replica}
     * @param state {@code ok}, {@code probing}, {@code catching-up}, {@code unreachable}, {@code disk-full},
     *     {@code stalled}, {@code repairing}, {@code halted}, {@code stuck}, {@code replaying} (all three of state
     *     machines) or {@code unknown}
     * @param matchIndex the highest index up to which the member's log is durable and matches the leader's, or -1 if
     *     unknown
     * @param lag the number of entries by which the member trails the leader, or -1 if unknown
     * @param lastContactMs the time since the leader last heard from the member, or -1 if unknown
     * @param roundTripMicros the recent time from a leader's request to the member's response, which may include an
     *     fsync, or -1 if unknown
     * @param protocolLevel the highest protocol level that the member supports or is capped at, or -1 if unknown
     * @param isWitness whether the member is a {@linkplain RaftOptions#witness witness}, in any role
     */
    public record MemberStatus(
            MemberId id,
            String address,
            String role,
            String state,
            long matchIndex,
            long lag,
            long lastContactMs,
            long roundTripMicros,
            int protocolLevel,
            boolean isWitness) {

        /**
         * Returns the percentage of the leader's log that the member has, 0 to 100, or -1 if unknown. This shows a
         * learner's catch-up progress.
         */
        public int percent() {
            if (matchIndex < 0 || lag < 0) {
                return -1;
            }
            long last = matchIndex + lag;
            return last == 0 ? 100 : (int) (100.0 * matchIndex / last);
        }
    }
}
