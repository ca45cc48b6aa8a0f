package dev.pando.internal.loop;

import dev.pando.core.membership.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * Describes a member's event loop that runs application code. A client uses it to detect a call that would block the
 * very member that has to respond.
 *
 * @param stalls receives the tasks that hold the loop for seconds
 */
public record ApplicationLoop(MemberId member, Work work, StallWatchdog.Reporter stalls) {

    public enum Work {
        /** Completes futures, and feeds listeners and clients' tails. */
        DELIVERY,
        /** Runs the state machines. Its thread may also run the delivery loop's tasks. */
        MACHINES,
        /** Calls subscribers. */
        NOTIFICATIONS,
        /** Runs Raft for a host's replica, and decodes commands with the application's codecs. */
        CONSENSUS
    }

    /** Returns whether the current thread is one that the groups of a host share, and that they need to make progress. */
    public static boolean isSharedByGroups() {
        ApplicationLoop loop = PoolThread.applicationLoopOfCurrentThread();
        return loop != null && loop.work != Work.NOTIFICATIONS;
    }

    /** Returns whether the current thread belongs to, or is giving a turn to, the member's loop for this work. */
    public static boolean isCurrentThread(@Nullable MemberId member, Work work) {
        ApplicationLoop loop = ThreadEventLoop.applicationLoopOfCurrentThread();
        if (loop == null) {
            loop = PoolThread.applicationLoopOfCurrentThread();
        }
        return loop != null && loop.work == work && loop.member.equals(member);
    }
}
