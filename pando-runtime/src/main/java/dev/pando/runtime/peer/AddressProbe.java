package dev.pando.runtime.peer;

import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.loop.EventLoop;
import dev.pando.internal.loop.ProbeConnection;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Connects once to an address to learn which process, if any, runs a given member there. A process is identified by its
 * incarnation, a random id generated at each start. Runs on the given event loop, including the callback.
 */
public final class AddressProbe implements ConnectionHandler {
    private final long ownIncarnation;
    private final Consumer<Answer> onResult;
    private final ProbeConnection connection;

    /**
     * The probe's result.
     *
     * @param incarnation of the process that responded as the member, which may be the prober itself; null if none did
     * @param isOnlyStarting whether a process responded that is still starting and does not identify itself yet
     * @param isOtherCluster whether a member of another cluster responded
     * @param isOtherMember whether a member other than the expected one responded
     * @param detail a sentence that explains why the member did not respond
     */
    public record Answer(
            @Nullable Long incarnation,
            boolean isOnlyStarting,
            boolean isOtherCluster,
            boolean isOtherMember,
            String detail) {}

    /**
     * @param cluster the member's cluster
     * @param member the member expected at the address; null for any
     * @param ownIncarnation the incarnation of the probing process
     * @param timeoutNanos how long to wait for a response
     */
    public AddressProbe(
            EventLoop loop,
            Transport transport,
            ClusterId cluster,
            @Nullable MemberId member,
            String address,
            long ownIncarnation,
            long timeoutNanos,
            Consumer<Answer> onResult) {
        this.ownIncarnation = ownIncarnation;
        this.onResult = onResult;
        Answer timedOut = new Answer(null, false, false, false, "No process at that address responded in time.");
        Hello hello = new Hello(
                ProtocolLevel.BASELINE, Hello.LEVEL, cluster, null, member, 0, 0, ownIncarnation, "", Descent.NONE);
        this.connection = new ProbeConnection(
                loop,
                transport,
                address,
                hello,
                LoopHandlers.on(loop, this),
                timeoutNanos,
                () -> onResult.accept(timedOut));
    }

    private void finish(Answer answer) {
        connection.finish(() -> onResult.accept(answer));
    }

    @Override
    public void opened(Connection opened, Verdict.Welcome welcome) {
        finish(new Answer(welcome.incarnation(), false, false, false, ""));
    }

    @Override
    public void received(Connection from, long group, Packet packet) {
        // The probe sends no request, so it expects no packet.
    }

    @Override
    public void closed(Connection old, CloseReason reason) {
        boolean isItself = reason.refusal() == Verdict.Code.ITSELF;
        finish(new Answer(
                isItself ? ownIncarnation : null,
                reason.refusal() == Verdict.Code.CLOSED,
                reason.refusal() == Verdict.Code.OTHER_CLUSTER || reason.refusal() == Verdict.Code.SUPERSEDED,
                reason.refusal() == Verdict.Code.OTHER_MEMBER,
                reason.detail()));
    }
}
