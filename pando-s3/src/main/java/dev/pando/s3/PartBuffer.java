package dev.pando.s3;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import software.amazon.awssdk.core.sync.RequestBody;

/** The bytes of one upload request. Grows in small blocks, which the next part reuses. One thread fills it. */
final class PartBuffer {
    private static final int BLOCK_BYTES = 32 * 1024;

    private final List<byte[]> blocks = new ArrayList<>();
    private int size;

    int size() {
        return size;
    }

    void append(byte[] bytes, int offset, int length) {
        int copied = 0;
        while (copied < length) {
            if (size == blocks.size() * BLOCK_BYTES) {
                blocks.add(new byte[BLOCK_BYTES]);
            }
            int start = size % BLOCK_BYTES;
            int count = Math.min(length - copied, BLOCK_BYTES - start);
            System.arraycopy(bytes, offset + copied, blocks.get(size / BLOCK_BYTES), start, count);
            copied += count;
            size += count;
        }
    }

    void clear() {
        size = 0;
    }

    /** Returns a body that each attempt reads from its start, without a copy. */
    RequestBody body() {
        return RequestBody.fromContentProvider(this::newStream, size, "application/octet-stream");
    }

    /** Returns the value of the header Content-MD5, with which the provider detects corruption in transit. */
    String md5() {
        MessageDigest digest;
        try {
            digest = MessageDigest.getInstance("MD5");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("This JVM has no MD5, which uploads to S3 need.", e);
        }
        for (int start = 0; start < size; start += BLOCK_BYTES) {
            digest.update(blocks.get(start / BLOCK_BYTES), 0, Math.min(BLOCK_BYTES, size - start));
        }
        return Base64.getEncoder().encodeToString(digest.digest());
    }

    private InputStream newStream() {
        List<InputStream> streams = new ArrayList<>();
        for (int start = 0; start < size; start += BLOCK_BYTES) {
            int length = Math.min(BLOCK_BYTES, size - start);
            streams.add(new ByteArrayInputStream(blocks.get(start / BLOCK_BYTES), 0, length));
        }
        return new SequenceInputStream(Collections.enumeration(streams));
    }
}
