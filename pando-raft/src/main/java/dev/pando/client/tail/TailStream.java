package dev.pando.client.tail;

import dev.pando.ClosedException;
import dev.pando.Entry;
import dev.pando.client.connection.FailoverConnection;
import dev.pando.client.connection.KnownAddresses;
import dev.pando.core.entry.LogEntry;
import dev.pando.internal.BufferedListener;
import dev.pando.internal.EventLoop;
import dev.pando.transport.Backoff;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The network side of a tail. It streams committed entries from one member at a time over its own connection, and
 * continues at the next index after a failover. It checks that indexes have no gaps or duplicates. Flow control is
 * credit-based: the member may send at most the buffer's size, plus the remainder of one entry. Runs on the client's
 * event loop.
 */
public final class TailStream implements FailoverConnection.Owner, BufferedListener.Source {
    public static final long BUFFER_BYTES = 4 << 20;

    /** Credit is returned in large batches, so that one packet covers many entries. */
    private static final BufferedListener.Options LISTENER_OPTIONS =
            new BufferedListener.Options(BUFFER_BYTES, BUFFER_BYTES / 4, false, true);

    private final EventLoop loop;
    private final FailoverConnection link;
    private final Backoff backoff;
    private final Consumer<TailStream> onEnd;
    private final BufferedListener listener;
    private final boolean follow;

    /** The index of the next expected entry. Only increases. */
    private long next;

    /** The record bytes added to the buffer and not yet reported as consumed. */
    private long heldBytes;

    /** The record bytes that the member may still send; negative if an entry overshot. Valid while running. */
    private long creditBytes;

    /** Whether the tail request has been sent on the current connection. */
    private boolean isRunning;

    private long requestId;
    private boolean isOver;

    /** @param onEnd called once, on the loop, when the stream ends */
    public TailStream(
            EventLoop loop,
            Transport transport,
            RandomGenerator random,
            KnownAddresses addresses,
            long from,
            boolean follow,
            Consumer<TailStream> onEnd) {
        this.loop = loop;
        this.link = new FailoverConnection(loop, transport, random, addresses, this);
        this.backoff = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(1), random);
        this.onEnd = onEnd;
        this.next = from;
        this.follow = follow;
        this.listener = new BufferedListener(LISTENER_OPTIONS, this);
    }

    public BufferedListener listener() {
        return listener;
    }

    /** @param address the address of the member to try first, or null for any */
    public void begin(@Nullable String address) {
        if (address != null) {
            link.prefer(address);
        }
        link.need();
    }

    /** Ends the stream early. The reason completes a sentence. */
    public void end(String why) {
        if (!isOver) {
            failListener(why, null);
            over();
        }
    }

    /** Fails the consumer's reads after the buffered entries. The reason completes a sentence. Thread-safe. */
    public void failListener(String why, @Nullable Throwable cause) {
        String message = "The entry stream ended early: " + why;
        listener.fail(() -> cause == null ? new ClosedException(message) : new ClosedException(message, cause));
    }

    @Override
    public void credit(long bytes) {
        loop.execute(() -> onConsumed(bytes));
    }

    @Override
    public void close() {
        loop.execute(() -> end("the listener was closed."));
    }

    @Override
    public boolean needsLink() {
        return !isOver;
    }

    @Override
    public void up() {
        ask();
    }

    @Override
    public void down() {
        isRunning = false;
    }

    @Override
    public void received(Packet packet) {
        if (isOver || !isRunning) {
            return;
        }
        if (packet instanceof Packet.TailEntries more && more.requestId() == requestId) {
            received(more.entries());
        } else if (packet instanceof Packet.TailEnd end && end.requestId() == requestId) {
            ended(end.lastIndex());
        } else if (packet instanceof Packet.Refused refused && refused.requestId() == requestId) {
            refused(refused.refusal());
        }
    }

    private void ask() {
        long credit = BUFFER_BYTES - heldBytes;
        if (!isOver && !isRunning && credit > 0) {
            requestId++;
            isRunning = link.send(new Packet.Tail(requestId, next, follow, credit));
            creditBytes = credit;
        }
    }

    private void received(List<LogEntry> entries) {
        for (LogEntry entry : entries) {
            if (entry.index() != next) {
                onProtocolViolation("entry " + entry.index() + " when entry " + next + " was expected");
                return;
            }
            if (creditBytes <= 0) {
                onProtocolViolation("entry " + next + " without flow-control credit");
                return;
            }
            next++;
            creditBytes -= entry.length();
            heldBytes += entry.length();
        }
        backoff.reset();
        listener.accept(entries.stream().map(Entry::new).toList());
    }

    private void ended(long lastIndex) {
        if (lastIndex >= next) {
            onProtocolViolation("the end of the log at " + lastIndex + " when entry " + next + " was expected");
        } else {
            String message = "The entry stream has ended: all entries up to index " + (next - 1) + " were read.";
            listener.complete(() -> new ClosedException(message));
            over();
        }
    }

    private void refused(Packet.Refusal refusal) {
        isRunning = false;
        switch (refusal.code()) {
            case INVALID ->
                end("the member at " + member() + " rejected the request for entries from index " + next + ": "
                        + refusal.detail());
            case CLOSED -> link.failOver(refusal.detail());
            default -> loop.schedule(backoff.nextDelayNanos(), this::ask);
        }
    }

    private void onProtocolViolation(String what) {
        String why = "the member at " + member() + " sent " + what + ", which violates the protocol.";
        failListener(why, new IllegalStateException(why));
        over();
    }

    private String member() {
        FailoverConnection.Peer peer = link.peer();
        return peer == null ? "an unknown address" : peer.address();
    }

    /** Returns consumed bytes to the member as new credit. */
    private void onConsumed(long bytes) {
        heldBytes -= bytes;
        if (isOver) {
            return;
        }
        if (!isRunning) {
            ask();
        } else if (link.send(new Packet.TailCredit(requestId, bytes))) {
            creditBytes += bytes;
        } else {
            link.failOver("The connection to the member at " + member() + " is not accepting data.");
        }
    }

    private void over() {
        isOver = true;
        if (isRunning) {
            link.send(new Packet.TailCancel(requestId));
        }
        link.close();
        onEnd.accept(this);
    }
}
