package dev.pando.runtime.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.StartException;
import dev.pando.TestOptions;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An empty member must not create a cluster at an address that a running cluster still dials. In these tests, the
 * member at b:1 dials as soon as the port is bound.
 */
@Tag("real-clock")
final class AddressWatchTest {
    private static final Hello HELLO_FROM_B = new Hello(
            1, 2, new ClusterId(1, 2), new MemberId(3, 4), new MemberId(5, 6), 1, 1_000, 7, "b:1", Descent.NONE);

    @TempDir
    Path folder;

    private RaftOptions dialled() {
        return TestOptions.realClock()
                .segmentBytes(256 << 10)
                .dataDir(folder.resolve("data"))
                .transport(DialledTransport::new);
    }

    @Test
    void aStartAndARestoreYieldAndWriteNothing() {
        assertThatThrownBy(() -> dialled().start("a:1").close())
                .isInstanceOf(StartException.class)
                .hasMessageContainingAll("expects a member at a:1", "join that cluster through b:1");
        assertThatThrownBy(() -> dialled().restore("a:1", folder.resolve("backup")))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("expects a member at a:1");

        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void neitherAPortOfZeroNorAMemberWithDataWaits() {
        MemberId first;
        try (Member member = dialled().start("a:0")) {
            first = member.self().id();
        }

        try (Member resumed = dialled().start("a:1")) {
            assertThat(resumed.self().id()).isEqualTo(first);
        }
    }

    private static final class DialledTransport implements Transport {
        private final Transport rest = new NoNetwork();

        @Override
        public Listening listen(String address, Acceptor acceptor) throws IOException {
            assertThat(acceptor.greet(HELLO_FROM_B)).isInstanceOf(Verdict.Refusal.class);
            return rest.listen(address, acceptor);
        }

        @Override
        public Connection connect(String address, Hello hello, ConnectionHandler handler) {
            return rest.connect(address, hello, handler);
        }

        @Override
        public void close() {}
    }
}
