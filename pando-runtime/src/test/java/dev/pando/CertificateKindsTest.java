package dev.pando;

import static dev.pando.transport.testing.TestCertificates.context;
import static dev.pando.transport.testing.TestCertificates.keyManagers;
import static dev.pando.transport.testing.TestCertificates.trustManagers;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.RealClock;
import dev.pando.transport.KeyStoreFile;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.testing.TestCertificates;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs clusters over sockets with each kind of certificate that keytool and OpenSSL make. */
@Tag("real-clock")
@Tag("slow")
final class CertificateKindsTest {
    @TempDir
    private Path dir;

    private final List<Member> members = new ArrayList<>();
    private TestCertificates files;

    @BeforeEach
    void prepare() {
        files = new TestCertificates(dir);
    }

    @AfterEach
    void close() {
        members.forEach(Member::close);
    }

    /** Starts a member for each of the options, and checks that the client's entry reaches all of them. */
    private void assertReplicates(TlsOptions ofClient, TlsOptions... ofMembers) {
        List<String> addresses = new ArrayList<>();
        for (TlsOptions tls : ofMembers) {
            RaftOptions options = TestOptions.realClock()
                    .segmentBytes(256 << 10)
                    .dataDir(dir.resolve("data-" + members.size()))
                    .tls(tls);
            Member member = members.isEmpty() ? options.start("127.0.0.1:0") : options.join("127.0.0.1:0", addresses);
            members.add(member);
            addresses.add(member.self().address());
        }
        for (Member member : members) {
            try (PandoClient client =
                            PandoClient.connect(List.of(member.self().address()), RealClock.TIMEOUT, ofClient);
                    Listener entries = member.log()
                            .listen(client.append("entry".getBytes(UTF_8)).index())) {
                assertThat(entries.iterator().next().payload()).asString(UTF_8).isEqualTo("entry");
            }
        }
    }

    @Test
    void clusterReplicatesWithPkcs12AndJksStores() {
        KeyStoreFile jks = files.keyStore("both.jks").keyPassword(TestCertificates.KEY_PASSWORD.toCharArray());
        assertReplicates(
                files.stores("client.p12"),
                files.stores("member.p12"),
                TlsOptions.of(jks.alias("member"), files.trustStore("trust.jks")),
                TlsOptions.of(files.keyStore("member.p12"), files.file("ca.crt")));
    }

    @Test
    void clusterReplicatesWithSslContexts() {
        assertReplicates(
                TlsOptions.of(context("client.p12")),
                TlsOptions.of(context("member.p12")),
                TlsOptions.of(context("TLSv1.2", keyManagers("member.p12"), trustManagers())),
                files.stores("member.p12"));
    }

    @Test
    void clusterReplicatesWithRsaPssKeysAndSignatures() {
        assertReplicates(
                files.pem("pss-sha384.pem", "pss-ca.crt"),
                files.pem("pss.pem", "pss-ca.crt"),
                files.pem("pss-sha384.pem", "pss-ca.crt"),
                TlsOptions.of(files.keyStore("pss.p12"), files.file("pss-ca.crt")));
    }

    @Test
    void oneSpiffeIdNeedsNoOptionOnMembers() {
        assertReplicates(
                files.svid("pando").spiffeMembers(List.of("spiffe://example.org/pando")),
                files.svid("pando"),
                files.stores("svid-pando.p12"),
                TlsOptions.of(context("svid-pando.p12")));
    }

    @Test
    void clusterReplicatesWithSeveralSpiffeIds() {
        List<String> ids = List.of("spiffe://example.org/pando", "spiffe://example.org/pando/*");
        List<String> clients = List.of("spiffe://example.org/pando-admin");
        assertReplicates(
                files.svid("pando-admin").spiffeMembers(ids),
                files.svid("pando").spiffeMembers(ids).spiffeClients(clients),
                files.svid("pando-1").spiffeMembers(ids).spiffeClients(clients));
    }
}
