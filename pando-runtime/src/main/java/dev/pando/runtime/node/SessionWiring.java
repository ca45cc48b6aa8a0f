package dev.pando.runtime.node;

import dev.pando.runtime.append.AppendRouter;
import dev.pando.runtime.append.CommittedCommands;
import dev.pando.runtime.append.MemberSession;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.statemachine.result.ClientResultRoute;
import dev.pando.transport.Packet;
import java.util.List;

/**
 * Connects the {@link MemberSession}, the {@link AppendRouter} and the state machines. They call each other, so they
 * cannot all receive each other in their constructors. Runs on the node's event loop.
 */
final class SessionWiring implements MemberSession.Route, ClientResultRoute {
    private final Environment environment;
    private final NodeComponents components;

    SessionWiring(Environment environment, NodeComponents components) {
        this.environment = environment;
        this.components = components;
    }

    @Override
    public long newSessionId() {
        return environment.random();
    }

    @Override
    public void openSession(long session) {
        components.appends.openForLocal(session);
    }

    @Override
    public void send(Packet.Append append) {
        components.appends.fromLocal(append);
    }

    @Override
    public void awaitResults(List<CommittedCommands> committed) {
        if (components.machines != null) {
            components.machines.awaitResults(committed);
        }
    }

    @Override
    public void toClient(long session, Packet results) {
        components.appends.toClient(session, results);
    }
}
