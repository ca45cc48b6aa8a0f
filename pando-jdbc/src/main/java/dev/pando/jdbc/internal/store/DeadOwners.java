package dev.pando.jdbc.internal.store;

import dev.pando.internal.service.Attendance;
import dev.pando.internal.service.Attendance.Presence;
import java.util.List;

/**
 * Removes dead processes from the {@link WriteLock}, so that other writers need not wait for a lease to expire. An
 * <i>owner</i> is a member's address and the id of one run of that member. The methods are pure.
 *
 * <p>A live holder that loses the lock may fail its transaction, so a holder is removed only if it is known to be
 * dead. A waiter loses just its place in the queue, so it is removed if it is unresponsive when it gets the lock.
 *
 * <p>A firewall that rejects the holder's connections makes the holder look dead, so the lock moves on then too.
 * The holder has stopped trusting the lock by then: see {@link Attendance#GONE_AFTER_MS}.
 */
public final class DeadOwners {
    private DeadOwners() {}

    /** Returns the owners that hold the lock or wait for it at a member's address. */
    public static List<String> ownersAt(WriteLock lock, String address) {
        return memberOwners(lock).stream()
                .filter(owner -> addressOf(owner).equals(address))
                .toList();
    }

    /** Removes the other runs at the address of an owner that has sent a request, because those have ended. */
    static WriteLock withoutEarlierRuns(WriteLock lock, String sender, long nowMs) {
        List<String> earlier = ownersAt(lock, addressOf(sender)).stream()
                .filter(owner -> !owner.equals(sender))
                .toList();
        return withoutAll(lock, earlier, nowMs);
    }

    /**
     * Removes the owners that are gone. If the lock has just been granted to an unresponsive waiter, it moves on.
     *
     * @param before the lock before the leader's current decision
     * @param after the lock after that decision
     * @param sender the owner whose command the leader decides, which is not unresponsive; empty if there is none
     */
    static WriteLock withoutAbsent(WriteLock before, WriteLock after, String sender, Attendance members, long nowMs) {
        List<String> gone = memberOwners(after).stream()
                .filter(owner -> members.at(addressOf(owner)) == Presence.GONE)
                .toList();
        WriteLock next = withoutAll(after, gone, nowMs);
        while (isNewGrant(before, next, sender) && members.at(next.holdingMember()) == Presence.UNRESPONSIVE) {
            next = next.without(next.holder(), nowMs);
        }
        return next;
    }

    private static boolean isNewGrant(WriteLock before, WriteLock after, String sender) {
        String holder = after.holder();
        return !after.isOpenToHandlers() && !holder.equals(before.holder()) && !holder.equals(sender);
    }

    private static WriteLock withoutAll(WriteLock lock, List<String> owners, long nowMs) {
        WriteLock next = lock;
        for (String owner : owners) {
            next = next.without(owner, nowMs);
        }
        return next;
    }

    private static List<String> memberOwners(WriteLock lock) {
        return lock.queue().stream()
                .map(WriteLock.Request::owner)
                .filter(owner -> !WriteLock.areHandlers(owner))
                .toList();
    }

    static String addressOf(String owner) {
        int end = owner.indexOf(' ');
        return end < 0 ? owner : owner.substring(0, end);
    }
}
