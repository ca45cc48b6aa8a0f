package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.CORE;
import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Mutants of leadership transfer. */
final class TransferMutants {
    private TransferMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "l3-order-of-an-old-leader-is-obeyed",
                    "A follower obeys TimeoutNow from any sender and term.",
                    CORE.edit("Elections", "if (isFromLeader && mayCampaign()) {", """
                            if ((isFromLeader || state.role instanceof FollowerState) && mayCampaign()) {
                            """)),
            Mutant.of(
                    "l3-order-before-the-target-has-the-log",
                    "A leader sends TimeoutNow before the target has caught up, so the target loses the election.",
                    CORE.edit(
                            "LeadershipTransfer",
                            "if (progress.matchIndex == state.log.lastIndex()) {",
                            "if (true) {")),
            Mutant.of(
                    "l7-transfer-never-times-out",
                    "A leadership transfer never times out, which blocks all appends.",
                    CORE.edit(
                            "LeadershipTransfer",
                            "if (leader.transferTicks >= state.options.electionTicks()) {",
                            "if (false) {")),
            Mutant.of(
                    "l7-appends-that-waited-for-a-transfer-are-dropped",
                    "Appends that were queued during a transfer are dropped if the transfer fails.",
                    RAFT.edit("runtime/append/AppendAdmission", """
                            void tick() {
                                becomeReady();
                                resumeWaiting();
                            """, """
                            void tick() {
                                becomeReady();
                                if (latestSessions != null && !isTransferring()) {
                                    waiting.clear();
                                }
                            """)),
            Mutant.of(
                    "s11-appends-go-on-while-leadership-is-handed-over",
                    "A leader accepts appends during a transfer, so the target never catches up.",
                    CORE.edit("Appending", "if (leader.transferTarget != null) {", "if (false) {"),
                    RAFT.edit(
                            "runtime/append/AppendAdmission",
                            "return node.core().transferTarget() != null;",
                            "return false;")),
            Mutant.of(
                    "s11-transfer-is-answered-when-it-begins",
                    "A transfer is reported as complete when it begins.",
                    RAFT.edit(
                            "runtime/leadership/LeadershipTransfers", "transfer.target = transferring.target();", """
                            complete(transfer, new Packet.Transferred(request.requestId(), node.term(), transferring.target()));
                            """)),
            Mutant.of(
                    "s24-transfer-to-anybody-is-asked-for-twice",
                    "A client retries a transfer without a target after a lost response, so leadership moves twice.",
                    RAFT.edit(
                            "admin/AdminRetryState",
                            "return wasAwaiting && !operation.isRepeatable() ? outcomeUnknown(why) : null;",
                            "return null;")));
}
