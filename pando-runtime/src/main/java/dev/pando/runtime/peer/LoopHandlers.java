package dev.pando.runtime.peer;

import dev.pando.core.entry.Entries;
import dev.pando.core.message.Message;
import dev.pando.internal.loop.EventLoop;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;

/** Moves connection events from the transport's threads to an event loop. Called by any thread. */
public final class LoopHandlers {
    private LoopHandlers() {}

    public static ConnectionHandler on(EventLoop loop, ConnectionHandler handler) {
        return new ConnectionHandler() {
            @Override
            public void opened(Connection connection, Verdict.Welcome welcome) {
                loop.execute(() -> handler.opened(connection, welcome));
            }

            @Override
            public void received(Connection connection, long group, Packet packet) {
                loop.admit(weight(packet), () -> handler.received(connection, group, packet));
            }

            @Override
            public void gather(Connection connection, long group, Packet packet) {
                loop.gather(weight(packet), () -> handler.received(connection, group, packet));
            }

            @Override
            public void flush() {
                loop.flush();
            }

            @Override
            public boolean hasCapacity(Runnable resume) {
                return loop.hasCapacity(resume);
            }

            @Override
            public void closed(Connection connection, CloseReason reason) {
                loop.execute(() -> handler.closed(connection, reason));
            }
        };
    }

    /** Estimates the memory that a packet holds, in bytes. */
    public static long weight(Packet packet) {
        long bytes = 256;
        if (packet instanceof Packet.Append append) {
            for (byte[] payload : append.payloads()) {
                bytes += payload.length + 16;
            }
            Packet.Append.Timeouts timeouts = append.timeouts();
            bytes += timeouts == null ? 0 : 32L * timeouts.remainingMs().size();
        } else if (packet instanceof Packet.Raft raft && raft.message() instanceof Message.AppendRequest request) {
            bytes += Entries.bytesOf(request.entries());
        }
        return bytes;
    }
}
