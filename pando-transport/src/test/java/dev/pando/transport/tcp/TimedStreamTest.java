package dev.pando.transport.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how a stream measures the time that it is blocked in a write, or idle. */
@Tag("real-clock")
final class TimedStreamTest {

    @Test
    void largeWriteIsSplitIntoChunks() throws IOException {
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        List<Integer> chunks = new ArrayList<>();
        byte[] bytes = new byte[300_000];
        new SplittableRandom(1).nextBytes(bytes);
        try (TimedStream stream = new TimedStream(new OutputStream() {
            @Override
            public void write(int value) {
                throw new AssertionError("Too slow.");
            }

            @Override
            public void write(byte[] chunk, int offset, int length) {
                chunks.add(length);
                written.write(chunk, offset, length);
            }
        })) {
            stream.write(bytes);
        }
        assertThat(chunks).containsExactly(131_072, 131_072, 37_856);
        assertThat(written.toByteArray()).isEqualTo(bytes);
    }

    @Test
    void streamReportsWritingTimeDuringAWriteAndIdleTimeOtherwise() throws IOException, InterruptedException {
        CountDownLatch began = new CountDownLatch(1);
        CountDownLatch proceed = new CountDownLatch(1);
        TimedStream stream = new TimedStream(new OutputStream() {
            @Override
            public void write(int value) {
                throw new AssertionError("Too slow.");
            }

            @Override
            public void write(byte[] chunk, int offset, int length) throws IOException {
                began.countDown();
                try {
                    Await.latch(proceed);
                } catch (InterruptedException e) {
                    throw new IOException(e);
                }
            }
        });
        assertThat(stream.writingNanos()).isZero();
        assertThat(stream.idleNanos()).isPositive();
        Thread writer = new Thread(() -> {
            try {
                stream.write(1);
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        });
        writer.start();
        Await.latch(began);
        long first = stream.writingNanos();
        assertThat(first).isPositive();
        assertThat(stream.writingNanos()).isGreaterThanOrEqualTo(first);
        assertThat(stream.idleNanos()).isZero();
        proceed.countDown();
        writer.join();
        assertThat(stream.writingNanos()).isZero();
        assertThat(stream.idleNanos()).isPositive();
    }
}
