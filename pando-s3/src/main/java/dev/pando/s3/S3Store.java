package dev.pando.s3;

import dev.pando.ArchiveStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import software.amazon.awssdk.services.s3.model.EncodingType;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Object;

/** An archive's objects under a prefix of a bucket. Thread-safe. A call that fails may still have taken effect. */
final class S3Store implements ArchiveStore {
    private final Location location;
    private final Timeouts timeouts;
    private final Bucket bucket;

    S3Store(Location location, Timeouts timeouts) {
        this.location = location;
        this.timeouts = timeouts;
        this.bucket = new Bucket(location, timeouts);
    }

    @Override
    public void put(String name, Content content) throws IOException {
        Upload.write(bucket, location.key(name), content);
    }

    @Override
    public InputStream open(String name) throws IOException {
        return Download.start(bucket, location.key(name), timeouts.idle());
    }

    @Override
    public List<Item> list(String folder) throws IOException {
        String prefix = location.folderKey(folder);
        // Without the encoding, a foreign key with a control character would make the response invalid XML.
        ListObjectsV2Request.Builder request = ListObjectsV2Request.builder()
                .bucket(bucket.name())
                .prefix(prefix)
                .encodingType(EncodingType.URL);
        List<Item> items = new ArrayList<>();
        String token = null;
        while (true) {
            ListObjectsV2Response page = bucket.call("list", prefix, s3 -> s3.listObjectsV2(request.build()));
            for (S3Object object : page.contents()) {
                if (!object.key().endsWith("/")) { // consoles create such keys to show an empty folder
                    items.add(new Item(location.name(object.key()), object.size()));
                }
            }
            // The SDK's paginator would end without an error on a page that has neither this flag nor a token.
            if (Boolean.FALSE.equals(page.isTruncated())) {
                return items;
            }
            String next = page.nextContinuationToken();
            if (next == null || next.isEmpty() || next.equals(token)) {
                throw bucket.failure(
                        "list", prefix, "The listing is incomplete. Check that the endpoint supports ListObjectsV2.");
            }
            token = next;
            request.continuationToken(token);
        }
    }

    @Override
    public void delete(List<String> names) throws IOException {
        Deletion.delete(
                bucket, location.prefix(), names.stream().map(location::key).toList());
    }

    @Override
    public void deleteAbandonedUploads(String folder) throws IOException {
        AbandonedUploads.abort(bucket, location.folderKey(folder));
    }

    @Override
    public void close() {
        bucket.close();
    }

    @Override
    public String toString() {
        return location.url(location.prefix());
    }
}
