package dev.pando.runtime.statemachine;

import dev.pando.Codec;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.internal.Failures;
import dev.pando.internal.call.Futures;
import dev.pando.internal.format.OperatorEntries;
import dev.pando.internal.format.Postponement;
import dev.pando.internal.format.Remedy;
import dev.pando.runtime.append.MemberSession;
import dev.pando.runtime.append.PendingBytesLimiter;
import dev.pando.runtime.append.PendingCommand;
import dev.pando.runtime.context.LeaderRequests;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.Rejections;
import dev.pando.runtime.health.SkipCheck;
import dev.pando.runtime.statemachine.halt.Halt;
import dev.pando.runtime.statemachine.halt.SkipRegistry;
import dev.pando.transport.Packet;
import dev.pando.transport.Packet.Refusal.Code;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Handles an operator's request to skip an entry or postpone its deadline. This member and the leader must both be
 * halted at it; the request then enters the log in this member's own session. Runs on the node's event loop.
 */
public final class SkipHandler {
    private final NodeContext node;
    private final @Nullable StateMachineRunner runner;
    private final LeaderRequests leaderRequests;
    private final MemberSession session;

    /** Skip requests are tiny and must get through when the application's own appends are backed up. */
    private final PendingCommand.Target<byte[], String> target = new PendingCommand.Target<>(
            SkipRegistry.TYPE, new PendingBytesLimiter(Long.MAX_VALUE), /* isCleanup= */ false);

    public SkipHandler(
            NodeContext node,
            @Nullable StateMachineRunner runner,
            LeaderRequests leaderRequests,
            MemberSession session) {
        this.node = node;
        this.runner = runner;
        this.leaderRequests = leaderRequests;
        this.session = session;
    }

    /** Returns why the request cannot be made through this member, or null if it can. Called by any thread. */
    public @Nullable String obstacle(Remedy remedy, long index, boolean isForced) {
        return runner == null
                ? "this member has no state machines."
                : runner.skipTargets().obstacle(remedy, index, isForced);
    }

    /** Handles a client's request, which may be a retry. */
    public void fromClient(Packet.Skip request, Consumer<Packet> reply) {
        serve(request.requestId(), Remedy.SKIP, request.index(), 0, false, () -> skip(request.index(), false), reply);
    }

    /** Handles a client's request, which may be a retry. */
    public void fromClient(Packet.ForceSkip request, Consumer<Packet> reply) {
        serve(request.requestId(), Remedy.SKIP, request.index(), 0, true, () -> skip(request.index(), true), reply);
    }

    /** Handles a client's request, which may be a retry. */
    public void fromClient(Packet.PostponeDeadline request, Consumer<Packet> reply) {
        long index = request.index();
        long delayMs = Math.min(request.delayMs(), Postponement.MAX_DELAY.toMillis());
        serve(
                request.requestId(),
                Remedy.POSTPONE_DEADLINE,
                index,
                delayMs,
                false,
                () -> postpone(index, delayMs),
                reply);
    }

    private void serve(
            long requestId,
            Remedy remedy,
            long index,
            long delayMs,
            boolean isForced,
            Supplier<CompletableFuture<String>> start,
            Consumer<Packet> reply) {
        boolean isBehind = runner != null
                && runner.appliedIndex() < Math.min(index, node.core().possiblyCommittedIndex());
        String obstacle = obstacle(remedy, index, isForced);
        if (runner != null && runner.skipTargets().isDone(remedy, index, delayMs)) {
            reply.accept(new Packet.Done(requestId));
        } else if (obstacle != null) {
            reply.accept(Rejections.response(requestId, isBehind ? Code.BUSY : Code.INVALID, obstacle));
        } else {
            start.get()
                    .whenComplete(
                            (done, failure) -> node.loop().execute(() -> reply.accept(response(requestId, failure))));
        }
    }

    private static Packet response(long requestId, @Nullable Throwable failure) {
        if (failure == null) {
            return new Packet.Done(requestId);
        }
        // NO_LEADER makes the client retry, and tells it that this attempt may have taken effect.
        Code code = failure instanceof NotDoneException notDone
                ? notDone.getCause() == null ? Code.INVALID : Code.BUSY
                : Code.NO_LEADER;
        return Rejections.response(requestId, code, Failures.messageOf(failure));
    }

    /**
     * Skips an entry at which this member is halted. The future completes on any of the member's loops. A
     * {@link NotDoneException} has a cause if a retry may succeed.
     */
    public CompletableFuture<String> skip(long index, boolean isForced) {
        return submit(
                Remedy.SKIP,
                index,
                isForced ? OperatorEntries.forcedSkip(index) : Codec.longs().encode(index));
    }

    /** Like {@link #skip}, but postpones the deadline that has failed at the entry. */
    public CompletableFuture<String> postpone(long index, long delayMs) {
        Remedy remedy = Remedy.POSTPONE_DEADLINE;
        Halt halt = runner == null ? null : runner.halts().causedBy(index);
        if (halt == null || halt.remedy() != remedy) {
            return CompletableFuture.failedFuture(new NotDoneException(
                    SkipCheck.rejectionPrefix(remedy) + "the halt at " + index + " has just ended."));
        }
        return submit(remedy, index, new Postponement(index, halt.machine(), halt.deadlineMs(), delayMs).encode());
    }

    private CompletableFuture<String> submit(Remedy remedy, long index, byte[] request) {
        String rejected = SkipCheck.rejectionPrefix(remedy);
        CompletableFuture<String> done = new CompletableFuture<>();
        leaderRequests.handle(new Packet.Status(node.nextRequestId(), false), response -> {
            if (!(response instanceof Packet.StatusReply status)
                    || !status.self().equals(status.leader())) {
                done.completeExceptionally(new NotDoneException(
                        rejected + "no leader could be reached. Try again.",
                        new NoLeaderException("The leader did not report its status.")));
            } else if (node.configuration().isWitness(status.self())) {
                done.completeExceptionally(new NotDoneException(
                        rejected + "the leader is a witness, which is about to transfer leadership. Try again.",
                        new NoLeaderException("No full member leads.")));
            } else if (!isHaltedAt(status, index)) {
                done.completeExceptionally(new NotDoneException(rejected + "the leader's state machines are not"
                        + " halted at " + index + ". The failure may be local to this member. Fix the cause and resume"
                        + " the member, or replace it."));
            } else if (remedy == Remedy.POSTPONE_DEADLINE && status.level() < FeatureLevel.DEADLINE_POSTPONEMENT) {
                done.completeExceptionally(new NotDoneException(rejected + "that needs protocol level "
                        + FeatureLevel.DEADLINE_POSTPONEMENT + ". Upgrade all members, or deploy a fix."));
            } else {
                PendingCommand<String> command = target.pending(request);
                command.whenComplete((result, failure) -> Futures.complete(done, result, failure));
                session.add(List.of(command));
            }
        });
        return done;
    }

    private static boolean isHaltedAt(Packet.StatusReply status, long index) {
        Packet.MachinesStatus machines = status.machines();
        return machines != null
                && (machines.haltedIndex() == index
                        || machines.details().stream().anyMatch(machine -> machine.haltedIndex() == index));
    }
}
