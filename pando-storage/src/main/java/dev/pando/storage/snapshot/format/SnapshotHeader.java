package dev.pando.storage.snapshot.format;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.checksum.Checksum;
import dev.pando.storage.internal.Failures;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.UnknownFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The header of a snapshot file. The same point and ID always encode to the same bytes.
 *
 * @param group the group that the snapshot belongs to
 * @param id generated randomly for each snapshot; seeds the chunk checksums
 * @param point the log position that the snapshot covers
 * @param hasFiles whether the file ends with a {@link Manifest}. Only then is it written in format 2
 */
public record SnapshotHeader(long group, long id, SnapshotPoint point, boolean hasFiles) {
    public static final int FORMAT = 2;

    private static final int FORMAT_WITHOUT_FILES = 1;

    private static final long MAGIC = 0x50414e444f534e50L; // "PANDOSNP"
    private static final int MAX_BYTES = 64 << 20;
    private static final int ID_BYTES = 2 * Long.BYTES;

    // Field offsets. The first four fields keep their offsets in every future format.
    private static final int FORMAT_AT = 8;
    private static final int LENGTH_AT = 12;
    private static final int CRC_AT = 16;
    private static final int CONFIGURATION_LENGTH_AT = 20;
    private static final int GROUP_AT = 24;
    private static final int ID_AT = 32;
    private static final int INDEX_AT = 40;
    private static final int TERM_AT = 48;
    private static final int TIME_AT = 56;
    private static final int CONFIGURATION_INDEX_AT = 64;
    private static final int REMOVED_AT = 72; // followed by 4 zero bytes
    private static final int BYTES = 80;

    /** A header read from a file, with its encoded length and checksum. */
    public record Found(SnapshotHeader header, int length, int crc) {}

    public SnapshotHeader(long group, long id, SnapshotPoint point) {
        this(group, id, point, false);
    }

    public ByteBuffer encode() {
        byte[] configuration = point.configuration().configuration().encode();
        List<MemberId> removed = point.removed();
        int length = Math.addExact(BYTES + configuration.length, Math.multiplyExact(removed.size(), ID_BYTES));
        ByteBuffer out = ByteBuffer.allocate(length);
        out.putLong(0, MAGIC)
                .putInt(FORMAT_AT, hasFiles ? FORMAT : FORMAT_WITHOUT_FILES)
                .putInt(LENGTH_AT, length);
        out.putInt(CONFIGURATION_LENGTH_AT, configuration.length);
        out.putLong(GROUP_AT, group).putLong(ID_AT, id);
        out.putLong(INDEX_AT, point.index()).putLong(TERM_AT, point.term()).putLong(TIME_AT, point.timeMs());
        out.putLong(CONFIGURATION_INDEX_AT, point.configuration().index());
        out.putInt(REMOVED_AT, removed.size());
        out.position(BYTES).put(configuration);
        for (MemberId member : removed) {
            out.putLong(member.high()).putLong(member.low());
        }
        out.clear();
        return out.putInt(CRC_AT, Checksum.ofBlock(out, CRC_AT, length));
    }

    public static int crcIn(ByteBuffer encoded) {
        return encoded.getInt(CRC_AT);
    }

    /**
     * Reads a file's header.
     *
     * @throws CorruptLogException if the header is corrupt
     * @throws StorageException if the file has a newer format or belongs to another group
     */
    public static Found read(Disk.File file, Path path, long group) throws IOException {
        long size = file.size();
        ByteBuffer start = ByteBuffer.allocate(BYTES);
        if (file.read(start, 0) < BYTES) {
            throw corrupt(path, "the file ends after " + size + " bytes, inside its header.");
        }
        if (start.getLong(0) != MAGIC) {
            throw corrupt(path, "the file does not start with the magic number of a snapshot.");
        }
        int length = start.getInt(LENGTH_AT);
        boolean plausible = length >= BYTES && length <= Math.min(size, MAX_BYTES);
        ByteBuffer encoded = start;
        if (plausible) {
            encoded = ByteBuffer.allocate(length);
            plausible = file.read(encoded, 0) == length;
            encoded.clear();
        }
        if (!plausible || encoded.getInt(CRC_AT) != Checksum.ofBlock(encoded, CRC_AT, length)) {
            throw corrupt(path, "the checksum of the snapshot header is wrong.");
        }
        int format = encoded.getInt(FORMAT_AT);
        if (format != FORMAT && format != FORMAT_WITHOUT_FILES) {
            throw new UnknownFormatException(path, Integer.toUnsignedString(format), FORMAT);
        }
        SnapshotHeader header = decode(encoded, path);
        if (header.group != group) {
            throw new StorageException("%s belongs to group %016x, not to group %016x: it was put in the wrong folder."
                    .formatted(path, header.group, group));
        }
        return new Found(header, length, encoded.getInt(CRC_AT));
    }

    private static SnapshotHeader decode(ByteBuffer in, Path path) throws StorageException {
        int configurationLength = in.getInt(CONFIGURATION_LENGTH_AT);
        int removedCount = in.getInt(REMOVED_AT);
        boolean fits = configurationLength >= 0
                && removedCount >= 0
                && BYTES + (long) configurationLength + (long) removedCount * ID_BYTES == in.capacity();
        if (!fits || in.getLong(INDEX_AT) < 1 || in.getLong(TERM_AT) < 1) {
            throw corrupt(path, "the fields of the snapshot header are inconsistent.");
        }
        byte[] configuration = new byte[configurationLength];
        in.position(BYTES).get(configuration);
        List<MemberId> removed = new ArrayList<>();
        for (int i = 0; i < removedCount; i++) {
            removed.add(new MemberId(in.getLong(), in.getLong()));
        }
        try {
            ConfigurationAt at =
                    new ConfigurationAt(in.getLong(CONFIGURATION_INDEX_AT), Configuration.decode(configuration));
            SnapshotPoint point =
                    new SnapshotPoint(in.getLong(INDEX_AT), in.getLong(TERM_AT), in.getLong(TIME_AT), at, removed);
            return new SnapshotHeader(in.getLong(GROUP_AT), in.getLong(ID_AT), point, in.getInt(FORMAT_AT) == FORMAT);
        } catch (IllegalArgumentException e) {
            throw new StorageException(path + " cannot be read: " + Failures.messageOf(e), e);
        }
    }

    private static CorruptLogException corrupt(Path path, String what) {
        return new CorruptLogException(path, 0, 0, what);
    }
}
