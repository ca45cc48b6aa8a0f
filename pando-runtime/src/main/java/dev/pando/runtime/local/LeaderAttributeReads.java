package dev.pando.runtime.local;

import dev.pando.runtime.context.LeaderRequests;
import dev.pando.runtime.context.NodeContext;
import dev.pando.status.Attributes;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Reads the leader's attributes from its status, and retries until a leader responds. Callers that arrive while a request
 * is in flight share the next one, so that none receives a value from before its call. Runs on the node's event loop.
 *
 * <p>Attributes are not replicated, because such a value would be outdated from a restart until the next commit.
 */
final class LeaderAttributeReads {
    private final NodeContext node;
    private final LeaderRequests requests;
    private final List<CompletableFuture<Map<String, String>>> waiting = new ArrayList<>();

    /** Whether a request is in flight, or a retry is scheduled. */
    private boolean isBusy;

    LeaderAttributeReads(NodeContext node, LeaderRequests requests) {
        this.node = node;
        this.requests = requests;
    }

    /** The future completes on the node's loop. Cancelling it stops the retries. */
    void add(CompletableFuture<Map<String, String>> read) {
        waiting.add(read);
        if (!isBusy) {
            send();
        }
    }

    private void send() {
        waiting.removeIf(CompletableFuture::isDone);
        isBusy = !waiting.isEmpty() && !node.isStopped();
        if (isBusy) {
            List<CompletableFuture<Map<String, String>>> batch = List.copyOf(waiting);
            Packet request = new Packet.Status(node.nextRequestId(), /* forwarded= */ false);
            requests.handle(request, response -> onResponse(response, batch));
        }
    }

    private void onResponse(Packet response, List<CompletableFuture<Map<String, String>>> batch) {
        if (response instanceof Packet.StatusReply status && Attributes.isFromLeader(status)) {
            Map<String, String> attributes = Attributes.of(status);
            batch.forEach(read -> read.complete(attributes));
            node.loop().execute(this::send);
        } else {
            node.loop().schedule(node.config().tickNanos(), this::send);
        }
    }
}
