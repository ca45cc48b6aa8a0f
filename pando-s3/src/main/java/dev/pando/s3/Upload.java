package dev.pando.s3;

import dev.pando.ArchiveStore;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;

/**
 * Uploads one object of unknown size, on the caller's thread. An object that fits in one part takes one request.
 * A larger one becomes a multipart upload, with one part in memory at a time.
 *
 * <p>S3 allows 10,000 parts. The first 5,000 have 16 MiB and the others 128 MiB, which allows 703 GiB. The size changes
 * only that late because some providers, such as Cloudflare R2, need parts of equal size.
 */
final class Upload extends OutputStream {
    static final int MAX_PARTS = 10_000;

    private static final int SMALL_PARTS = 5_000;
    private static final int SMALL_PART_BYTES = 16 << 20;
    private static final int LARGE_PART_BYTES = 128 << 20;
    private static final Duration ABORT_WAIT = Duration.ofSeconds(5);
    private static final Duration INTERRUPTED_ABORT_WAIT = Duration.ofMillis(500);

    private final Bucket bucket;
    private final String key;
    private final PartBuffer buffer = new PartBuffer();
    private final List<CompletedPart> parts = new ArrayList<>();

    /** Is set once the content has exceeded one part. */
    private @Nullable String uploadId;

    /** The failure of a part. It fails the upload even if the content catches it. */
    private @Nullable IOException failure;

    private Upload(Bucket bucket, String key) {
        this.bucket = bucket;
        this.key = key;
    }

    /** Stores the content. An exception from the content is passed on unchanged. */
    static void write(Bucket bucket, String key, ArchiveStore.Content content) throws IOException {
        Upload upload = new Upload(bucket, key);
        try {
            content.writeTo(upload);
            upload.finish();
        } catch (IOException | RuntimeException | Error e) {
            upload.abort();
            throw e;
        }
    }

    /** Returns the size of a part that is not the last. Parts are numbered from 1. */
    static int partBytes(int number) {
        return number <= SMALL_PARTS ? SMALL_PART_BYTES : LARGE_PART_BYTES;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, bytes.length);
        throwIfFailed();
        int copied = 0;
        while (copied < length) {
            // A full part is sent only when more follows, so the last part is never empty.
            if (freeBytes() == 0) {
                sendPartOrFail();
            }
            int count = Math.min(length - copied, freeBytes());
            buffer.append(bytes, offset + copied, count);
            copied += count;
        }
    }

    private int freeBytes() {
        return partBytes(parts.size() + 1) - buffer.size();
    }

    private void throwIfFailed() throws IOException {
        if (failure != null) {
            throw failure;
        }
    }

    private void sendPartOrFail() throws IOException {
        try {
            sendPart();
        } catch (IOException e) {
            failure = e;
            throw e;
        }
    }

    private void sendPart() throws IOException {
        int number = parts.size() + 1;
        if (number > MAX_PARTS) {
            throw bucket.failure("write", key, "The object exceeds the limit of 703 GiB.");
        }
        if (uploadId == null) {
            uploadId = call(s3 -> s3.createMultipartUpload(
                            request -> request.bucket(bucket.name()).key(key)))
                    .uploadId();
        }
        UploadPartRequest.Builder request = UploadPartRequest.builder()
                .bucket(bucket.name())
                .key(key)
                .uploadId(uploadId)
                .partNumber(number);
        String tag = call(s3 -> s3.uploadPart(request.contentMD5(buffer.md5()).build(), buffer.body()))
                .eTag();
        parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
        buffer.clear();
    }

    private void finish() throws IOException {
        throwIfFailed();
        if (uploadId == null) {
            PutObjectRequest.Builder request =
                    PutObjectRequest.builder().bucket(bucket.name()).key(key);
            call(s3 -> s3.putObject(request.contentMD5(buffer.md5()).build(), buffer.body()));
            return;
        }
        sendPart();
        CompleteMultipartUploadRequest request = CompleteMultipartUploadRequest.builder()
                .bucket(bucket.name())
                .key(key)
                .uploadId(uploadId)
                .multipartUpload(upload -> upload.parts(parts))
                .build();
        // S3 sends the status 200 before it knows the result, so only the body proves success.
        if (call(s3 -> s3.completeMultipartUpload(request)).eTag() == null) {
            throw bucket.failure("write", key, "The response did not confirm that the upload is complete.");
        }
    }

    private <T> T call(Function<S3Client, T> request) throws IOException {
        return bucket.call("write", key, request);
    }

    /**
     * Discards the parts. The request has a thread of its own, because the caller may be interrupted, or may have
     * waited for an unresponsive endpoint already.
     */
    private void abort() {
        String id = uploadId;
        if (id == null) {
            return;
        }
        Thread request = Thread.ofVirtual().name("pando-s3-abort").start(() -> {
            try {
                AbandonedUploads.abort(bucket, key, id);
            } catch (IOException _) {
                // The parts are invisible, and deleteAbandonedUploads removes them later.
            }
        });
        boolean isInterrupted = Thread.interrupted();
        try {
            request.join(isInterrupted ? INTERRUPTED_ABORT_WAIT : ABORT_WAIT);
        } catch (InterruptedException e) {
            isInterrupted = true;
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
