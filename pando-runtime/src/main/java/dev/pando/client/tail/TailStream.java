package dev.pando.client.tail;

import dev.pando.AccessDeniedException;
import dev.pando.ClosedException;
import dev.pando.CompactedException;
import dev.pando.Entry;
import dev.pando.RaftException;
import dev.pando.client.connection.FailoverConnection;
import dev.pando.client.connection.KnownAddresses;
import dev.pando.core.entry.LogEntry;
import dev.pando.internal.Failures;
import dev.pando.internal.call.BufferedListener;
import dev.pando.internal.loop.EventLoop;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.retry.Backoff;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Streams committed entries into the buffer of a listener that {@link dev.pando.PandoClient#tail} returned. It reads
 * from one member at a time over its own connection, continues at the next index after a failover, and checks that
 * indexes have no gaps or duplicates. Flow control is credit-based: the member may send at most the buffer's size, plus
 * the remainder of one entry. Runs on the client's event loop; the consumer's thread calls {@link #credit} and
 * {@link #close}.
 */
public final class TailStream implements FailoverConnection.Owner, BufferedListener.Source {
    public static final long BUFFER_BYTES = 4 << 20;

    /** Credit is returned in large batches, so that one packet covers many entries. */
    private static final BufferedListener.Options LISTENER_OPTIONS =
            new BufferedListener.Options(BUFFER_BYTES, BUFFER_BYTES / 4, false, true);

    private final EventLoop loop;
    private final FailoverConnection connection;
    private final Backoff backoff;
    private final Consumer<TailStream> onEnd;
    private final BufferedListener listener;
    private final boolean follow;

    /** The index of the next expected entry. Only increases. */
    private long nextIndex;

    /** The record bytes added to the buffer and not yet reported as consumed. */
    private long bufferedBytes;

    /** The record bytes that the member may still send; negative if an entry overshot. Valid while running. */
    private long creditBytes;

    /** Whether the tail request has been sent on the current connection. */
    private boolean isRunning;

    private long requestId;
    private boolean isFinished;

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
        this.connection = new FailoverConnection(loop, transport, random, addresses, this);
        this.backoff = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(1), random);
        this.onEnd = onEnd;
        this.nextIndex = from;
        this.follow = follow;
        this.listener = new BufferedListener(LISTENER_OPTIONS, this);
    }

    public BufferedListener listener() {
        return listener;
    }

    /** @param address the address of the member to try first, or null for any */
    public void start(@Nullable String address) {
        if (address != null) {
            connection.prefer(address);
        }
        connection.ensureConnected();
    }

    /** Ends the stream early. The reason completes a sentence. */
    public void end(String why) {
        if (!isFinished) {
            failListener(why, null);
            finish();
        }
    }

    /**
     * Ends the stream because its cluster is gone or rejects the client, unless a member is sending its log to the end.
     *
     * @param subject "cluster" or "group"
     */
    public void abandon(String subject, RaftException why) {
        if (isFinished || (!follow && isRunning)) {
            return;
        }
        if (why instanceof AccessDeniedException) {
            listener.fail(() -> new AccessDeniedException(Failures.messageOf(why), why));
        } else {
            failListener("its " + subject + " is unavailable. " + why.getMessage(), why);
        }
        finish();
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
    public boolean needsConnection() {
        return !isFinished;
    }

    @Override
    public boolean isOnlyListening() {
        return follow;
    }

    @Override
    public void onConnected() {
        sendRequest();
    }

    @Override
    public void onDisconnected() {
        isRunning = false;
    }

    @Override
    public void onPacket(Packet packet) {
        if (isFinished || !isRunning) {
            return;
        }
        if (packet instanceof Packet.TailEntries batch && batch.requestId() == requestId) {
            onEntries(batch.entries());
        } else if (packet instanceof Packet.TailEnd end && end.requestId() == requestId) {
            onEndOfLog(end.lastIndex());
        } else if (packet instanceof Packet.Refused refused && refused.requestId() == requestId) {
            onRejection(refused.refusal());
        } else if (packet instanceof Packet.Compacted compacted && compacted.requestId() == requestId) {
            onCompacted(compacted);
        }
    }

    private void onCompacted(Packet.Compacted compacted) {
        listener.fail(
                () -> new CompactedException(compacted.detail(), compacted.snapshotIndex(), compacted.firstIndex()));
        finish();
    }

    private void sendRequest() {
        long credit = BUFFER_BYTES - bufferedBytes;
        if (!isFinished && !isRunning && credit > 0) {
            requestId++;
            isRunning = connection.send(new Packet.Tail(requestId, nextIndex, follow, credit));
            creditBytes = credit;
        }
    }

    private void onEntries(List<LogEntry> entries) {
        for (LogEntry entry : entries) {
            if (entry.index() != nextIndex) {
                onProtocolViolation("entry " + entry.index() + " when entry " + nextIndex + " was expected");
                return;
            }
            if (creditBytes <= 0) {
                onProtocolViolation("entry " + nextIndex + " without flow-control credit");
                return;
            }
            nextIndex++;
            creditBytes -= entry.length();
            bufferedBytes += entry.length();
        }
        backoff.reset();
        listener.accept(entries.stream().map(Entry::new).toList());
    }

    private void onEndOfLog(long lastIndex) {
        if (lastIndex >= nextIndex) {
            onProtocolViolation("the end of the log at " + lastIndex + " when entry " + nextIndex + " was expected");
        } else {
            String message = "The entry stream has ended: all entries up to index " + (nextIndex - 1) + " were read.";
            listener.complete(() -> new ClosedException(message));
            finish();
        }
    }

    private void onRejection(Packet.Refusal rejection) {
        isRunning = false;
        switch (rejection.code()) {
            case INVALID ->
                end("the member at " + memberAddress() + " rejected the request for entries from index " + nextIndex
                        + ": " + rejection.detail());
            case DENIED -> {
                listener.fail(() -> new AccessDeniedException(rejection.detail()));
                finish();
            }
            case CLOSED -> connection.failOver(rejection.detail());
            default -> loop.schedule(backoff.nextDelayNanos(), this::sendRequest);
        }
    }

    private void onProtocolViolation(String what) {
        String why = "the member at " + memberAddress() + " sent " + what + ", which violates the protocol.";
        failListener(why, new IllegalStateException(why));
        finish();
    }

    private String memberAddress() {
        FailoverConnection.Peer peer = connection.peer();
        return peer == null ? "an unknown address" : peer.address();
    }

    /** Returns consumed bytes to the member as new credit. */
    private void onConsumed(long bytes) {
        bufferedBytes -= bytes;
        if (isFinished) {
            return;
        }
        if (!isRunning) {
            sendRequest();
        } else if (connection.send(new Packet.TailCredit(requestId, bytes))) {
            creditBytes += bytes;
        } else {
            connection.failOver("The connection to the member at " + memberAddress() + " is not accepting data.");
        }
    }

    private void finish() {
        isFinished = true;
        if (isRunning) {
            connection.send(new Packet.TailCancel(requestId));
        }
        connection.close();
        onEnd.accept(this);
    }
}
