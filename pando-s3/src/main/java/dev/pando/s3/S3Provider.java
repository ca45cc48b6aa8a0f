package dev.pando.s3;

import dev.pando.ArchiveStore;
import java.net.URI;

/**
 * Opens the stores at {@code s3://bucket/prefix}. Pando loads every provider to learn its scheme, so this class must
 * not refer to the AWS SDK.
 */
public final class S3Provider implements ArchiveStore.Provider {
    /** Creates the provider. {@link java.util.ServiceLoader} calls this. */
    public S3Provider() {}

    @Override
    public String scheme() {
        return "s3";
    }

    @Override
    public ArchiveStore open(URI location) {
        return new S3Store(Location.of(location), Timeouts.DEFAULT);
    }
}
