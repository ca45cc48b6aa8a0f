package dev.pando.s3;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.sync.ResponseTransformer;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/**
 * The content of one object. If the transfer breaks off, a range request resumes it. The stream fails when
 * {@link Timeouts#ATTEMPTS} transfers in a row break off within one chunk. One thread reads it at a time.
 */
final class Download extends InputStream {
    /** How much one task of a {@link Watchdog} reads. */
    private static final int CHUNK_BYTES = 256 * 1024;

    private final Bucket bucket;
    private final String key;
    private final Duration timeout;

    /** Identifies the object's content, so that a resumed transfer never continues with a replacement. */
    private final @Nullable String tag;

    /** The object's size, or {@link Long#MAX_VALUE} until the end if the response did not announce it. */
    private long size;

    /** The bytes received so far, including all of {@link #chunk}. */
    private long received;

    /** Is null after the transfer has ended or broken off. */
    private @Nullable InputStream transfer;

    private ByteArrayInputStream chunk = new ByteArrayInputStream(new byte[0]);
    private boolean isClosed;

    private Download(Bucket bucket, String key, Duration timeout, ResponseInputStream<GetObjectResponse> transfer) {
        this.bucket = bucket;
        this.key = key;
        this.timeout = timeout;
        this.transfer = transfer;
        this.tag = transfer.response().eTag();
        this.size = Objects.requireNonNullElse(transfer.response().contentLength(), Long.MAX_VALUE);
    }

    static Download start(Bucket bucket, String key, Duration timeout) throws IOException {
        return new Download(bucket, key, timeout, get(bucket, key, GetObjectRequest.builder()));
    }

    private static ResponseInputStream<GetObjectResponse> get(
            Bucket bucket, String key, GetObjectRequest.Builder options) throws IOException {
        GetObjectRequest request = options.bucket(bucket.name()).key(key).build();
        // Zero turns off the SDK's timeout for the caller's first read.
        return bucket.call("read", key, s3 -> s3.getObject(request, ResponseTransformer.toInputStream(Duration.ZERO)));
    }

    @Override
    public int read() throws IOException {
        return fill() ? chunk.read() : -1;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, bytes.length);
        if (length == 0) {
            return 0;
        }
        return fill() ? chunk.read(bytes, offset, length) : -1;
    }

    @Override
    public int available() {
        return chunk.available();
    }

    /** Receives the next chunk if this one is used up. Returns false at the object's end. */
    private boolean fill() throws IOException {
        if (isClosed) {
            throw bucket.failure("read", key, "The stream is closed.");
        }
        int breaks = 0;
        while (chunk.available() == 0 && received < size) {
            InputStream source = transfer != null ? transfer : resume();
            try {
                receive(source);
            } catch (IOException | RuntimeException e) {
                endTransfer();
                if (Thread.currentThread().isInterrupted()) {
                    throw new InterruptedIOException("The thread was interrupted while it read " + key + " from S3.");
                }
                if (++breaks == Timeouts.ATTEMPTS) {
                    String reason =
                            "The transfer broke off " + breaks + " times after " + received + " bytes (" + e + ").";
                    throw bucket.failure("read", key, reason);
                }
            }
        }
        return chunk.available() > 0;
    }

    private void receive(InputStream source) throws IOException {
        // A task that timed out may still write to its array, so no array is reused.
        byte[] bytes = new byte[(int) Math.min(CHUNK_BYTES, size - received)];
        Watchdog watchdog = new Watchdog(timeout);
        int count = watchdog.run(() -> watchdog.watch(source).readNBytes(bytes, 0, bytes.length));
        if (count < bytes.length) {
            if (size != Long.MAX_VALUE) {
                throw new EOFException("The response ended early");
            }
            size = received + count; // a response without a length is chunked, and fails by itself if it breaks off
        }
        chunk = new ByteArrayInputStream(bytes, 0, count);
        received += count;
        if (received == size) {
            endTransfer();
        }
    }

    private InputStream resume() throws IOException {
        ResponseInputStream<GetObjectResponse> rest = get(
                bucket,
                key,
                GetObjectRequest.builder().range("bytes=" + received + "-").ifMatch(tag));
        transfer = rest;
        String range = rest.response().contentRange();
        boolean continues = range == null ? received == 0 : range.startsWith("bytes " + received + "-");
        if (!continues || !Objects.equals(tag, rest.response().eTag())) {
            endTransfer();
            throw bucket.failure(
                    "read",
                    key,
                    "The transfer broke off after " + received + " bytes, and the response to a range"
                            + " request did not continue it.");
        }
        return rest;
    }

    /** Ends the transfer without waiting for its rest. The JDK disconnects unless little or nothing is left. */
    private void endTransfer() {
        InputStream ended = transfer;
        transfer = null;
        if (ended == null) {
            return;
        }
        try {
            ended.close();
        } catch (IOException | RuntimeException _) {
            // Nothing more is needed from this connection.
        }
    }

    @Override
    public void close() {
        isClosed = true;
        endTransfer();
    }
}
