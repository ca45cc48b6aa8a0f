package dev.pando.storage.wal.format;

import dev.pando.core.TermRun;
import dev.pando.storage.Disk;
import dev.pando.storage.checksum.Checksum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Stores a sealed segment's {@link SegmentIndex} in a separate file, so that opening a log need not read every segment.
 * The file is derived data: it is not fsynced, and it is rebuilt if it is missing, torn or belongs to another segment.
 */
public final class IndexFile {
    private static final long MAGIC = 0x50414e444f494458L; // "PANDOIDX"
    private static final int FORMAT = 1;

    private static final int FORMAT_AT = 8;
    private static final int CRC_AT = 12;
    private static final int GROUP_AT = 16;
    private static final int SEQUENCE_AT = 24;
    private static final int SALT_AT = 32;
    private static final int END_AT = 40;
    private static final int LAST_CRC_AT = 48;
    private static final int POINTS_AT = 52;
    private static final int RUNS_AT = 56;
    private static final int CONFIGURATIONS_AT = 60;
    private static final int LAST_INDEX_AT = 64;
    private static final int LAST_TERM_AT = 72;
    private static final int LAST_TIME_AT = 80;
    private static final int HEAD_BYTES = 88;
    private static final int PAIR_BYTES = 2 * Long.BYTES;

    private IndexFile() {}

    public static void write(Disk disk, SealedSegment segment, SegmentIndex index) throws IOException {
        Path unfinished = SegmentNames.unfinished(
                Objects.requireNonNull(segment.path().getParent()), "index-%016x".formatted(segment.sequence()));
        disk.delete(unfinished);
        try (Disk.File file = disk.create(unfinished)) {
            file.write(encode(segment, index), 0);
        }
        disk.rename(unfinished, segment.indexFile());
    }

    /** Durably empties an index file. The empty file still shows that its segment was sealed. */
    public static void empty(Disk disk, Path indexFile) throws IOException {
        try (Disk.File file = disk.open(indexFile)) {
            file.truncate(0);
            file.sync();
        } catch (NoSuchFileException e) {
            // a missing file is just as invalid, once its absence is durable
        }
        disk.syncDirectory(Objects.requireNonNull(indexFile.getParent()));
    }

    /** Reads a segment's index; returns null if its index file cannot be used. */
    public static @Nullable SegmentIndex read(Disk disk, SealedSegment segment) throws IOException {
        ByteBuffer in = load(disk, segment);
        return in != null && in.getInt(FORMAT_AT) == FORMAT && belongsTo(in, segment) ? decode(in, segment) : null;
    }

    /** Returns whether the index file is intact but has a format that this version does not support. */
    public static boolean isOfUnknownFormat(Disk disk, SealedSegment segment) throws IOException {
        ByteBuffer in = load(disk, segment);
        return in != null && in.getInt(FORMAT_AT) != FORMAT;
    }

    /**
     * Reads the whole file; returns null if it is missing, corrupt or unreadable. A valid index is never larger than
     * its segment, which bounds the allocation.
     */
    private static @Nullable ByteBuffer load(Disk disk, SealedSegment segment) throws IOException {
        try (Disk.File file = disk.open(segment.indexFile())) {
            long size = file.size();
            if (size < HEAD_BYTES || size > HEAD_BYTES + segment.end() || size % Long.BYTES != 0) {
                return null;
            }
            ByteBuffer in = ByteBuffer.allocate((int) size);
            boolean isIntact = file.read(in, 0) == size && in.getLong(0) == MAGIC && in.getInt(CRC_AT) == crc(in);
            return isIntact ? in : null;
        } catch (IOException e) {
            return null; // missing or unreadable
        }
    }

    /**
     * Returns the segment salt recorded in an index file, for when the segment header is corrupt; 0 if there is no such
     * file.
     */
    public static long saltIn(Disk disk, Path indexFile) throws IOException {
        try (Disk.File file = disk.open(indexFile)) {
            ByteBuffer salt = ByteBuffer.allocate(Long.BYTES);
            return file.read(salt, SALT_AT) == Long.BYTES ? salt.getLong(0) : 0;
        } catch (IOException e) {
            return 0;
        }
    }

    private static ByteBuffer encode(SealedSegment segment, SegmentIndex index) {
        List<TermRun> runs = index.runs().toList();
        List<SegmentIndex.Place> configurations = index.configurations();
        int pairs = index.points() + runs.size() + configurations.size();
        ByteBuffer out = ByteBuffer.allocate(HEAD_BYTES + pairs * PAIR_BYTES);
        out.putLong(0, MAGIC).putInt(FORMAT_AT, FORMAT);
        out.putLong(GROUP_AT, segment.key().group())
                .putLong(SALT_AT, segment.key().salt());
        out.putLong(SEQUENCE_AT, segment.sequence());
        out.putLong(END_AT, segment.end()).putInt(LAST_CRC_AT, segment.lastCrc());
        out.putInt(POINTS_AT, index.points()).putInt(RUNS_AT, runs.size());
        out.putInt(CONFIGURATIONS_AT, configurations.size());
        out.putLong(LAST_INDEX_AT, index.end().index());
        out.putLong(LAST_TERM_AT, index.end().term())
                .putLong(LAST_TIME_AT, index.end().timeMs());
        out.position(HEAD_BYTES);
        for (int i = 0; i < index.points(); i++) {
            put(out, index.point(i));
        }
        for (TermRun run : runs) {
            out.putLong(run.firstIndex()).putLong(run.term());
        }
        for (SegmentIndex.Place place : configurations) {
            put(out, place);
        }
        out.putInt(CRC_AT, crc(out));
        return out.flip();
    }

    private static void put(ByteBuffer out, SegmentIndex.Place place) {
        out.putLong(place.index()).putLong(place.offset());
    }

    /**
     * Returns whether the index matches a segment. A segment with a rebuilt header may start at a later index than
     * before.
     */
    private static boolean belongsTo(ByteBuffer in, SealedSegment segment) {
        int points = in.getInt(POINTS_AT);
        int runs = in.getInt(RUNS_AT);
        int configurations = in.getInt(CONFIGURATIONS_AT);
        long pairs = (long) points + runs + configurations;
        return Math.min(points, Math.min(runs, configurations)) >= 0
                && in.capacity() == HEAD_BYTES + pairs * PAIR_BYTES
                && (runs == 0
                        || in.getLong(HEAD_BYTES + points * PAIR_BYTES)
                                >= segment.header().firstIndex())
                && in.getLong(GROUP_AT) == segment.key().group()
                && in.getLong(SEQUENCE_AT) == segment.sequence()
                && in.getLong(SALT_AT) == segment.key().salt()
                && in.getLong(END_AT) == segment.end()
                && in.getInt(LAST_CRC_AT) == segment.lastCrc();
    }

    private static SegmentIndex decode(ByteBuffer in, SealedSegment segment) {
        SegmentIndex index = new SegmentIndex(segment.header().before(), segment.firstFrame());
        in.position(HEAD_BYTES);
        for (int i = in.getInt(POINTS_AT); i > 0; i--) {
            index.addPoint(in.getLong(), in.getLong());
        }
        for (int i = in.getInt(RUNS_AT); i > 0; i--) {
            index.runs().append(in.getLong(), in.getLong());
        }
        for (int i = in.getInt(CONFIGURATIONS_AT); i > 0; i--) {
            index.addConfiguration(in.getLong(), in.getLong());
        }
        index.endAt(
                new LogEnd(in.getLong(LAST_INDEX_AT), in.getLong(LAST_TERM_AT), in.getLong(LAST_TIME_AT)),
                in.getLong(END_AT));
        return index;
    }

    private static int crc(ByteBuffer whole) {
        return Checksum.ofBlock(whole, CRC_AT, whole.capacity());
    }
}
