package dev.pando.jdbc.internal.wire;

import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import java.io.IOException;
import java.util.Arrays;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The two byte streams of one session. Many sessions share a connection, so the transport's thread must never wait for
 * one of them. Each side therefore sends only as much as the other has allowed with <i>credit</i>, which also bounds the
 * memory of a session.
 *
 * <p>The session's thread reads and writes. The transport's thread passes in the frames.
 */
public final class SessionChannel implements ValueReader.Source, ValueWriter.Sink {
    /** The most that one side may have sent before the other has read it. */
    public static final int WINDOW_BYTES = 192 << 10;

    /** What a frame uses beside its bytes, so that many small frames cannot exceed the window's memory. */
    private static final int FRAME_BYTES = 64;

    /** Credit is returned in steps of this size, so that a small call needs no further frame. */
    private static final int CREDIT_STEP_BYTES = WINDOW_BYTES / 3;

    private static final byte[] NO_BYTES = {};

    private final long id;
    private final Consumer<Packet.Sql> sender;
    private final Waits waits;
    private final Queue<byte[]> inbox = new ConcurrentLinkedQueue<>();

    /** How much this side may still send. */
    private final AtomicLong credit = new AtomicLong();

    /** How much the peer may still send. */
    private final AtomicLong peerCredit = new AtomicLong(WINDOW_BYTES);

    private final AtomicReference<@Nullable Ending> ending = new AtomicReference<>();

    /** What the session's thread has read since it last returned credit. */
    private long readBytes;

    /** Blocks and wakes the session's thread. */
    public interface Waits {
        /** Returns once a condition holds, or throws to give up. */
        void await(BooleanSupplier condition) throws IOException;

        /** Called by any thread after a change that may satisfy a condition. */
        void wake();
    }

    /** @param sender never blocks. If it cannot send a frame, it ends the connection */
    public SessionChannel(long id, Consumer<Packet.Sql> sender, Waits waits) {
        this.id = id;
        this.sender = sender;
        this.waits = waits;
    }

    /** Handles a frame of the kinds {@code DATA}, {@code CREDIT} and {@code CLOSE}. Any other ends the session. */
    public void received(Packet.Sql frame) {
        switch (frame.kind()) {
            case DATA -> addData(frame.bytes());
            case CREDIT -> addCredit(frame.number());
            case CLOSE -> end(Ending.of(frame));
            default -> violated("a frame of the kind " + frame.kind());
        }
    }

    private void addData(byte[] bytes) {
        long left = peerCredit.addAndGet(-(bytes.length + FRAME_BYTES));
        if (left < 0) {
            violated("data beyond its credit");
        } else if (ending.get() == null) {
            inbox.add(bytes);
            waits.wake();
        }
    }

    public void addCredit(long bytes) {
        if (bytes > WINDOW_BYTES - credit.get()) {
            violated("credit beyond the window");
            return;
        }
        credit.addAndGet(bytes);
        waits.wake();
    }

    private void violated(String what) {
        end(new Ending(Ending.Cause.LOST, "The peer has sent " + what + "."));
    }

    /** Makes writes fail, and reads too once they have returned the earlier data. Sends nothing. The first call wins. */
    public void end(Ending reason) {
        ending.compareAndSet(null, reason);
        waits.wake();
    }

    /** Returns null while the session is open. */
    public @Nullable Ending ending() {
        return ending.get();
    }

    @Override
    public byte[] read() throws IOException {
        if (inbox.isEmpty()) {
            waits.await(() -> !inbox.isEmpty() || ending.get() != null);
        }
        byte[] bytes = inbox.poll();
        if (bytes == null) {
            throw Objects.requireNonNull(ending.get());
        }
        readBytes += bytes.length + FRAME_BYTES;
        if (readBytes >= CREDIT_STEP_BYTES) {
            peerCredit.addAndGet(readBytes);
            signal(Packet.Sql.Kind.CREDIT, readBytes);
            readBytes = 0;
        }
        return bytes;
    }

    @Override
    public void write(byte[] block, int length) throws IOException {
        int cost = length + FRAME_BYTES;
        if (credit.get() < cost) {
            waits.await(() -> credit.get() >= cost || ending.get() != null);
        }
        Ending reason = ending.get();
        if (reason != null) {
            throw reason;
        }
        credit.addAndGet(-cost);
        sender.accept(new Packet.Sql(id, Packet.Sql.Kind.DATA, 0, Arrays.copyOf(block, length)));
    }

    /** Returns whether the next write needs no wait. */
    public boolean hasCreditForBlock() {
        return credit.get() >= Packet.Sql.MAX_BYTES + FRAME_BYTES;
    }

    /** Sends a frame without bytes, which needs no credit. */
    public void signal(Packet.Sql.Kind kind, long number) {
        sender.accept(new Packet.Sql(id, kind, number, NO_BYTES));
    }

    /** Sends a {@code CLOSE} frame. */
    public void close(Ending reason) {
        sender.accept(reason.toFrame(id));
    }

    /** Returns a sender that writes on the calling thread if it can, which saves waking another one. */
    public static Consumer<Packet.Sql> senderOn(Connection connection) {
        return frame -> {
            boolean isQueued = connection.gather(0, frame);
            if (isQueued) {
                connection.flush();
            } else {
                connection.close();
            }
        };
    }
}
