package dev.pando.runtime.node;

import dev.pando.runtime.append.CommittedCommands;
import dev.pando.runtime.append.MemberSession;
import dev.pando.runtime.context.NodeResources;
import dev.pando.transport.Packet;
import java.util.List;

/** Connects the {@link MemberSession}, which carries the appends of local callers, to the node. */
final class MemberSessionRoute implements MemberSession.Route {
    private final RaftNode node;
    private final NodeResources parts;

    MemberSessionRoute(RaftNode node, NodeResources parts) {
        this.node = node;
        this.parts = parts;
    }

    @Override
    public void append(Packet.Append append) {
        node.appends().fromHere(append);
    }

    @Override
    public void open(long session) {
        node.appends().openOwn(session);
    }

    @Override
    public long random() {
        return parts.environment().random();
    }

    @Override
    public void claim(List<CommittedCommands> committed) {
        node.claim(committed);
    }

    @Override
    public void complete(List<Runnable> completions) {
        if (!completions.isEmpty()) {
            parts.callbackLoop().execute(() -> completions.forEach(Runnable::run));
        }
    }
}
