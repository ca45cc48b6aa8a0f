package dev.pando.storage.wal.repair;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.entry.LogEntry;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.wal.format.FrameHeader;
import dev.pando.storage.wal.format.LogEnd;
import dev.pando.storage.wal.format.SegmentKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Frames that take just the room that there is. */
class RepairFrameEncoderTest {
    private static final SegmentKey KEY = new SegmentKey(1, 2);
    private static final LogEnd BEFORE = new LogEnd(7, 1, 0);
    private static final List<LogEntry> ENTRIES = LogStoreContract.entries(8, 9, 1, 100);

    /** How many entries each has, as a reader finds them. */
    private static List<Integer> counts(int length) {
        CorruptRange.LostFrames room =
                new CorruptRange.LostFrames(4096, 4096L + length, 3, 4, BEFORE, List.of(), BEFORE);
        ByteBuffer frames = Objects.requireNonNull(RepairFrameEncoder.encode(KEY, room, BEFORE, ENTRIES));
        assertThat(frames.remaining()).isEqualTo(length);
        List<Integer> counts = new ArrayList<>();
        int at = 0;
        while (at < length) {
            assertThat(FrameHeader.unverifiedHeadLength(frames, at, length - at))
                    .isPositive();
            FrameHeader header = Objects.requireNonNull(FrameHeader.decode(frames, at, KEY, 4096L + at));
            counts.add(header.count());
            at += (int) header.alignedLength();
        }
        return counts;
    }

    @Test
    void more_room_than_a_frame_may_take_is_for_several() {
        int needed = RepairFrameEncoder.lengthOfAll(ENTRIES);
        assertThat(counts(needed)).containsExactly(2);
        assertThat(counts(needed + FrameHeader.BYTES - 8)).containsExactly(2);
        assertThat(counts(needed + FrameHeader.BYTES)).containsExactly(2, 0);
        assertThat(counts(needed + (32 << 20) + 8)).containsExactly(2, 0, 0);
        assertThat(counts(needed + (80 << 20))).containsExactly(2, 0, 0, 0, 0);
    }
}
