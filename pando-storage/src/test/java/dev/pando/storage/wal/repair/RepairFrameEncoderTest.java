package dev.pando.storage.wal.repair;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.wal.format.FrameHeader;
import dev.pando.storage.wal.format.LogEnd;
import dev.pando.storage.wal.format.SegmentFormat;
import dev.pando.storage.wal.format.SegmentKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Repair frames fill exactly the space of the lost frames. */
@ParameterizedClass
@EnumSource(SegmentFormat.class)
class RepairFrameEncoderTest {
    @Parameter
    private SegmentFormat format = SegmentFormat.PLAIN;

    private static final LogEnd BEFORE = new LogEnd(7, 1, 0);
    private static final List<LogEntry> ENTRIES = LogStoreContract.entries(8, 9, 1, 100);

    /** Encodes frames of this total length, and returns the number of entries in each. */
    private List<Integer> counts(int length) {
        SegmentKey key = new SegmentKey(1, 2, format);
        CorruptRange.LostFrames gap =
                new CorruptRange.LostFrames(4096, 4096L + length, 3, 4, BEFORE, List.of(), BEFORE);
        ByteBuffer frames = Objects.requireNonNull(RepairFrameEncoder.encode(key, gap, BEFORE, ENTRIES));
        assertThat(frames.remaining()).isEqualTo(length);
        List<Integer> counts = new ArrayList<>();
        int at = 0;
        while (at < length) {
            assertThat(FrameHeader.unverifiedHeadLength(frames, at, format, length - at))
                    .isPositive();
            FrameHeader header = Objects.requireNonNull(FrameHeader.decode(frames, at, key, 4096L + at));
            counts.add(header.count());
            at += (int) header.alignedLength();
        }
        return counts;
    }

    @Test
    void excess_space_is_padded_with_empty_frames() {
        int needed = RepairFrameEncoder.lengthOfAll(format.encoding(), ENTRIES);
        assertThat(counts(needed)).containsExactly(2);
        assertThat(counts(needed + FrameHeader.BYTES - 8)).containsExactly(2);
        assertThat(counts(needed + FrameHeader.BYTES)).containsExactly(2, 0);
        assertThat(counts(needed + (32 << 20) + 8)).containsExactly(2, 0, 0);
        assertThat(counts(needed + (80 << 20))).containsExactly(2, 0, 0, 0, 0);
    }

    /** The original frames may be repair frames themselves, and so may be as large as the new ones. */
    @Test
    void entries_fit_into_the_space_of_any_frames_that_held_them() {
        SplittableRandom random = new SplittableRandom(1);
        for (int round = 0; round < 300; round++) {
            List<LogEntry> entries = new ArrayList<>();
            long original = 0;
            for (int frames = 2 + random.nextInt(3); frames > 0; frames--) {
                List<LogEntry> frame = fullFrame(entries.size() + 1L, random);
                original += FrameHeader.align(FrameHeader.lengthOf(format.encoding(), frame));
                entries.addAll(frame);
            }

            List<List<LogEntry>> split = RepairFrameSplitter.split(format.encoding(), entries);

            assertThat(split.stream().flatMap(List::stream).toList()).isEqualTo(entries);
            assertThat(split)
                    .allMatch(frame -> frame.size() == 1 || plainLength(frame) <= FrameHeader.MAX_REPAIR_FRAME_BYTES);
            assertThat((long) RepairFrameEncoder.lengthOfAll(format.encoding(), entries))
                    .as("round %s", round)
                    .isLessThanOrEqualTo(original);
        }
    }

    private static List<LogEntry> fullFrame(long firstIndex, SplittableRandom random) {
        int limit = random.nextBoolean() ? FrameHeader.MAX_SHARED_BYTES : FrameHeader.MAX_REPAIR_FRAME_BYTES;
        long session = random.nextLong();
        List<LogEntry> frame = new ArrayList<>();
        while (frame.isEmpty() || plainLength(frame) <= limit) {
            long index = firstIndex + frame.size();
            byte[] payload = new byte[random.nextInt(random.nextInt(8) == 0 ? 70_000 : 6_000)];
            frame.add(LogEntry.encode(1, index, 1, 1L << 40, new Proposal(EntryKind.DATA, session, index, 0, payload)));
        }
        return frame.subList(0, Math.max(1, frame.size() - 1));
    }

    private static int plainLength(List<LogEntry> frame) {
        return FrameHeader.lengthOf(SegmentFormat.PLAIN.encoding(), frame);
    }
}
