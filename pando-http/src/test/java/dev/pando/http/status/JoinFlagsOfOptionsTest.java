package dev.pando.http.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.http.Client;
import dev.pando.http.HttpServer;
import dev.pando.transport.KeyStoreFile;
import dev.pando.transport.TlsOptions;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-clock")
@Tag("extended")
class JoinFlagsOfOptionsTest {
    @Test
    void defaultsNeedNoFlags() {
        assertThat(JoinFlags.of(Raft.options())).contains(List.of());
    }

    @Test
    void theStatusNamesThePeers() {
        try (Member member = Raft.options()
                        .ephemeral()
                        .peers("127.0.0.1:2", "127.0.0.1:1")
                        .start(":0");
                HttpServer server = HttpServer.start(member, ":0")) {
            assertThat(new Client(server).get("/status").json().get("peers"))
                    .isEqualTo(Client.json("[\"127.0.0.1:1\", \"127.0.0.1:2\"]"));
        }
    }

    @Test
    void anInsecureMemberPassesThatOn() {
        assertThat(JoinFlags.of(Raft.options().insecure().maxEntryBytes(5_000_000)))
                .contains(List.of("--max-entry", "5000000", "--insecure"));
    }

    @Test
    void retentionIsPassedOn() {
        assertThat(JoinFlags.of(Raft.options().retainBytes(10L << 30).retainAge(Duration.ofDays(7))))
                .contains(List.of("--retain-size", "10240MiB", "--retain-age", "168h"));
    }

    @Test
    void otherPemFilesThanThoseOfPandoCertsAreNamedOneByOne() {
        TlsOptions tls = TlsOptions.of(Path.of("own.crt"), Path.of("own.key"), Path.of("ca.crt"));

        assertThat(JoinFlags.of(Raft.options().tls(tls)))
                .contains(List.of("--tls-cert", "own.crt", "--tls-key", "own.key", "--tls-ca", "ca.crt"));
    }

    @Test
    void storesAreNamedWithoutTheirPasswords() {
        char[] password = "secret".toCharArray();
        TlsOptions tls = TlsOptions.of(
                        KeyStoreFile.of(Path.of("keys.p12"), password).alias("@me"),
                        KeyStoreFile.of(Path.of("trust.p12"), password))
                .expectedName("pando")
                .memberMark("DNS:member");

        assertThat(JoinFlags.of(Raft.options().tls(tls)).map(flags -> String.join(" ", flags)))
                .contains("--tls-keystore keys.p12 --tls-key-alias=@me --tls-truststore trust.p12 --tls-name pando"
                        + " --tls-member DNS:member");
    }

    @Test
    void noFlagsCanNameAnSslContext() throws NoSuchAlgorithmException {
        assertThat(JoinFlags.of(Raft.options().tls(TlsOptions.of(SSLContext.getDefault()))))
                .isEmpty();
    }
}
