package dev.pando.client.append;

import dev.pando.client.connection.FailoverConnection;
import dev.pando.internal.loop.EventLoop;
import dev.pando.transport.Packet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A client's current session, and the requests that open, renew and close it. Runs on the client's event loop. */
final class AppendSession {
    /** How long a closing client waits for the cluster to end its session. Otherwise the session expires. */
    private static final long CLOSE_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final EventLoop loop;
    private final FailoverConnection link;
    private final RandomGenerator random;
    private final LongSupplier requestIds;
    private final long ttlMs;

    private long id;

    /** The index of the entry that opened the session; 0 until the cluster has confirmed it. */
    private long openedIndex;

    /** The id of the latest request to open the session. */
    private long openRequest;

    /** Set while a closing client waits for the session to end. */
    private @Nullable Runnable onEnded;

    AppendSession(
            EventLoop loop, FailoverConnection link, RandomGenerator random, LongSupplier requestIds, long ttlMs) {
        this.loop = loop;
        this.link = link;
        this.random = random;
        this.requestIds = requestIds;
        this.ttlMs = ttlMs;
        replace();
    }

    long id() {
        return id;
    }

    long openedIndex() {
        return openedIndex;
    }

    boolean isOpen() {
        return openedIndex != 0;
    }

    /** Switches to a new session, which is not open yet. */
    void replace() {
        do {
            id = random.nextLong();
        } while (id == 0);
        openedIndex = 0;
        openRequest = 0;
    }

    void sendOpen() {
        openRequest = requestIds.getAsLong();
        link.send(new Packet.OpenSession(openRequest, id, null, ttlMs, false));
    }

    /** Returns whether the response opened this session. */
    boolean opens(Packet.SessionOpened opened) {
        if (opened.session() != id || isOpen()) {
            return false;
        }
        openedIndex = opened.index();
        return true;
    }

    /** Returns whether this is the rejection of the pending request to open the session. */
    boolean isRejectedBy(Packet.Refused refused) {
        return refused.requestId() == openRequest && !isOpen();
    }

    void sendRenewal() {
        link.send(new Packet.Append(id, openedIndex, 0, false, 0, List.of()));
    }

    void sendTimeouts(Packet.Append.Timeouts timeouts) {
        if (isOpen()) {
            link.send(new Packet.Append(id, openedIndex, 0, false, 0, List.of(), null, timeouts));
        }
    }

    /** Asks the cluster once to end the session. Returns false if no request was sent. */
    boolean sendClose() {
        return isOpen() && link.send(new Packet.CloseSession(id, openedIndex, false));
    }

    /** Ends the session, and runs the task after the response, the loss of the connection or a short timeout. */
    void end(Runnable then) {
        if (sendClose()) {
            onEnded = then;
            loop.schedule(CLOSE_TIMEOUT_NANOS, this::stopWaiting);
        } else {
            then.run();
        }
    }

    /** Runs the task that was passed to {@link #end}, if it is still waiting. */
    void stopWaiting() {
        Runnable task = onEnded;
        onEnded = null;
        if (task != null) {
            task.run();
        }
    }
}
