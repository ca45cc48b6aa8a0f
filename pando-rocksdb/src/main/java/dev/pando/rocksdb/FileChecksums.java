package dev.pando.rocksdb;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.Status;

/**
 * Verifies a file with the checksums that RocksDB wrote into it. RocksDB's Java API can do that only for tables, so this
 * class reads the framing of blob files ({@code db/blob/blob_log_format.h}) and manifests ({@code db/log_format.h}).
 *
 * <p>Five bytes in the header of a blob file have no checksum. Only a read or a compaction finds corruption there.
 */
final class FileChecksums {
    private static final int LOG_BLOCK_BYTES = 32 << 10;
    private static final int LOG_HEADER_BYTES = 7;

    // A blob file has a header, a record for each blob, and a footer.
    private static final int BLOB_MAGIC = 2395959;
    private static final int BLOB_HEADER_BYTES = 30;
    private static final int BLOB_RECORD_HEADER_BYTES = 32;
    private static final int BLOB_FOOTER_BYTES = 32;

    // Offsets in the header of a blob file.
    private static final int HEADER_MAGIC = 0;
    private static final int HEADER_VERSION = 4;
    private static final int HEADER_HAS_EXPIRY = 12;
    private static final int HEADER_FIRST_EXPIRY = 14;
    private static final int HEADER_LAST_EXPIRY = 22;

    // Offsets in the header of a record, which the key and value follow.
    private static final int RECORD_KEY_LENGTH = 0;
    private static final int RECORD_VALUE_LENGTH = 8;
    private static final int RECORD_HEADER_CHECKSUM = 24;
    private static final int RECORD_DATA_CHECKSUM = 28;

    // Offsets in the footer.
    private static final int FOOTER_BLOB_COUNT = 4;
    private static final int FOOTER_CHECKSUM = 28;

    // How RocksDB masks a checksum before it stores it (util/crc32c.h).
    private static final int MASK_ROTATION_BITS = 15;
    private static final int MASK_DELTA = 0xa282ead8;

    private FileChecksums() {}

    static void verifyTable(Path file) throws IOException, RocksDBException {
        try (Options options = new Options().setTableFormatConfig(new BlockBasedTableConfig().setNoBlockCache(true));
                SstFileReader reader = new SstFileReader(options)) {
            reader.open(file.toString());
            reader.verifyChecksum();
        } catch (RocksDBException e) {
            if (RocksErrors.hasCode(e, Status.Code.IOError)) {
                throw e;
            }
            throw new CorruptFileException(file, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Verifies a manifest, which is a sequence of blocks with records. Each record has a checksum, a length of two
     * bytes, a type of one byte and data, and lies within one block.
     */
    static void verifyManifest(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            for (long left = Files.size(file); left > 0; left -= LOG_BLOCK_BYTES) {
                ByteBuffer block = read(file, in, (int) Math.min(left, LOG_BLOCK_BYTES));
                while (block.remaining() >= LOG_HEADER_BYTES) {
                    int expected = block.getInt();
                    int length = 1 + Short.toUnsignedInt(block.getShort()); // the checksum covers the type too
                    check(file, length <= block.remaining());
                    check(file, checksum(block, block.position(), length) == expected);
                    block.position(block.position() + length);
                }
                check(file, !block.hasRemaining() || left >= LOG_BLOCK_BYTES); // only a full block has padding
            }
        }
    }

    static void verifyBlobs(Path file) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file), 64 << 10)) {
            verifyBlobHeader(file, read(file, in, BLOB_HEADER_BYTES));
            long left = Files.size(file) - BLOB_HEADER_BYTES - BLOB_FOOTER_BYTES;
            long blobs = 0;
            while (left > 0) {
                left -= verifyBlob(file, in);
                blobs++;
            }
            ByteBuffer footer = read(file, in, BLOB_FOOTER_BYTES); // magic number, count, expiry range, checksum
            check(file, checksum(footer, 0, FOOTER_CHECKSUM) == footer.getInt(FOOTER_CHECKSUM));
            check(file, footer.getLong(FOOTER_BLOB_COUNT) == blobs);
        }
    }

    /** The header has no checksum. Its fields are constant, except for the column family and the compression. */
    private static void verifyBlobHeader(Path file, ByteBuffer header) throws IOException {
        boolean isVersionOne = header.getInt(HEADER_MAGIC) == BLOB_MAGIC && header.getInt(HEADER_VERSION) == 1;
        boolean hasNoExpiry = header.get(HEADER_HAS_EXPIRY) == 0
                && header.getLong(HEADER_FIRST_EXPIRY) == 0
                && header.getLong(HEADER_LAST_EXPIRY) == 0;
        check(file, isVersionOne && hasNoExpiry);
    }

    /** Verifies the next record, and returns its size. */
    private static long verifyBlob(Path file, InputStream in) throws IOException {
        ByteBuffer header = read(file, in, BLOB_RECORD_HEADER_BYTES); // two lengths, expiry, two checksums
        check(file, checksum(header, 0, RECORD_HEADER_CHECKSUM) == header.getInt(RECORD_HEADER_CHECKSUM));
        long length = header.getLong(RECORD_KEY_LENGTH) + header.getLong(RECORD_VALUE_LENGTH);
        CRC32C crc = new CRC32C();
        for (long left = length; left > 0; left -= LOG_BLOCK_BYTES) {
            crc.update(read(file, in, (int) Math.min(left, LOG_BLOCK_BYTES)));
        }
        check(file, masked(crc) == header.getInt(RECORD_DATA_CHECKSUM));
        return BLOB_RECORD_HEADER_BYTES + length;
    }

    private static ByteBuffer read(Path file, InputStream in, int length) throws IOException {
        byte[] bytes = new byte[length];
        int count = in.readNBytes(bytes, 0, length);
        if (count < length) {
            throw new CorruptFileException(file, "the file is truncated");
        }
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static int checksum(ByteBuffer buffer, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(buffer.slice(offset, length));
        return masked(crc);
    }

    /** Returns a checksum as RocksDB stores it. */
    private static int masked(CRC32C crc) {
        return Integer.rotateRight((int) crc.getValue(), MASK_ROTATION_BITS) + MASK_DELTA;
    }

    private static void check(Path file, boolean isIntact) throws CorruptFileException {
        if (!isIntact) {
            throw new CorruptFileException(file, "a checksum or header does not match");
        }
    }
}
