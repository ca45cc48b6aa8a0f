package dev.pando.runtime.node;

import dev.pando.runtime.append.CommittedCommands;
import dev.pando.runtime.append.MemberSession;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.statemachine.StateMachineRunner;
import dev.pando.transport.Packet;
import java.util.List;

/** Connects the {@link MemberSession}, which carries the appends of local callers, to the node. */
final class MemberSessionRoute implements MemberSession.Route {
    private final RaftNode node;
    private final NodeResources resources;

    MemberSessionRoute(RaftNode node, NodeResources resources) {
        this.node = node;
        this.resources = resources;
    }

    @Override
    public void append(Packet.Append append) {
        node.components().appends.fromHere(append);
    }

    @Override
    public void open(long session) {
        node.components().appends.openOwn(session);
    }

    @Override
    public long random() {
        return resources.environment().random();
    }

    @Override
    public void claim(List<CommittedCommands> committed) {
        StateMachineRunner machines = node.components().machines;
        if (machines != null) {
            machines.claim(committed);
        }
    }

    @Override
    public void complete(List<Runnable> completions) {
        if (!completions.isEmpty()) {
            resources.loops().callbacks.execute(() -> completions.forEach(Runnable::run));
        }
    }
}
