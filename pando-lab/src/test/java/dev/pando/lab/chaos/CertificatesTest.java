package dev.pando.lab.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.cli.certs.Authority.Issued;
import dev.pando.transport.TlsOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses fake certificates: each is the name of its CA, and is trusted if the CA file contains that name. */
final class CertificatesTest {
    private final AtomicInteger authorities = new AtomicInteger();

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    private Certificates.Generation next() {
        String name = "<" + authorities.incrementAndGet() + ">";
        return new Certificates.Generation(name, new Issued(name, "member's key"), new Issued(name, "client's key"));
    }

    private static boolean trusts(TlsOptions one, TlsOptions other) throws IOException {
        return Files.readString(one.authorities()).contains(Files.readString(other.certificate()));
    }

    private static void assertThatAllTrustEachOther(List<TlsOptions> all) throws IOException {
        for (TlsOptions one : all) {
            for (TlsOptions other : all) {
                assertThat(trusts(one, other)).as("%s trusts %s", one, other).isTrue();
            }
        }
    }

    @Test
    void allPeersTrustEachOtherAtEachStepOfACaRotation() throws Exception {
        Certificates certificates = new Certificates(folder, this::next);
        List<TlsOptions> all = List.of(certificates.ofClients(), certificates.ofMember(1), certificates.ofMember(2));
        AtomicInteger steps = new AtomicInteger();
        certificates.replaceAuthority(() -> {
            steps.incrementAndGet();
            assertThatAllTrustEachOther(all);
        });
        assertThat(steps).hasValue(9);
        for (TlsOptions one : all) {
            assertThat(one.authorities()).hasContent("<2>");
        }
        assertThat(certificates.ofMember(3).certificate())
                .as("the certificate of a member added after the rotation")
                .hasContent("<2>");
    }
}
