package dev.pando.storage.snapshot.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the output with the JDK's inflater, which every release uses to read a snapshot. */
@Tag("extended")
final class QuickDeflaterTest {
    private static final int OFFSET = 20;
    private static final int MAX_BYTES = ChunkFormat.MAX_CONTENT_BYTES;

    private final Random random = new Random(1);
    private final byte[] output = new byte[3 * MAX_BYTES];
    private final QuickDeflater deflater = new QuickDeflater(output);

    /** Returns the compressed length. */
    private int checkRoundTrip(byte[] content) throws DataFormatException {
        byte[] input = new byte[OFFSET + content.length];
        System.arraycopy(content, 0, input, OFFSET, content.length);
        int length = deflater.deflate(input, OFFSET, content.length, 2 * MAX_BYTES);
        Inflater inflater = new Inflater(true);
        inflater.setInput(output, OFFSET, length);
        byte[] inflated = new byte[content.length + 1];
        int inflatedLength = inflater.inflate(inflated);
        assertThat(ByteBuffer.wrap(inflated, 0, inflatedLength)).isEqualTo(ByteBuffer.wrap(content));
        assertThat(inflater.finished()).isTrue();
        assertThat(inflater.getRemaining()).isZero();
        inflater.end();
        return length;
    }

    @Test
    void runOfEveryLengthAndByteRoundTripsAsAFewMatches() throws DataFormatException {
        for (int length = 0; length < 800; length++) {
            byte[] run = new byte[length];
            Arrays.fill(run, (byte) length);
            assertThat(checkRoundTrip(run)).isLessThan(14);
        }
    }

    @Test
    void repeatAtTheEdgeOfEveryDistanceCodeRoundTrips() throws DataFormatException {
        for (int power = 2; power <= 32_768; power *= 2) {
            for (int distance : new int[] {power - 1, power, power + 1, power * 3 / 2, power * 3 / 2 + 1}) {
                byte[] content = new byte[distance + 40];
                for (int i = 0; i < 40; i++) {
                    content[i] = i < distance ? (byte) random.nextInt(1, 256) : content[i];
                    content[distance + i] = content[i];
                }
                checkRoundTrip(content);
            }
        }
    }

    @Test
    void randomMixOfLiteralsAndRepeatsRoundTrips() throws DataFormatException {
        for (int round = 0; round < 100; round++) {
            byte[] content = new byte[round % 4 == 0 ? MAX_BYTES : random.nextInt(MAX_BYTES)];
            int alphabet = 1 << random.nextInt(1, 9);
            int meanRun = 1 << random.nextInt(1, 10);
            int distance = 0;
            for (int i = 1; i < content.length; i++) {
                if (random.nextInt(meanRun) == 0) {
                    distance = random.nextBoolean() ? 0 : 1 + random.nextInt(i);
                }
                content[i] = distance == 0 ? (byte) random.nextInt(alphabet) : content[i - distance];
            }
            checkRoundTrip(content);
        }
    }

    @Test
    void longestCodesFitTheOutputArrayAndAreRejectedBeyondTheLimit() throws DataFormatException {
        byte[] content = new byte[MAX_BYTES];
        for (int i = 0; i < content.length; i++) {
            content[i] = (byte) random.nextInt(144, 256);
        }
        int needed = checkRoundTrip(content);
        QuickDeflater tight = new QuickDeflater(new byte[QuickDeflater.outputBytesFor(MAX_BYTES)]);

        assertThat(tight.deflate(content, 0, MAX_BYTES, needed)).isEqualTo(needed);
        assertThat(tight.deflate(content, 0, MAX_BYTES, needed - 1)).isZero();
    }
}
