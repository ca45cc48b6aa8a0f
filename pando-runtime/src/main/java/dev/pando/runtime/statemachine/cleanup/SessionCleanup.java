package dev.pando.runtime.statemachine.cleanup;

import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.LogEntry;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.session.Session;
import dev.pando.runtime.session.SessionTable;
import dev.pando.runtime.statemachine.StateMachineRunner;
import dev.pando.runtime.statemachine.instance.HostedMachine;
import dev.pando.runtime.statemachine.query.CleanupCommands;
import dev.pando.runtime.statemachine.query.MachineReader;
import dev.pando.transport.Packet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * When a client or this member closes, or a member is removed, a state machine may still hold something for its session,
 * such as a place among the waiters for a lock. This class submits the
 * {@linkplain dev.pando.StateMachine#commandsIfSessionsEnded commands that clean up}. {@link RestartCleanup} does the
 * same after a crash. Runs on the node's loop.
 */
public final class SessionCleanup {
    /** How long a cleanup may delay the end of a client's session. The client waits twice as long for that end. */
    private static final long MAX_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final NodeContext node;
    private final SessionTable sessions;
    private final @Nullable MachineReader reader;

    public SessionCleanup(NodeContext node, SessionTable sessions, @Nullable StateMachineRunner machines) {
        this.node = node;
        this.sessions = sessions;
        this.reader = machines == null ? null : machines.reader();
    }

    /**
     * Cleans up after a client that asks to close its session.
     *
     * @return completes on the node's loop when the session may be closed. The client's {@code close} waits for that,
     *     so its callers have normally left every queue when it returns
     */
    public CompletableFuture<Void> beforeClosing(Packet.CloseSession close) {
        Session session = sessions.get(close.session());
        boolean isOpen = session != null && session.openedIndex() == close.opened();
        if (!isOpen || reader == null) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> mayClose = new CompletableFuture<>();
        Runnable proceed = () -> node.executeUnlessStopped(() -> mayClose.complete(null));
        node.loop().schedule(MAX_DELAY_NANOS, () -> {
            if (!mayClose.isDone()) {
                proceed.run();
            }
        });
        CompletableFuture<?> unused = submitFor(close.session()).whenComplete((result, failure) -> proceed.run());
        return mayClose;
    }

    /**
     * On the leader, cleans up after the members that a committed configuration removes. A leaving member cannot do that
     * itself: before the removal it may still fail to leave, and afterwards it has no session.
     */
    public void beforeApplying(LogEntry configuration) {
        if (node.isLeader()) {
            for (Session ended : sessions.endedBy(Configuration.decode(configuration.payload()))) {
                CompletableFuture<?> unused = submitFor(ended.id());
            }
        }
    }

    /** Submits a session's cleanup once its commands are applied. The future completes on any thread, or never. */
    public CompletableFuture<?> submitFor(long id) {
        Session session = sessions.get(id);
        MachineReader machines = reader;
        if (session == null || session.lastSequence() == 0 || machines == null) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Object> done = new CompletableFuture<>();
        CleanupCommands commands = machines.cleanups();
        machines.afterQueuedReads(session.lastIndex(), () -> {
            List<HostedMachine.Cleanup<?>> cleanups = commands.sessionCleanups().getOrDefault(id, List.of());
            CompletableFuture<?> unused =
                    commands.submit(cleanups.stream()).whenComplete((result, failure) -> done.complete(true));
        });
        return done;
    }
}
