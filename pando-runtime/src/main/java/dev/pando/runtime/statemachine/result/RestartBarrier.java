package dev.pando.runtime.statemachine.result;

import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.context.LeaderRequests;
import dev.pando.runtime.context.NodeContext;
import dev.pando.transport.Packet;
import java.util.function.LongConsumer;

/**
 * Finds the index that a restarted member must have applied before it may send results to clients.
 *
 * <p>Suppose that a command has halted a state machine, an operator asks to skip that command, and the member restarts
 * with corrected code. The member now applies the command, and undoes it only when it reaches the skip request later in
 * the log. {@link ClientResultSender} must not send a result from between the two.
 *
 * <p>A read index from the leader lies beyond every such request. The leader grants none while a skip request is
 * uncommitted, and it checks any later request with the restarted member. Called on the state machine loop.
 */
public record RestartBarrier(NodeContext node, LeaderRequests leader, EventLoop machineLoop) {
    static final long UNCONFIRMED = 0;

    /**
     * Requests the index once.
     *
     * @param onIndex receives the index on the state machine loop. If no leader has confirmed one, it receives
     *     {@link #UNCONFIRMED} after a back-off
     */
    void request(LongConsumer onIndex) {
        LongConsumer onMachineLoop = index -> machineLoop.execute(() -> onIndex.accept(index));
        node.executeUnlessStopped(() -> requestReadIndex(onMachineLoop));
    }

    private void requestReadIndex(LongConsumer onIndex) {
        long requestId = node.nextRequestId();
        Packet.ReadIndex request = new Packet.ReadIndex(requestId, /* leaseSuffices= */ false, /* forwarded= */ false);
        leader.handle(request, response -> {
            if (response instanceof Packet.ReadIndexReply reply) {
                onIndex.accept(reply.index());
            } else {
                node.loop().schedule(node.config().tickNanos(), () -> onIndex.accept(UNCONFIRMED));
            }
        });
    }
}
