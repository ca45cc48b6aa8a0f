package dev.pando.transport.tcp;

import dev.pando.testkit.contract.TransportContract;
import dev.pando.testsupport.RealClock;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.Transport;
import dev.pando.transport.testing.TestAuthority;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The contract over TLS. */
@Tag("real-clock")
@Tag("slow")
class TlsContractTest extends TransportContract {
    private static final TestAuthority AUTHORITY = new TestAuthority("authority");

    @TempDir
    private Path directory;

    @Override
    protected Transport newTransport(String name) {
        TlsOptions tls = AUTHORITY.member().in(directory, name, AUTHORITY);
        return new TcpTransport(TcpOptions.builder()
                .tls(tls)
                .ownHost("127.0.0.1")
                .closeTimeout(RealClock.TIMEOUT)
                .build());
    }

    @Override
    protected String host(String name) {
        return "127.0.0.1";
    }
}
