package dev.pando.storage.wal.repair;

import dev.pando.core.entry.LogEntry;
import dev.pando.storage.wal.format.EntryEncoding;
import dev.pando.storage.wal.format.FrameHeader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;

/**
 * Groups entries into the repair frames that take the least space. The frames that first held the entries are one
 * possible grouping, so the result always fits into their space. Filling each frame in turn would not: a frame's size
 * depends on where it starts and on its alignment. Takes linear time. Stateless.
 */
final class RepairFrameSplitter {
    private RepairFrameSplitter() {}

    /**
     * An entry at which the last frame could start.
     *
     * @param bytes the size of all frames in that case, minus the running sum of stored bytes, so that the best start
     *     stays the best as entries are added
     * @param plainBytesBefore the plain size of all earlier entries
     */
    private record Start(int position, long bytes, long plainBytesBefore) {}

    /** Returns frames that each have one term and are within the size limit. */
    static List<List<LogEntry>> split(EntryEncoding encoding, List<LogEntry> entries) {
        int[] starts = bestStarts(encoding, entries);
        List<List<LogEntry>> frames = new ArrayList<>();
        for (int end = entries.size(); end > 0; end = starts[end - 1]) {
            frames.add(entries.subList(starts[end - 1], end));
        }
        Collections.reverse(frames);
        return frames;
    }

    /** Returns for each entry where the last frame starts in the smallest grouping that ends with that entry. */
    private static int[] bestStarts(EntryEncoding encoding, List<LogEntry> entries) {
        int[] starts = new int[entries.size()];
        Deque<Start> candidates = new ArrayDeque<>(); // ascending by position and by bytes
        long leastBytes = 0; // of the frames for the entries so far
        long storedBytes = 0; // of those entries, as if they were in one frame
        long plainBytes = 0;
        LogEntry previous = null;
        int position = 0;
        for (LogEntry entry : entries) {
            if (previous != null && previous.term() != entry.term()) {
                candidates.clear();
            }
            storedBytes += encoding.storedBytes(previous, entry);
            long inNewFrame = leastBytes + FrameHeader.BYTES + encoding.storedBytes(null, entry);
            Start here = new Start(position, inNewFrame - storedBytes, plainBytes);
            plainBytes += FrameHeader.plainBytes(entry.length());
            while (!candidates.isEmpty() && !fits(candidates.getFirst(), plainBytes)) {
                candidates.removeFirst();
            }
            while (!candidates.isEmpty() && candidates.getLast().bytes() > here.bytes()) {
                candidates.removeLast();
            }
            candidates.addLast(here);
            leastBytes = FrameHeader.align(candidates.getFirst().bytes() + storedBytes);
            starts[position++] = candidates.getFirst().position();
            previous = entry;
        }
        return starts;
    }

    private static boolean fits(Start start, long plainBytes) {
        return FrameHeader.BYTES + plainBytes - start.plainBytesBefore() <= FrameHeader.MAX_REPAIR_FRAME_BYTES;
    }
}
