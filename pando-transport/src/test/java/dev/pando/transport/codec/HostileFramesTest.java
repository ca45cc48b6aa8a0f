package dev.pando.transport.codec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.testsupport.Sweep;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Feeds seeded random and mutated bytes to the decoders. Each input must decode or throw {@link WireFormatException},
 * and allocation must be proportional to its size.
 */
@Tag("extended")
final class HostileFramesTest {
    private static final int ROUNDS = Sweep.isSampled() ? 3_000 : 50_000;

    /** Allows for an exception with its stack trace, and for an address of up to 64 KiB in a configuration. */
    private static final long FIXED_BYTES = 128 << 10;

    /** An entry of at least 52 bytes needs a 24-byte object. A payload needs a copy and an array header. */
    private static final long FACTOR = 10;

    /** The initial allocation for a long frame, whatever length it declares. */
    private static final long FIRST_CHUNK_BYTES = 64 << 10;

    private final SplittableRandom random = new SplittableRandom(20_261_123);

    private static List<byte[]> contents() {
        List<byte[]> contents = new ArrayList<>();
        for (Packet packet : Samples.packets().values()) {
            byte[] frame = FrameCodec.encode(Samples.GROUP, packet);
            contents.add(Arrays.copyOfRange(frame, FrameCodec.LENGTH_BYTES, frame.length));
        }
        return contents;
    }

    /** Returns whether the bytes decode. A decoded packet must re-encode to the same bytes. */
    private static boolean decodes(byte[] content) throws Exception {
        assertThat(Allocations.of(() -> decoded(content))).isLessThan(FIXED_BYTES + FACTOR * content.length);
        FrameCodec.Frame frame = decoded(content);
        if (frame == null) {
            return false;
        }
        Packet packet = frame.packet();
        if (packet != null && !(packet instanceof Packet.Reconfigured)) { // a configuration is sorted as it is read
            byte[] again = FrameCodec.encode(frame.group(), packet);
            assertThat(Arrays.copyOfRange(again, FrameCodec.LENGTH_BYTES, again.length))
                    .isEqualTo(content);
        }
        return true;
    }

    private static FrameCodec.@Nullable Frame decoded(byte[] content) {
        try {
            return FrameCodec.decode(content);
        } catch (WireFormatException e) {
            return null;
        }
    }

    @Test
    void randomBytesDecodeOrGiveAnError() throws Exception {
        for (int i = 0; i < ROUNDS; i++) {
            byte[] content = new byte[random.nextInt(200)];
            random.nextBytes(content);
            if (content.length > 8 && random.nextInt(8) > 0) { // otherwise few inputs would have a known type
                content[8] = (byte) (random.nextBoolean() ? 16 + random.nextInt(7) : 32 + random.nextInt(224));
            }
            decodes(content);
        }
    }

    @Test
    void mutatedFramesDecodeOrGiveAnError() throws Exception {
        List<byte[]> contents = contents();
        int decoded = 0;
        for (int i = 0; i < ROUNDS; i++) {
            byte[] content = contents.get(random.nextInt(contents.size())).clone();
            for (int mutations = 1 + random.nextInt(3); mutations > 0; mutations--) {
                content = mutated(content);
            }
            decoded += decodes(content) ? 1 : 0;
        }
        // Both valid and invalid frames must be common, or the test covers only one case.
        assertThat(decoded).isBetween(ROUNDS / 20, ROUNDS * 19 / 20);
    }

    private byte[] mutated(byte[] content) {
        if (content.length < 2) {
            return new byte[] {1, 2, 3};
        }
        byte[] copy = content.clone();
        int at = random.nextInt(content.length);
        switch (random.nextInt(6)) {
            case 0 -> copy[at] ^= (byte) (1 << random.nextInt(8));
            case 1 -> copy[at] = (byte) random.nextInt(256);
            case 2 -> copy = Arrays.copyOf(content, at);
            case 3 -> copy = Arrays.copyOf(content, content.length + 1 + random.nextInt(20));
            case 4 -> { // a wrong length or count
                if (content.length >= at + Integer.BYTES) {
                    int[] wrongLengths = {-1, Integer.MAX_VALUE, Integer.MIN_VALUE, content.length, 1 << 18, 1 << 24};
                    ByteBuffer.wrap(copy).putInt(at, wrongLengths[random.nextInt(wrongLengths.length)]);
                }
            }
            default -> { // a range copied to another offset
                int length = random.nextInt(content.length - at);
                System.arraycopy(content, random.nextInt(content.length - length), copy, at, length);
            }
        }
        return copy;
    }

    @Test
    void overstatedListSizesCauseNoLargeAllocation() throws Exception {
        for (int type : new int[] {18, 32, 48, 65, 83, 128, 161, 176}) {
            for (int claim : new int[] {1 << 18, 3_000, 1 << 24, Integer.MAX_VALUE, -1}) {
                for (int at = FrameCodec.HEADER_BYTES; at < 150; at++) {
                    byte[] content = new byte[160];
                    content[8] = (byte) type;
                    ByteBuffer.wrap(content).putInt(at, claim);
                    decodes(content);
                }
            }
        }
    }

    @Test
    void manySmallPayloadsAllocateInProportionToTheFrame() throws Exception {
        for (int payload = 0; payload < 4; payload++) {
            List<byte[]> payloads = new ArrayList<>();
            for (int i = 0; i < Packet.Append.MAX_PAYLOADS; i++) {
                payloads.add(new byte[payload]);
            }
            byte[] frame = FrameCodec.encode(1, new Packet.Append(1, 1, 1, true, 0, payloads));
            assertThat(decodes(Arrays.copyOfRange(frame, FrameCodec.LENGTH_BYTES, frame.length)))
                    .isTrue();
        }
    }

    @Test
    void mutatedHandshakesDecodeOrGiveAnError() throws Exception {
        byte[] hello = Handshake.encode(new Hello(1, 3, new ClusterId(1, 2), null, null, 5, 6, 0, "", Descent.NONE));
        byte[] content = Arrays.copyOfRange(hello, Handshake.magic().length + FrameCodec.LENGTH_BYTES, hello.length);
        for (int i = 0; i < ROUNDS; i++) {
            byte[] mutated = mutated(content);
            try {
                Handshake.decodeHello(mutated);
            } catch (WireFormatException expected) {
                assertThat(expected).hasMessageEndingWith(".");
            }
            try {
                Handshake.decodeVerdict(Hello.client(ClusterId.UNKNOWN), mutated);
            } catch (WireFormatException expected) {
                assertThat(expected).hasMessageEndingWith(".");
            }
        }
    }

    @Test
    void garbageStreamsDoNotAllocateTheirDeclaredLengths() throws Exception {
        for (int i = 0; i < ROUNDS / 10; i++) {
            byte[] garbage = new byte[random.nextInt(300)];
            random.nextBytes(garbage);
            if (garbage.length > 2 && random.nextBoolean()) {
                garbage[0] = 0; // a length that is allowed
                garbage[1] &= 0x7f;
            }
            assertThat(Allocations.of(() -> readAll(garbage))).isLessThan(FIXED_BYTES + FIRST_CHUNK_BYTES);
        }
    }

    private static void readAll(byte[] stream) throws IOException {
        FrameInput in = new FrameInput(new ByteArrayInputStream(stream), 4_096);
        try {
            do {
                // read until the stream ends or is rejected
            } while (in.frame(64 << 20) != null);
        } catch (WireFormatException | EOFException expected) {
            assertThat(expected).hasMessageEndingWith(".");
        }
    }
}
