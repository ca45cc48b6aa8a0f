package dev.pando.transport.tcp;

import dev.pando.transport.TlsOptions;
import dev.pando.transport.Transport;
import dev.pando.transport.testing.TestAuthority;
import dev.pando.transport.testing.TransportContract;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** The contract over TLS. */
class TlsContractTest extends TransportContract {
    private static final TestAuthority AUTHORITY = new TestAuthority("authority");

    private final Map<String, Transport> transports = new HashMap<>();

    @TempDir
    private Path directory;

    @AfterEach
    void closeAll() {
        transports.values().forEach(Transport::close);
    }

    @Override
    protected Transport transport(String name) {
        return transports.computeIfAbsent(name, n -> {
            TlsOptions tls = AUTHORITY.member().in(directory, n, AUTHORITY);
            return new TcpTransport(TcpOptions.builder()
                    .tls(tls)
                    .ownHost("127.0.0.1")
                    .closeTimeout(Duration.ofSeconds(20))
                    .build());
        });
    }

    @Override
    protected String host(String name) {
        return "127.0.0.1";
    }

    @Override
    protected <T> T next(BlockingQueue<T> queue) {
        try {
            return Await.next(queue);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Once a transport is closed, its threads have ended, and nothing can come from them any more. */
    @Override
    protected void settle() {
        closeAll();
    }
}
