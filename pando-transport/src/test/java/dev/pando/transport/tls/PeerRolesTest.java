package dev.pando.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.pando.transport.TlsOptions;
import dev.pando.transport.testing.TestAuthority;
import dev.pando.transport.testing.TestCertificates;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Matches the names in certificates against SPIFFE ids and hosts. */
@Tag("extended")
final class PeerRolesTest {
    private static final TestAuthority AUTHORITY = new TestAuthority("authority");

    @TempDir
    private Path directory;

    private X509Certificate certificate(String name) throws UnusableFileException {
        return PemFile.read(TestAuthority.write(
                        directory.resolve("own.crt"), AUTHORITY.issue(name).certificate()))
                .certificates()
                .get(0);
    }

    @ParameterizedTest
    @CsvSource({
        "spiffe://a.org/pando,   URI:spiffe://a.org/pando,          true",
        "spiffe://a.org/pando,   URI:spiffe://a.org/Pando,          false",
        "spiffe://a.org/pando,   URI:spiffe://a.org/pando/1,        false",
        "spiffe://a.org/pando,   URI:spiffe://b.org/pando,          false",
        "spiffe://a.org/pando,   URI:pando:member,                  false",
        "spiffe://a.org/pando/*, URI:spiffe://a.org/pando/eu/1,     true",
        "spiffe://a.org/pando/*, URI:spiffe://a.org/pando,          false",
        "spiffe://a.org/pando/*, URI:spiffe://a.org/pando/,         false",
        "spiffe://a.org/pando/*, URI:spiffe://a.org/pando-admin,    false",
        "spiffe://a.org/pando/*, URI:spiffe://a.org/pando/../other, false",
        "spiffe://a.org/pando/*, URI:spiffe://a.org/pando/1?x,      false",
        "spiffe://a.org/*,       URI:spiffe://a.org/other,          true",
        "spiffe://a.org/*,       URI:spiffe://a.org,                false",
        "spiffe://a.org/*,       URI:spiffe://a.org.example/other,  false"
    })
    void anIdMatchesExactlyOrBelowAPath(String allowed, String name, boolean matches) throws UnusableFileException {
        PeerRoles roles =
                new PeerRoles(TlsOptions.of(directory, directory, directory).spiffeMembers(List.of(allowed)));
        assertThat(roles.isMember(certificate(name))).isEqualTo(matches);
    }

    @ParameterizedTest
    @CsvSource({"pando,spiffe://example.org/pando", "two-uris,", "ca,", "crl-sign,"})
    void onlyALeafWithOneUriHasAnId(String name, String id) throws UnusableFileException {
        Path file = new TestCertificates(directory).file("svid-" + name + ".pem");
        assertThat(SpiffeIds.of(PemFile.read(file).certificates().get(0))).isEqualTo(id);
    }

    @ParameterizedTest
    @ValueSource(strings = {"URI:spiffe://a.org/x", "spiffe://a.org", "spiffe://A.org/x", "spiffe://a.org/x*", "*"})
    void aMalformedIdIsRejected(String id) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TlsOptions.of(directory, directory, directory).spiffeClients(List.of(id)))
                .withMessageStartingWith("'" + id + "' is not a SPIFFE id.");
    }

    @Test
    void newFilesDoNotChangeTheDefaultId() throws UnusableFileException {
        TestCertificates files = new TestCertificates(directory);
        CredentialFiles member = new CredentialFiles(files.svid("pando"), "localhost");
        files.copy("svid-pando-admin.pem", files.file("svid-pando.pem"));

        assertThat(member.refresh()).isFalse();
        assertThat(member.options().spiffeMembers()).containsExactly("spiffe://example.org/pando");
    }

    @ParameterizedTest
    @CsvSource({
        "DNS:one.example, ONE.example.,    true",
        "DNS:one.example, two.example,     false",
        "DNS:*.a.example, one.a.example,   true",
        "DNS:*.a.example, a.example,       false",
        "DNS:*.a.example, x.one.a.example, false",
        "DNS:127.0.0.1,   127.0.0.1,       false",
        "IP:127.0.0.1,    127.0.0.1,       true",
        "IP:127.0.0.1,    127.0.0.2,       false",
        "IP:127.0.0.1,    localhost,       false",
        "IP:::1,          ::1,             true"
    })
    void aHostMatchesANameOfItsKind(String name, String host, boolean matches) throws UnusableFileException {
        assertThat(PeerNames.of(certificate(name)).isFor(host)).isEqualTo(matches);
    }
}
