package dev.pando.jdbc.internal.member;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.pando.core.membership.ClusterId;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Hashes the pages of a SQLite file. Most of the header is left out, so that a file and its {@code .backup} have the
 * same hash. A cluster records the hash of the file that it was imported from, so the hash is part of the storage
 * format. Stateless.
 */
final class PageHash {
    private static final String MAGIC = "SQLite format 3\0";
    private static final int HEADER_BYTES = 100;

    // The part of the header with the text encoding, the user version and the application id.
    private static final int SETTINGS_OFFSET = 56;
    private static final int SETTINGS_BYTES = 16;

    // The header of the schema's root page follows the file's header.
    private static final int PAGE_HEADER_BYTES = 8;
    private static final byte LEAF_PAGE = 0x0d;
    private static final int CELL_COUNT_OFFSET = HEADER_BYTES + 3;

    private PageHash() {}

    /** @throws IOException also if the file is no database, or has no tables */
    static ClusterId of(Path file) throws IOException {
        MessageDigest digest = sha256();
        try (InputStream in = Files.newInputStream(file)) {
            byte[] start = in.readNBytes(HEADER_BYTES + PAGE_HEADER_BYTES);
            checkHasTables(start);
            digest.update(start, SETTINGS_OFFSET, SETTINGS_BYTES);
            digest.update(start, HEADER_BYTES, PAGE_HEADER_BYTES);
            in.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
        }
        ByteBuffer hash = ByteBuffer.wrap(digest.digest());
        return new ClusterId(hash.getLong(), hash.getLong());
    }

    private static void checkHasTables(byte[] start) throws IOException {
        boolean isDatabase =
                start.length == HEADER_BYTES + PAGE_HEADER_BYTES && new String(start, US_ASCII).startsWith(MAGIC);
        if (start.length > 0 && !isDatabase) {
            throw new IOException("It is not a SQLite file.");
        }
        if (!isDatabase
                || (start[HEADER_BYTES] == LEAF_PAGE && ByteBuffer.wrap(start).getShort(CELL_COUNT_OFFSET) == 0)) {
            throw new IOException("The file is empty or has no tables. Check its name, and copy it again with"
                    + " sqlite3's .backup. To start without data, remove the option import.");
        }
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JDK has SHA-256.", e);
        }
    }
}
