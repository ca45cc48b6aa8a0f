package dev.pando.runtime.statemachine;

import dev.pando.runtime.append.MemberSession;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.session.Session;
import dev.pando.runtime.session.SessionTable;
import java.util.List;
import java.util.Map;

/**
 * Submits the {@linkplain dev.pando.StateMachine#commandsIfSessionsEnded commands that clean up} after a restarted
 * member's earlier runs. It sends nothing unless a state machine has such a command, so idle groups stay quiescent.
 *
 * <p>Entries of the previous run may still arrive until this run's session replaces that run's. The state machines are
 * therefore asked whenever that session has advanced, and a last time once it is replaced. A cleanup that a crash
 * interrupts is repeated by the next run. Runs on the node's loop.
 */
public final class RestartCleanup {
    private final NodeContext node;
    private final SessionTable sessions;
    private final MemberSession memberSession;
    private final MachineReader reader;

    /** The applied index at which the session table was last searched. */
    private long searchedIndex;

    /** The last entry of this member's session when the state machines were last asked. */
    private long askedIndex;

    private boolean isFinished;

    public RestartCleanup(NodeContext node, SessionTable sessions, MemberSession memberSession, MachineReader reader) {
        this.node = node;
        this.sessions = sessions;
        this.memberSession = memberSession;
        this.reader = reader;
        this.isFinished = node.core().lastIndex() == 0; // a new member has no earlier run
    }

    public void tick() {
        if (isFinished || searchedIndex == node.appliedIndex()) {
            return;
        }
        if (node.core().leader() == null || !node.hasAppliedOwnTerm() || node.appliedIndex() < node.commitIndex()) {
            return;
        }
        searchedIndex = node.appliedIndex();
        Session own = sessions.ownedBy(node.self());
        if (own == null || own.lastIndex() == askedIndex) {
            return;
        }
        askedIndex = own.lastIndex();
        isFinished = own.id() == memberSession.id();
        reader.afterQueuedReads(searchedIndex, this::askStateMachines);
    }

    /** Runs on the state machine loop. */
    private void askStateMachines() {
        Map<Long, List<HostedMachine.Cleanup<?>>> cleanups = reader.sessionCleanups();
        if (!cleanups.isEmpty()) {
            node.loop().execute(() -> cleanups.forEach(this::submitIfEnded));
        }
    }

    /** The table is at least as recent as the state machines, so a session that it lacks has ended. */
    private void submitIfEnded(long id, List<HostedMachine.Cleanup<?>> cleanups) {
        Session session = sessions.get(id);
        if (session == null || (node.self().equals(session.owner()) && id != memberSession.id())) {
            reader.submitLater(cleanups);
        }
    }
}
