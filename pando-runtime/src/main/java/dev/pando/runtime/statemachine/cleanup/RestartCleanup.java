package dev.pando.runtime.statemachine.cleanup;

import dev.pando.runtime.append.MemberSession;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.session.Session;
import dev.pando.runtime.session.SessionTable;
import dev.pando.runtime.statemachine.instance.HostedMachine;
import dev.pando.runtime.statemachine.query.MachineReader;
import java.util.List;
import java.util.Map;

/**
 * A member submits its application's commands in a session, and each <em>run</em> of the member (one start, up to its
 * stop) has a new one. After a restart, a state machine may still hold something for the old session, such as a place
 * among the waiters for a lock. This class asks the state machines for the
 * {@linkplain dev.pando.StateMachine#commandsIfSessionsEnded commands that clean up}, and submits them. It sends
 * nothing if there are none, so idle groups stay quiescent.
 *
 * <p>Entries of the old session may still arrive until the new session replaces it in the session table. The state
 * machines are therefore asked whenever the old session has advanced, and a last time once it is replaced. If a crash
 * interrupts the cleanup, the next run repeats it. Runs on the node's loop.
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
        if (!isCaughtUp()) {
            return;
        }
        searchedIndex = node.appliedIndex();
        Session own = sessions.ownedBy(node.self());
        if (own == null || own.lastIndex() == askedIndex) {
            return;
        }
        askedIndex = own.lastIndex();
        isFinished = own.id() == memberSession.id(); // this run's session has replaced the old one
        reader.afterQueuedReads(searchedIndex, this::askStateMachines);
    }

    private boolean isCaughtUp() {
        return node.core().leader() != null && node.hasAppliedOwnTerm() && node.appliedIndex() >= node.commitIndex();
    }

    /** Runs on the state machine loop. */
    private void askStateMachines() {
        Map<Long, List<HostedMachine.Cleanup<?>>> cleanups = reader.cleanups().sessionCleanups();
        if (!cleanups.isEmpty()) {
            node.loop().execute(() -> cleanups.forEach(this::submitIfEnded));
        }
    }

    /** The table is at least as recent as the state machines, so a session that it lacks has ended. */
    private void submitIfEnded(long id, List<HostedMachine.Cleanup<?>> cleanups) {
        Session session = sessions.get(id);
        boolean isOfEarlierRun = session != null && node.self().equals(session.owner()) && id != memberSession.id();
        if (session == null || isOfEarlierRun) {
            reader.cleanups().submitLater(cleanups);
        }
    }
}
