package dev.pando.cli.certs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.cli.Cli;
import dev.pando.cli.support.PandoFacade;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code pando certs} with a CA at the end of its validity. */
final class AuthorityExpiryTest {
    private final Cli cli = new Cli(PandoFacade.PANDO);

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    private int certs(Duration remaining) throws IOException {
        Instant now = Instant.now();
        Authority authority = Authority.create(new Validity(now.minus(Duration.ofDays(100)), now.plus(remaining)));
        Files.writeString(folder.resolve("tls-ca.key"), authority.key() + authority.certificate());
        return cli.run("certs", "localhost", "--out", folder.resolve("tls").toString());
    }

    @Test
    void aCaThatShortensCertificatesGetsAWarning() throws IOException {
        assertThat(certs(Duration.ofDays(5))).isZero();

        assertThat(cli.err()).hasLineCount(1).contains("the CA expires on ", "--renew cannot extend");
    }

    @Test
    void anExpiredCaIssuesNothing() throws IOException {
        assertThat(certs(Duration.ofDays(-1))).isEqualTo(1);

        assertThat(cli.err()).hasLineCount(1).contains("tls-ca.key expired on ");
        assertThat(folder.resolve("tls")).doesNotExist();
    }
}
