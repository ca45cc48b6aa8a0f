package dev.pando;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import java.util.List;
import java.util.Optional;

/**
 * How a cluster is doing, as one member sees it at one moment.
 *
 * @param cluster the cluster's identity
 * @param self who says so
 * @param term the latest term known
 * @param leader where known
 * @param commitIndex up to where the log is known to be committed
 * @param appliedIndex up to where it was handed to sessions and listeners here
 * @param lastIndex the last in this member's log
 * @param canCommit whether, as far as is known, an append would be committed now
 * @param rosterIndex the entry that the list of members is from
 * @param protocolLevel the protocol level that the cluster has reached: a version that does not know it can't take part. It rises by itself when
 *     all members know the next one
 * @param members voters, learners and read replicas, sorted by id
 * @param machines how the machines of this member are doing; empty if it has none
 * @param obstacle why no append would be committed now, for a person; empty if one would be
 * @param vitals what the member that says so measures of itself
 * @param events the latest that happened, as that member saw it, oldest first: at most {@value #MAX_EVENTS}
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
        List<MemberEvent> events) {
    /** How many events are kept. */
    public static final int MAX_EVENTS = 100;

    public Status {
        members = List.copyOf(members);
        events = List.copyOf(events);
    }

    /** The last thing that failed, of those among the {@link #events}. */
    public Optional<MemberEvent> lastFailure() {
        return events.stream()
                .filter(event -> event.kind() == MemberEvent.Kind.FAILURE)
                .reduce((former, later) -> later);
    }

    /**
     * How many of the voters may be lost so that the others still commit: none of one or two, one of three or four, less those that
     * are known to be unreachable already, which only a leader's status says. While several voters change at once it may be fewer.
     */
    public int spareVoters() {
        int ofAll = (Members.of(this).roster().voters().size() - 1) / 2;
        long lost = members.stream()
                .filter(member ->
                        member.role().equals("voter") && member.state().equals("unreachable"))
                .count();
        return (int) Math.max(0, ofAll - lost);
    }

    /**
     * The protocol level that the cluster reaches once all members know it: the highest that any of them is known to know. Who does not is
     * seen by its {@link MemberStatus#protocolLevel}.
     */
    public int nextProtocolLevel() {
        return members.stream().mapToInt(MemberStatus::protocolLevel).reduce(protocolLevel, Math::max);
    }

    /**
     * How one member is doing.
     *
     * @param id its identity
     * @param address where it is reached
     * @param role {@code leader}, {@code voter}, {@code learner} or {@code replica}
     * @param state {@code ok}, {@code probing}, {@code catching-up}, {@code unreachable} or {@code unknown}
     * @param matchIndex up to where its log is durable and agrees with the leader's; -1 where not known
     * @param lag entries that it is behind the leader; -1 where not known
     * @param lastContactMs since the leader heard from it; -1 where not known
     * @param roundTripMicros from a request of the leader until its answer, of late; that may take in a sync. -1 where not known
     * @param protocolLevel the highest protocol level that it knows, or is held back to; -1 where not known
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
            int protocolLevel) {

        /** How much of the leader's log it has, from 0 to 100: what a learner has to catch up with. -1 where not known. */
        public int percent() {
            if (matchIndex < 0 || lag < 0) {
                return -1;
            }
            long last = matchIndex + lag;
            return last == 0 ? 100 : (int) (100.0 * matchIndex / last);
        }
    }
}
