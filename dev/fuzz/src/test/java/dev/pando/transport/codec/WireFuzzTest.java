package dev.pando.transport.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.fuzz.Allocation;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;

/** Fuzzes the wire format: handshakes, frames and streams of frames. */
@Tag("extended")
final class WireFuzzTest {
    private static final Hello OFFER = new Hello(1, 3, ClusterId.UNKNOWN, null, null, 0, 0, 0, "", Descent.NONE);

    @FuzzTest
    void decodeFrame(byte[] content) throws Exception {
        Allocation.bounded(content.length, () -> decode(content));
    }

    /** A decoded packet must re-encode to the same bytes. */
    private static void decode(byte[] content) {
        FrameCodec.Frame frame;
        try {
            frame = FrameCodec.decode(content);
        } catch (WireFormatException expected) {
            return;
        }
        Packet packet = frame.packet();
        if (packet != null) {
            byte[] again = FrameCodec.encode(frame.group(), packet);
            assertThat(Arrays.copyOfRange(again, FrameCodec.LENGTH_BYTES, again.length))
                    .isEqualTo(content);
        }
    }

    @FuzzTest
    void decodeClientHello(byte[] content) throws Exception {
        Allocation.bounded(content.length, () -> {
            try {
                Hello hello = Handshake.decodeHello(content);
                assertThat(Handshake.decodeHello(content(Handshake.encode(hello))))
                        .isEqualTo(hello);
            } catch (WireFormatException expected) {
                // any other exception is a bug
            }
        });
    }

    @FuzzTest
    void decodeServerVerdict(byte[] content) throws Exception {
        Allocation.bounded(content.length, () -> {
            try {
                Verdict verdict = Handshake.decodeVerdict(OFFER, content);
                assertThat(Handshake.encode(verdict)).hasSizeLessThan(FrameBound.HANDSHAKE_BYTES);
            } catch (WireFormatException expected) {
                // any other exception is a bug
            }
        });
    }

    private static byte[] content(byte[] handshake) {
        return Arrays.copyOfRange(handshake, Handshake.magic().length + FrameCodec.LENGTH_BYTES, handshake.length);
    }

    @FuzzTest
    void readStream(byte[] stream) throws Exception {
        Allocation.bounded(stream.length, () -> readAll(stream));
    }

    private static void readAll(byte[] stream) throws IOException {
        FrameInput in = new FrameInput(new ByteArrayInputStream(stream), 4_096);
        try {
            for (byte[] frame = in.frame(64 << 20); frame != null; frame = in.frame(64 << 20)) {
                decode(frame);
            }
        } catch (WireFormatException | EOFException expected) {
            // any other exception is a bug
        }
    }
}
