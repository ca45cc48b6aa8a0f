package dev.pando.runtime.health;

import dev.pando.core.FollowerStatus;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.format.OperatorEntries;
import dev.pando.internal.format.Postponement;
import dev.pando.internal.format.Remedy;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.Rejections;
import dev.pando.storage.snapshot.Runs;
import dev.pando.transport.Packet.Refusal;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A state machine that fails on an entry halts. An operator can end the halt with a request in the log: to
 * <em>skip</em> the entry, or to <em>postpone</em> the deadline that failed at it. That is safe only if no member has
 * applied the entry, because such a member may have given the result to a caller.
 *
 * <p>The leader calls this class before it appends such a request. A member that has not reached the entry could apply
 * it before the request commits. Every responsive member must therefore report, after the request has arrived, that it
 * halted without applying the entry. Until then, the request is rejected as busy, and its sender retries. A
 * <em>forced</em> skip accepts the risk that a member applied the entry before a restart, or before it became
 * unresponsive. Runs on the node's event loop.
 */
public final class SkipCheck {
    private static final Refusal UNDECIDED = Rejections.busy("Not all members have reached the entry; retry.");

    /** For how many election timeouts a request waits for members. Its sender's commands wait behind it. */
    private static final int WAIT_TIMEOUTS = 3;

    private final NodeContext node;
    private final ClusterHealth health;

    /** The index up to which this leader's log may hold requests. Valid only in {@link #term}. */
    private long requestIndex;

    private long term;

    /** Whether a request waits for the members' reports. */
    private boolean isWaiting;

    private long waitStartNanos;

    /** When the waiting request was last retried. */
    private long retriedNanos;

    /** What this member knows of the entry that a skip or postponement refers to. */
    public interface Targets {
        /** Returns why the request cannot be made through this member, or null if it can. */
        @Nullable String obstacle(Remedy remedy, long index, boolean isForced);

        /** Returns the id of the state machine that the entry has halted; 0 if there is none. */
        int machineHaltedAt(long index);

        /** Returns whether a request repeats one that has taken effect. A skip has a delay of 0. */
        boolean isDone(Remedy remedy, long index, long delayMs);

        /** Returns how an earlier request for the entry rules out a different one, or null if none does. */
        @Nullable String whyNotAgain(Remedy remedy, long index);

        /** See {@link RunReports}. */
        Runs runs();

        /** Stops this member's status from offering a request that it has rejected because of an unaccounted run. */
        void markInDoubt(long index);

        /** Returns whether other code could apply the entry that caused a halt. No code applies a raw entry. */
        boolean isApplicable(long index);
    }

    public SkipCheck(NodeContext node, ClusterHealth health) {
        this.node = node;
        this.health = health;
    }

    /** Returns null if an operator entry with this payload may be appended. */
    public @Nullable Refusal check(byte[] payload) {
        boolean isForced = OperatorEntries.isForcedSkip(payload);
        ByteBuffer request = ByteBuffer.wrap(OperatorEntries.forLog(payload));
        if (term != node.term()) {
            appended(); // any entry from an earlier leader may be a request
        }
        MachineHealth own = health.machines();
        if (own == null) {
            return null;
        }
        long target = OperatorEntries.targetIndex(request);
        Postponement postponement = Postponement.decode(request);
        long delayMs = postponement == null ? 0 : postponement.delayMs();
        Remedy remedy = postponement == null ? Remedy.SKIP : Remedy.POSTPONE_DEADLINE;
        if (hasUnapplied()
                || health.progress().index() < Math.min(target, node.core().possiblyCommittedIndex())) {
            return UNDECIDED;
        }
        Targets targets = own.skipTargets();
        if (targets.isDone(remedy, target, delayMs)) {
            return null;
        }
        String repeated = targets.whyNotAgain(remedy, target);
        if (repeated != null) {
            return rejection(remedy, repeated);
        }
        int machine = targets.machineHaltedAt(target);
        if (machine == 0) {
            return rejection(remedy, "the leader " + describe(EntryFate.APPLIED, target));
        }
        String obstacle = targets.obstacle(remedy, target, isForced);
        if (obstacle != null) {
            return rejection(remedy, "the leader reports for entry " + target + " that " + obstacle);
        }
        Refusal refusal = checkFollowers(remedy, machine, target, isForced);
        if (refusal != null || isForced || !targets.isApplicable(target)) {
            return refusal;
        }
        return checkStoppedRuns(remedy, machine, target, targets);
    }

    /** Rejects the request if a process that no longer runs may have applied the entry. */
    private @Nullable Refusal checkStoppedRuns(Remedy remedy, int machine, long target, Targets targets) {
        MemberId unresponsive = unresponsiveFullMember();
        if (remedy == Remedy.SKIP && unresponsive != null) {
            return rejection(
                    remedy,
                    "member " + unresponsive.brief() + " is unresponsive, and may have applied entry " + target
                            + ", so a caller may have seen its effect. Start that member. To drop the command anyway,"
                            + " use forceSkip() (pando skip --force).");
        }
        MemberId doubted = health.runReports().inDoubt(machine, target);
        if (doubted == null) {
            return null;
        }
        targets.markInDoubt(target);
        return rejection(remedy, "member " + doubted.brief() + " " + describeDoubt(remedy, target));
    }

    /** Returns a member that runs state machines and cannot report what it has applied, or null if there is none. */
    private @Nullable MemberId unresponsiveFullMember() {
        return node.configuration().fullMembers().stream()
                .map(Server::id)
                .filter(member -> !member.equals(node.self()) && !node.isResponsive(member))
                .findFirst()
                .orElse(null);
    }

    /** Starts or continues the wait for the members' reports. Returns whether the request may keep waiting. */
    private boolean continueWait() {
        long now = node.loop().nanoTime();
        long maxWaitNanos = WAIT_TIMEOUTS * node.config().electionTimeoutNanos();
        boolean isNewRequest = !isWaiting || now - retriedNanos > maxWaitNanos;
        if (isNewRequest) {
            isWaiting = true;
            waitStartNanos = now;
        }
        retriedNanos = now;
        // If the configuration lists no state machines, a rejection ends the sender's session. That would leave the
        // outcome of an older sender's other commands unknown, so the wait has no timeout then.
        return now - waitStartNanos < maxWaitNanos
                || node.configuration().machines().isEmpty();
    }

    /** Returns null if no responsive follower stands in the way of the request. */
    private @Nullable Refusal checkFollowers(Remedy remedy, int machine, long target, boolean isForced) {
        boolean mayWait = continueWait();
        Refusal result = null;
        for (FollowerStatus follower : node.core().followers()) {
            if (node.configuration().isWitness(follower.member())) {
                continue; // it applies nothing
            }
            if (!node.isResponsive(follower.member())) {
                continue;
            }
            EntryFate fate = health.fateOrPoll(follower.member(), machine, target, waitStartNanos);
            if (fate == EntryFate.NOT_REACHED && mayWait) {
                result = UNDECIDED;
            } else if (fate == EntryFate.IN_DOUBT && !isForced) {
                return rejection(remedy, "member " + follower.member().brief() + " " + describeDoubt(remedy, target));
            } else if (fate != EntryFate.NOT_APPLIED && fate != EntryFate.IN_DOUBT) {
                return rejection(remedy, "member " + follower.member().brief() + " " + describe(fate, target));
            }
        }
        return result;
    }

    /** Notes that the log now ends with a skip request. */
    public void appended() {
        requestIndex = node.core().lastIndex();
        term = node.term();
        isWaiting = false;
    }

    /**
     * Returns whether the log may hold an uncommitted request. Reads wait meanwhile, because a member that restarts
     * with a fix applies the entry until it gets the request.
     */
    public boolean hasUncommitted() {
        return term == node.term() && node.commitIndex() < requestIndex;
    }

    /**
     * Returns whether the log may hold a request that this leader has not applied. Its caller may already have a
     * response from another member.
     */
    boolean hasUnapplied() {
        return term == node.term() && health.progress().index() < requestIndex;
    }

    private static String describe(EntryFate fate, long target) {
        return switch (fate) {
            case NOT_REACHED ->
                "has not reached entry " + target
                        + ", and may still apply it. Retry when that member has caught up, or stop it.";
            default -> "has passed entry " + target + ". Fix the cause on the halted members, and restart them.";
        };
    }

    private static Refusal rejection(Remedy remedy, String reason) {
        return Rejections.invalid(rejectionPrefix(remedy) + reason);
    }

    public static String rejectionPrefix(Remedy remedy) {
        return "Nothing was " + (remedy == Remedy.SKIP ? "skipped" : "postponed") + ", because ";
    }

    /** Completes a sentence about a member that cannot prove that it has never applied an entry. */
    public static String describeDoubt(Remedy remedy, long index) {
        String doubt = "may have applied entry " + index + " before it restarted, so a caller may have seen its effect."
                + " Deploy code that applies the entry.";
        return remedy == Remedy.SKIP
                ? doubt + " To drop the command anyway, use forceSkip() (pando skip --force)."
                : doubt + " To postpone the deadline anyway, stop that member, and ask another.";
    }
}
