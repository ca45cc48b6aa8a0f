package dev.pando.s3;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.function.Function;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.AbortMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsRequest;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsResponse;
import software.amazon.awssdk.services.s3.model.ListPartsRequest;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.Part;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Aborts multipart uploads. Their parts are in no listing of objects, but cost money until they are aborted. */
final class AbandonedUploads {
    private static final Duration MIN_AGE = Duration.ofDays(1);

    private AbandonedUploads() {}

    /** Aborts the uploads under a prefix that began more than a day ago. An upload of unknown age is kept. */
    static void abort(Bucket bucket, String prefix) throws IOException {
        ListMultipartUploadsRequest request = ListMultipartUploadsRequest.builder()
                .bucket(bucket.name())
                .prefix(prefix)
                .build();
        while (true) {
            ListMultipartUploadsResponse page = list(bucket, prefix, request);
            Instant threshold = timeOf(page.sdkHttpResponse()).minus(MIN_AGE);
            for (MultipartUpload upload : page.uploads()) {
                if (startOf(bucket, upload).filter(threshold::isAfter).isPresent()) {
                    abort(bucket, upload.key(), upload.uploadId());
                }
            }
            if (!Boolean.TRUE.equals(page.isTruncated())) {
                return;
            }
            ListMultipartUploadsRequest next = request.toBuilder()
                    .keyMarker(page.nextKeyMarker())
                    .uploadIdMarker(page.nextUploadIdMarker())
                    .build();
            if (next.equals(request)) {
                throw bucket.failure("list the uploads to", prefix, "The listing does not advance.");
            }
            request = next;
        }
    }

    /** Aborts one upload, unless it has ended already. */
    static void abort(Bucket bucket, String key, String uploadId) throws IOException {
        AbortMultipartUploadRequest request = AbortMultipartUploadRequest.builder()
                .bucket(bucket.name())
                .key(key)
                .uploadId(uploadId)
                .build();
        unlessEnded(bucket, "abort an upload to", key, s3 -> s3.abortMultipartUpload(request));
    }

    private static ListMultipartUploadsResponse list(Bucket bucket, String prefix, ListMultipartUploadsRequest request)
            throws IOException {
        return bucket.call("list the uploads to", prefix, s3 -> s3.listMultipartUploads(request));
    }

    /** Returns when an upload began. If the listing omits that, as with SeaweedFS, its first part's time is used. */
    private static Optional<Instant> startOf(Bucket bucket, MultipartUpload upload) throws IOException {
        if (upload.initiated() != null) {
            return Optional.of(upload.initiated());
        }
        ListPartsRequest request = ListPartsRequest.builder()
                .bucket(bucket.name())
                .key(upload.key())
                .uploadId(upload.uploadId())
                .build();
        return unlessEnded(bucket, "list the parts of", upload.key(), s3 -> s3.listParts(request))
                .flatMap(page -> page.parts().stream().findFirst())
                .map(Part::lastModified);
    }

    /** Sends a request about an upload. Returns nothing if the upload has ended. */
    private static <T> Optional<T> unlessEnded(Bucket bucket, String action, String key, Function<S3Client, T> request)
            throws IOException {
        return bucket.call(action, key, s3 -> {
            try {
                return Optional.of(request.apply(s3));
            } catch (S3Exception e) {
                if (Failures.code(e).equals("NoSuchUpload")) {
                    return Optional.empty();
                }
                throw e;
            }
        });
    }

    /** Prefers the provider's clock, so that a wrong local clock aborts no running upload. */
    private static Instant timeOf(SdkHttpResponse response) {
        try {
            String date = response.firstMatchingHeader("Date").orElse("");
            return DateTimeFormatter.RFC_1123_DATE_TIME.parse(date, Instant::from);
        } catch (DateTimeParseException e) {
            return Instant.now();
        }
    }
}
