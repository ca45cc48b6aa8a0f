package dev.pando;

import dev.pando.core.membership.MemberId;
import java.util.Optional;

/**
 * A cluster event, as observed by one member. Events are infrequent: individual appends and heartbeats produce none.
 *
 * @param number the event's sequence number on this member, starting at 1, by which a polling caller recognizes new
 *     events
 * @param atMs the time of the event in milliseconds since the member started, on the clock of {@link Vitals#uptimeMs}
 * @param kind the type of event
 * @param term the member's term at the time
 * @param about the member that the event concerns, such as the new leader or an unresponsive member; otherwise empty
 * @param detail a human-readable sentence
 * @apiNote Application API.
 */
public record MemberEvent(long number, long atMs, Kind kind, long term, Optional<MemberId> about, String detail) {

    /** The type of an event. */
    public enum Kind {
        /** The member started an election for {@link MemberEvent#term}. */
        ELECTION,
        /** The member in {@link MemberEvent#about}, possibly this one, became the leader. */
        LEADER,
        /** The member no longer knows of a leader. */
        NO_LEADER,
        /** The membership changed. The change may not be committed yet. */
        MEMBERSHIP,
        /** A member has not responded within an election timeout. Reported by the leader. */
        SILENT,
        /** An unresponsive member is responding again. Reported by the leader. */
        HEARD,
        /** The member took a snapshot. */
        SNAPSHOT_TAKEN,
        /** The member replaced its log with a snapshot from another member. */
        SNAPSHOT_RECEIVED,
        /** The member found corruption in its stored data. The data is repaired while the member runs. */
        DAMAGED,
        /** The corrupt data was repaired. */
        MENDED,
        /** A disk write is taking longer than half an election timeout. */
        SLOW_DISK,
        /** The disk has no space for the log. The member resumes automatically when space is available. */
        FULL_DISK,
        /** An error occurred. {@link MemberEvent#detail} says whether the member continues or stops. */
        FAILURE,
        /** The member lost the leader or the quorum. A leadership transfer or a start is reported only if it lasts. */
        UNAVAILABLE,
        /** After {@link #UNAVAILABLE}, the cluster can commit again under the leader in {@link MemberEvent#about}. */
        AVAILABLE,
        /**
         * A state machine's command results differ between this member and another. {@link MemberEvent#about} is the
         * odd one out if a third member shows which that is, and otherwise the other member.
         * The state machine halts on a member whose results differ from those of a majority. An
         * {@link Alarm} stands until an operator settles it.
         */
        DIVERGED
    }
}
