package dev.pando.runtime.statemachine;

import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.internal.Failures;
import dev.pando.runtime.append.MemberSession;
import dev.pando.runtime.append.PendingBytesLimiter;
import dev.pando.runtime.append.PendingCommand;
import dev.pando.runtime.context.LeaderRequests;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.Rejections;
import dev.pando.transport.Packet;
import dev.pando.transport.Packet.Refusal.Code;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Handles an operator's request to skip an entry. This member and the leader must both be halted at it; the request
 * then enters the log in this member's own session. Runs on the node's event loop.
 */
public final class SkipHandler {
    private final NodeContext node;
    private final @Nullable StateMachineRunner runner;
    private final LeaderRequests leaderRequests;
    private final MemberSession session;

    /** Skip requests are tiny and must get through when the application's own appends are backed up. */
    private final PendingCommand.Target<Long, String> target =
            new PendingCommand.Target<>(SkipRegistry.TYPE, new PendingBytesLimiter(Long.MAX_VALUE));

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

    /** Returns why the entry cannot be skipped through this member, or null if it can. Called by any thread. */
    public @Nullable String whyNotSkippable(long index) {
        return runner == null ? "this member has no state machines." : runner.whyNotSkippable(index);
    }

    /** Handles a client's request, which may be a retry. */
    public void fromClient(Packet.Skip request, Consumer<Packet> reply) {
        long index = request.index();
        boolean isBehind = runner != null && runner.appliedIndex() < Math.min(index, node.commitIndex());
        String obstacle = whyNotSkippable(index);
        if (runner != null && runner.isSkipped(index)) {
            reply.accept(new Packet.Done(request.requestId()));
        } else if (obstacle != null) {
            reply.accept(Rejections.response(request.requestId(), isBehind ? Code.BUSY : Code.INVALID, obstacle));
        } else {
            skip(index).whenComplete((done, failure) -> node.loop()
                    .execute(() -> reply.accept(response(request, failure))));
        }
    }

    private static Packet response(Packet.Skip request, @Nullable Throwable failure) {
        if (failure == null) {
            return new Packet.Done(request.requestId());
        }
        // NO_LEADER makes the client retry, and tells it that this attempt may have taken effect.
        Code code = failure instanceof NotDoneException notDone
                ? notDone.getCause() == null ? Code.INVALID : Code.BUSY
                : Code.NO_LEADER;
        return Rejections.response(request.requestId(), code, Failures.messageOf(failure));
    }

    /**
     * Skips an entry at which this member is halted. The future completes on any of the member's loops. A
     * {@link NotDoneException} has a cause if a retry may succeed.
     */
    public CompletableFuture<String> skip(long index) {
        PendingCommand<String> command = target.pending(index);
        leaderRequests.handle(new Packet.Status(node.nextRequestId(), false), response -> {
            if (!(response instanceof Packet.StatusReply status)
                    || !status.self().equals(status.leader())) {
                command.fail(new NotDoneException(
                        "No leader could be reached, so entry " + index + " was not skipped. Try again.",
                        new NoLeaderException("The leader did not report its status.")));
            } else if (!isHaltedAt(status, index)) {
                command.fail(new NotDoneException("Nothing was skipped, because the leader's state machines are not"
                        + " halted at " + index + ". The failure may be local to this member. Fix the cause and resume"
                        + " the member, or replace it."));
            } else {
                session.add(List.of(command));
            }
        });
        return command;
    }

    private static boolean isHaltedAt(Packet.StatusReply status, long index) {
        Packet.MachinesStatus machines = status.machines();
        return machines != null
                && (machines.haltedIndex() == index
                        || machines.details().stream().anyMatch(machine -> machine.haltedIndex() == index));
    }
}
