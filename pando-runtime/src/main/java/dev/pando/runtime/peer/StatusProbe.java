package dev.pando.runtime.peer;

import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.internal.loop.EventLoop;
import dev.pando.internal.loop.ProbeConnection;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Connects once to an address, as a client, and requests the status of whatever runs there. Runs on the given event loop,
 * including the callback.
 */
public final class StatusProbe implements ConnectionHandler {
    private final Consumer<Result> onResult;
    private final ProbeConnection connection;
    private Verdict.@Nullable Welcome welcome;

    /**
     * The probe's result.
     *
     * @param welcome the response to the handshake; null if it failed
     * @param status null if none was received
     * @param detail why there is no status
     */
    public record Result(Verdict.@Nullable Welcome welcome, Packet.@Nullable StatusReply status, String detail) {}

    /** @param incarnation the incarnation of the probing process */
    public StatusProbe(
            EventLoop loop,
            Transport transport,
            String address,
            long incarnation,
            long timeoutNanos,
            Consumer<Result> onResult) {
        this.onResult = onResult;
        Runnable onTimeout = () -> onResult.accept(new Result(welcome, null, "There was no response in time."));
        this.connection = new ProbeConnection(
                loop, transport, address, hello(incarnation), LoopHandlers.on(loop, this), timeoutNanos, onTimeout);
    }

    /** Returns the handshake of a client that needs no grant to see the status, because it is a member's process. */
    public static Hello hello(long incarnation) {
        return new Hello(
                ProtocolLevel.BASELINE,
                Hello.LEVEL,
                ClusterId.UNKNOWN,
                null,
                null,
                0,
                0,
                incarnation,
                "",
                Descent.NONE);
    }

    /** Ends the probe without calling back. */
    public void cancel() {
        connection.cancel();
    }

    private void finish(Packet.@Nullable StatusReply status, String detail) {
        connection.finish(() -> onResult.accept(new Result(welcome, status, detail)));
    }

    @Override
    public void opened(Connection opened, Verdict.Welcome accepted) {
        welcome = accepted;
        opened.send(NodeConfig.GROUP, new Packet.Status(1, false));
    }

    @Override
    public void received(Connection from, long group, Packet packet) {
        if (packet instanceof Packet.StatusReply status) {
            finish(status, "");
        } else if (packet instanceof Packet.Refused refused) {
            finish(null, refused.refusal().detail());
        }
    }

    @Override
    public void closed(Connection old, CloseReason reason) {
        finish(null, reason.detail());
    }
}
