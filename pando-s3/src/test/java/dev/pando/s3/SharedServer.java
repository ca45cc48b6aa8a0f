package dev.pando.s3;

import dev.pando.testsupport.SeaweedFs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** One SeaweedFS for all test classes, because it takes about 20 s to start. It stops after the last test. */
final class SharedServer implements BeforeAllCallback {
    /** A bucket that exists. Each test should use a prefix of its own. */
    static final String BUCKET = "backups";

    private record Running(SeaweedFs server, Path directory) implements AutoCloseable {
        @Override
        public void close() throws IOException {
            server.close();
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    private SeaweedFs server;

    SeaweedFs get() {
        return server;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException, InterruptedException {
        ExtensionContext.Store store = context.getRoot().getStore(ExtensionContext.Namespace.GLOBAL);
        Running running = store.get(Running.class, Running.class);
        if (running == null) {
            Path directory = Files.createTempDirectory("pando-s3");
            running = new Running(SeaweedFs.start(directory), directory);
            store.put(Running.class, running);
            running.server().createBucket(BUCKET);
        }
        server = running.server();
    }
}
