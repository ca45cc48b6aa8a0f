package dev.pando.bench.archive;

import dev.pando.testsupport.SeaweedFs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;

/** Creates the directories and the buckets of the subjects. Thread-safe. */
final class Sites {
    private final Path root;
    private final SeaweedFs server;
    private final AtomicInteger count = new AtomicInteger();

    /** One subject's directory, its bucket, and the proxy through which it reaches the bucket. */
    record Site(Path directory, String bucket, CountingProxy proxy) implements AutoCloseable {
        String location() {
            return "s3://" + bucket + "/db";
        }

        @Override
        public void close() throws IOException {
            proxy.close();
        }
    }

    Sites(Path root, SeaweedFs server) {
        this.root = root;
        this.server = server;
    }

    Site create(String kind) throws IOException {
        Path directory = newDirectory(kind);
        String bucket = directory.getFileName().toString();
        server.createBucket(bucket);
        return new Site(directory, bucket, new CountingProxy(server.endpoint().getPort()));
    }

    Path newDirectory(String kind) throws IOException {
        return Files.createDirectory(root.resolve(kind + "-" + count.incrementAndGet()));
    }
}
