package dev.pando.s3;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.DeleteObjectsRequest;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Error;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Deletes objects in batches. An object that cannot be deleted does not keep the others from being deleted. */
final class Deletion {
    /** S3 allows 1,000 keys, which a slow provider may not delete within the timeout. */
    private static final int BATCH_KEYS = 250;

    private static final int REPORTED_ERRORS = 5;
    private static final Set<String> TRANSIENT_CODES = Set.of("InternalError", "ServiceUnavailable", "SlowDown");

    private final Bucket bucket;
    private final String prefix;
    private final List<S3Error> errors = new ArrayList<>();

    private Deletion(Bucket bucket, String prefix) {
        this.bucket = bucket;
        this.prefix = prefix;
    }

    /** Deletes keys that have a common prefix. */
    static void delete(Bucket bucket, String prefix, List<String> keys) throws IOException {
        Deletion deletion = new Deletion(bucket, prefix);
        for (int start = 0; start < keys.size(); start += BATCH_KEYS) {
            deletion.deleteBatch(keys.subList(start, Math.min(keys.size(), start + BATCH_KEYS)));
        }
        deletion.reportErrors();
    }

    private void deleteBatch(List<String> keys) throws IOException {
        Optional<List<S3Error>> result = bucket.call("delete objects in", prefix, s3 -> send(s3, keys));
        if (result.isEmpty()) {
            for (String key : keys) {
                deleteOne(key);
            }
            return;
        }
        for (S3Error error : result.get()) {
            String code = Objects.requireNonNullElse(error.code(), "");
            if (TRANSIENT_CODES.contains(code)) {
                deleteOne(error.key()); // the SDK does not retry errors within a successful response
            } else if (!code.equals("NoSuchKey")) {
                errors.add(error);
            }
        }
    }

    /** Returns the errors of a batch, or nothing if the provider has no batches, as with Google Cloud Storage. */
    private Optional<List<S3Error>> send(S3Client s3, List<String> keys) {
        List<ObjectIdentifier> objects = keys.stream()
                .map(key -> ObjectIdentifier.builder().key(key).build())
                .toList();
        DeleteObjectsRequest request = DeleteObjectsRequest.builder()
                .bucket(bucket.name())
                .delete(delete -> delete.objects(objects).quiet(true))
                .build();
        try {
            return Optional.of(s3.deleteObjects(request).errors());
        } catch (S3Exception e) {
            if (Failures.code(e).equals("NotImplemented")) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private void deleteOne(String key) throws IOException {
        try {
            bucket.call(
                    "delete",
                    key,
                    s3 -> s3.deleteObject(
                            request -> request.bucket(bucket.name()).key(key)));
        } catch (NoSuchFileException _) {
            // Unlike Amazon, some providers report a missing object.
        }
    }

    private void reportErrors() throws IOException {
        if (errors.isEmpty()) {
            return;
        }
        String examples = errors.stream()
                .limit(REPORTED_ERRORS)
                .map(error -> error.key() + ": " + error.code() + " (" + error.message() + ")")
                .collect(Collectors.joining(", "));
        String more = errors.size() > REPORTED_ERRORS ? ", and more." : ".";
        throw bucket.failure("delete " + errors.size() + " of the objects in", prefix, examples + more);
    }
}
