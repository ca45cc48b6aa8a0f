package dev.pando;

import dev.pando.core.membership.MemberId;
import java.util.List;

/**
 * A problem that needs an operator's decision. Members store an alarm, so it outlasts restarts and snapshots. See
 * {@link Status#alarms}.
 *
 * @param kind what the problem is
 * @param members the members that the alarm concerns, sorted by id
 * @param message a human-readable description, with the operator's choices
 * @param command the CLI command that settles the alarm. If the operator must choose a member, it has the word
 *     {@code MEMBER} in place of that member's id
 * @apiNote Application API.
 */
public record Alarm(Kind kind, List<MemberId> members, String message, String command) {
    public Alarm {
        members = List.copyOf(members);
    }

    /** What an alarm is about. Later versions may add kinds. */
    public enum Kind {
        /**
         * A state machine's results differ between the members, and no majority of the voters has decided which are
         * wrong. All members keep serving. {@link Member#replaceState} or {@link Member#dismissAlarm} settles it.
         */
        DISPUTED,
        /**
         * The voters have contradicted a state machine's results on the members, so it is halted there.
         * {@link Member#replaceState} settles it.
         */
        OUTVOTED,
        /**
         * A cluster was {@linkplain Recovery recovered} from the data of a member that also runs in the old cluster.
         * Both clusters keep serving, and both have this alarm. {@link Member#giveUpOldCluster} on the new cluster
         * settles it. To keep the old cluster instead, stop the new one, and call {@link Member#dismissAlarm}.
         */
        RECOVERY_CONFLICT
    }
}
