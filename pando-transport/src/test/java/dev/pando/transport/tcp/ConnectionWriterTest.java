package dev.pando.transport.tcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.transport.Packet;
import dev.pando.transport.codec.FrameCodec;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that queued packets are written in order and release their queue capacity. */
final class ConnectionWriterTest {
    private final SendQueue queue = new SendQueue(1 << 20);
    private final ByteArrayOutputStream written = new ByteArrayOutputStream();

    private void offer(Packet packet) {
        assertThat(queue.offer(3, packet, FrameCodec.length(packet))).isTrue();
    }

    @Test
    void writerDrainsAFinishedQueueInOrderAndReturns() throws IOException {
        offer(new Packet.Leave(1));
        offer(new Packet.Leave(2));
        queue.finish();
        new ConnectionWriter(queue, written).run();
        ByteArrayOutputStream expected = new ByteArrayOutputStream();
        expected.write(FrameCodec.encode(3, new Packet.Leave(1)));
        expected.write(FrameCodec.encode(3, new Packet.Leave(2)));
        assertThat(written.toByteArray()).isEqualTo(expected.toByteArray());
        assertThat(queue.queuedBytes()).isZero();
    }

    @Test
    void aPacketThatWasChangedWhileItWaitedIsNotSentAsGarbage() {
        List<byte[]> payloads = new ArrayList<>(List.of(new byte[10]));
        offer(new Packet.Append(1, 1, 1, false, 0, payloads));
        payloads.add(new byte[5]);
        assertThatThrownBy(() -> new ConnectionWriter(queue, written).run())
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("was modified while it was queued");
    }

    /** Accepts a limited number of bytes without blocking. */
    private static final class LimitedOutput extends NonBlockingOutput {
        private final ByteArrayOutputStream now = new ByteArrayOutputStream();
        private final ByteArrayOutputStream later = new ByteArrayOutputStream();
        private int capacity;

        @Override
        int writeNow(byte[] bytes, int offset, int length) {
            int count = Math.min(capacity, length);
            capacity -= count;
            now.write(bytes, offset, count);
            return count;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            later.write(bytes, offset, length);
        }
    }

    private static byte[] frames(int... ids) throws IOException {
        ByteArrayOutputStream frames = new ByteArrayOutputStream();
        for (int id : ids) {
            frames.write(FrameCodec.encode(3, new Packet.Leave(id)));
        }
        return frames.toByteArray();
    }

    @Test
    void smallBatchIsWrittenByTheFlushingThread() throws IOException {
        LimitedOutput output = new LimitedOutput();
        output.capacity = 1_000;
        ConnectionWriter writer = new ConnectionWriter(queue, output);
        offer(new Packet.Leave(1));
        offer(new Packet.Leave(2));
        writer.flush();
        assertThat(output.now.toByteArray()).isEqualTo(frames(1, 2));
        assertThat(queue.queuedBytes()).isZero();
    }

    @Test
    void writerSendsTheRestOfAPartialWriteBeforeLaterPackets() throws IOException {
        LimitedOutput output = new LimitedOutput();
        output.capacity = 30;
        ConnectionWriter writer = new ConnectionWriter(queue, output);
        offer(new Packet.Leave(1));
        offer(new Packet.Leave(2));
        writer.flush();
        output.capacity = 1_000;
        offer(new Packet.Leave(3));
        writer.flush(); // defers to the writer thread, so as not to overtake the unwritten bytes
        queue.finish();
        writer.run();
        byte[] all = frames(1, 2, 3);
        assertThat(output.now.toByteArray()).isEqualTo(Arrays.copyOf(all, 30));
        assertThat(output.later.toByteArray()).isEqualTo(Arrays.copyOfRange(all, 30, all.length));
    }

    @Test
    void largePacketIsLeftToTheWriterThread() throws IOException {
        LimitedOutput output = new LimitedOutput();
        output.capacity = 1 << 20;
        ConnectionWriter writer = new ConnectionWriter(queue, output);
        Packet large = new Packet.Append(1, 1, 1, false, 0, List.of(new byte[140_000]));
        offer(large);
        writer.flush();
        assertThat(output.now.size()).isZero();
        queue.finish();
        writer.run();
        assertThat(output.later.toByteArray()).isEqualTo(FrameCodec.encode(3, large));
    }
}
