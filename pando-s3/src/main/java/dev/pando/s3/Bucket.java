package dev.pando.s3;

import java.io.IOException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.S3Client;

/** Sends requests to a bucket, and turns their failures into {@link IOException}s. Thread-safe. */
final class Bucket implements AutoCloseable {
    private final Location location;
    private final Timeouts timeouts;
    private final Credentials credentials;
    private final Failures failures;
    private final ReentrantLock creation = new ReentrantLock();

    /** Is created by the first request. If that fails, the next request tries again. */
    private volatile @Nullable S3Client client;

    private volatile boolean isClosed;

    Bucket(Location location, Timeouts timeouts) {
        this.location = location;
        this.timeouts = timeouts;
        this.credentials = new Credentials(timeouts.lookup());
        this.failures = new Failures(location, credentials);
    }

    String name() {
        return location.bucket();
    }

    /**
     * Sends a request, which the SDK retries if that may help. A request that fails may still have taken effect.
     *
     * @param action what the request does to the key, as a verb for messages
     */
    <T> T call(String action, String key, Function<S3Client, T> request) throws IOException {
        try {
            return request.apply(client());
        } catch (IOException | RuntimeException e) {
            throw failures.translate(action, key, e);
        }
    }

    /** Returns the exception for a failure outside a request. */
    IOException failure(String action, String key, String reason) {
        return failures.of(action, key, reason);
    }

    private S3Client client() throws IOException {
        if (isClosed) {
            throw new IOException("The store is closed.");
        }
        S3Client existing = client;
        return existing != null ? existing : new Watchdog(timeouts.lookup()).run(this::createClient);
    }

    private S3Client createClient() {
        creation.lock();
        try {
            S3Client created = client;
            if (created == null) {
                created = Clients.create(credentials, new WatchedHttpClient(timeouts));
                client = created;
            }
            if (isClosed) {
                created.close(); // close() may have missed it
            }
            return created;
        } finally {
            creation.unlock();
        }
    }

    @Override
    public void close() {
        isClosed = true;
        S3Client existing = client;
        if (existing != null) {
            existing.close();
        }
        credentials.close();
    }
}
