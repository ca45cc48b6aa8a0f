package dev.pando.runtime.local;

import dev.pando.ClientSession;
import dev.pando.ClosedException;
import dev.pando.EntryTooLargeException;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.RaftException;
import dev.pando.internal.Failures;
import dev.pando.internal.call.BlockingGuard;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.env.MemberLoops;
import dev.pando.runtime.node.NodeComponents;
import dev.pando.runtime.node.ProxiedAppend;
import dev.pando.runtime.node.RaftNode;
import dev.pando.runtime.node.SessionProxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * An application in a member's process can hold a client session (§6.3) and number its requests itself, so that a retry
 * through another member takes effect only once. This class opens those {@link LocalClientSession}s, checks their
 * requests, and submits them through a {@link SessionProxy}. Called by any thread.
 */
final class LocalSessions {
    private final NodeContext node;
    private final NodeComponents components;
    private final MemberLoops loops;
    private final LocalLog log;
    private final LocalSync sync;
    private final MemberCloser closer;
    private final SessionProxy proxy;

    LocalSessions(RaftNode node, NodeResources resources, LocalLog log, LocalSync sync, MemberCloser closer) {
        this.node = node;
        this.components = node.components();
        this.loops = resources.loops();
        this.log = log;
        this.sync = sync;
        this.closer = closer;
        this.proxy = new SessionProxy(
                node,
                loops.callbacks,
                resources.environment()::random,
                node.config().appendTimeoutMs());
    }

    CompletableFuture<ClientSession> open(Member member, long ttlMs) {
        CompletableFuture<Long> opened = new CompletableFuture<>();
        RaftException rejection = tryAccept(opened);
        if (rejection != null) {
            return CompletableFuture.failedFuture(rejection);
        }
        long session = proxy.newSessionId();
        proxy.open(session, ttlMs, opened);
        closer.failOnStop(opened, SessionProxy::memberClosed);
        return loops.guard.wrap(opened).thenApply(index -> new LocalClientSession(member, this, session, index));
    }

    /** Makes a graceful stop wait for a request, or returns the error if the member is stopping or has stopped. */
    private @Nullable RaftException tryAccept(CompletableFuture<?> request) {
        if (closer.isClosed()) {
            return Failures.closed(
                    "The member is closed, and the request was not sent. Use another member.", closer.stopCause());
        }
        String why = components.acceptedCalls.tryAdd(request);
        return why == null ? null : new ClosedException(why + " The request was not sent. Use another member.");
    }

    BlockingGuard guard() {
        return loops.guard;
    }

    /** Returns the error for a payload that is too large, or null if the size is allowed. */
    @Nullable EntryTooLargeException checkSize(int bytes) {
        return node.entryLimit().checkCall(bytes);
    }

    /**
     * Returns why a command must not be sent, or null if it may. Usually the leader checks commands, and replaces an
     * invalid one by a rejection entry, so that the session continues. This member checks the command itself only if
     * the state machine's active version is too low to rely on that.
     */
    @Nullable NotDoneException checkCommand(MachineType<?, ?> type, byte[] command) {
        int level = components.level.committed();
        int version = components.statusPublisher.activeVersion(type.name());
        boolean isCheckedByLeader = version >= type.version();
        if (isCheckedByLeader) {
            return null;
        }
        String problem = components.validator.checkPayload(type.id(), command, level, version);
        return problem == null ? null : new NotDoneException(problem);
    }

    /** Finds out whether the log has other payloads under a request's sequence numbers. */
    CompletableFuture<Boolean> isReused(ReuseCheck.Request request) {
        CompletableFuture<Boolean> result = loops.guard.newFuture();
        closer.failOnStop(
                result,
                cause -> new OutcomeUnknownException(Failures.withStopCause(
                        "The member was closed before it had compared the request with the log. Send the same"
                                + " request to another member.",
                        cause)));
        components.acceptedCalls.addStep(result);
        new ReuseCheck(request, proxy, log, sync, loops.callbacks, result).begin();
        return result;
    }

    /** Submits an append in a client session and returns the outcome of each payload. */
    CompletableFuture<List<Object>> submit(ProxiedAppend append) {
        CompletableFuture<List<Object>> outcomes = append.result();
        EntryTooLargeException tooLarge = checkSize(append.largest());
        if (tooLarge != null) {
            return CompletableFuture.failedFuture(tooLarge);
        }
        RaftException rejection = tryAccept(outcomes);
        if (rejection != null) {
            return CompletableFuture.failedFuture(rejection);
        }
        closer.failOnStop(outcomes, SessionProxy::closedInFlight);
        proxy.begin(append);
        return loops.guard.wrap(outcomes);
    }
}
