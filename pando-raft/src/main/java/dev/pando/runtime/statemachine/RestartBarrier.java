package dev.pando.runtime.statemachine;

import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.context.LeaderRequests;
import dev.pando.runtime.context.NodeContext;
import dev.pando.transport.Packet;
import java.util.function.LongConsumer;

/**
 * Finds the index from which a restarted member's results are final. The leader may have accepted a skip before the
 * restart, and corrected code applies the command until it reaches that request. A leader gives no read index while a
 * request is uncommitted, and checks any later request with this process. Called on the state machine loop.
 */
record RestartBarrier(NodeContext node, LeaderRequests leader, EventLoop machineLoop) {

    /** Requests the index once. The callback gets 0 after a back-off if no leader has confirmed one. */
    void request(LongConsumer onIndex) {
        node.executeUnlessStopped(() -> ask(index -> machineLoop.execute(() -> onIndex.accept(index))));
    }

    private void ask(LongConsumer onIndex) {
        leader.handle(new Packet.ReadIndex(node.nextRequestId(), false, false), response -> {
            if (response instanceof Packet.ReadIndexReply reply) {
                onIndex.accept(reply.index());
            } else {
                node.loop().schedule(node.config().tickNanos(), () -> onIndex.accept(0));
            }
        });
    }
}
