package dev.pando.s3;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.ArchiveStore;
import dev.pando.testsupport.RealClock;
import dev.pando.testsupport.SeaweedFs;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import software.amazon.awssdk.services.s3.model.MultipartUpload;

/** Gives each test a store with a prefix of its own, which reaches SeaweedFS through a proxy. */
@Tag("slow")
abstract class StoreFixture {
    static final String BUCKET = SharedServer.BUCKET;
    static final int PART_BYTES = Upload.partBytes(1);

    /** For tests that wait for a timeout. A stalled host only adds attempts, so such tests do not count requests. */
    static final Timeouts SHORT = new Timeouts(Duration.ofSeconds(2), RealClock.TIMEOUT);

    private static final Timeouts LONG = new Timeouts(RealClock.TIMEOUT, RealClock.TIMEOUT);

    @RegisterExtension
    static final SharedServer SHARED = new SharedServer();

    @RegisterExtension
    final SdkProperties properties = new SdkProperties();

    final String prefix = UUID.randomUUID().toString();
    SeaweedFs server;
    FaultyProxy proxy;
    ArchiveStore store;

    private final List<ArchiveStore> stores = new ArrayList<>();

    @BeforeEach
    void openStore() throws IOException {
        server = SHARED.get();
        proxy = new FaultyProxy(server.endpoint());
        server.systemProperties().forEach(properties::set);
        properties.set("aws.endpointUrl", proxy.endpoint());
        store = open(BUCKET + "/" + prefix);
    }

    @AfterEach
    void closeStores() throws IOException {
        for (ArchiveStore each : stores) {
            each.close();
        }
        proxy.close();
    }

    ArchiveStore open(String bucketAndPrefix) {
        return open(bucketAndPrefix, LONG);
    }

    ArchiveStore open(String bucketAndPrefix, Timeouts timeouts) {
        stores.add(new S3Store(Location.of(URI.create("s3://" + bucketAndPrefix)), timeouts));
        return stores.getLast();
    }

    /** Makes later stores contact the server itself, which keeps connections open. */
    void bypassProxy() {
        properties.set("aws.endpointUrl", server.endpoint());
    }

    /** Stores random bytes, and returns them. */
    byte[] put(String name, int size) throws IOException {
        byte[] content = random(size);
        store.put(name, out -> out.write(content));
        return content;
    }

    byte[] read(String name) throws IOException {
        try (InputStream in = store.open(name)) {
            return in.readAllBytes();
        }
    }

    void assertContent(String name, byte[] expected) throws IOException {
        assertThat(Arrays.mismatch(read(name), expected))
                .as("the first wrong byte")
                .isEqualTo(-1);
    }

    /** Returns the keys of this test's unfinished multipart uploads. */
    List<String> unfinishedUploads() throws IOException {
        try (Bucket bucket = new Bucket(new Location(BUCKET, ""), LONG)) {
            return bucket
                    .call(
                            "list",
                            prefix,
                            s3 -> s3.listMultipartUploads(
                                    request -> request.bucket(BUCKET).prefix(prefix)))
                    .uploads()
                    .stream()
                    .map(MultipartUpload::key)
                    .toList();
        }
    }

    static byte[] random(int size) {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        return bytes;
    }
}
