package dev.pando.lab.process;

import dev.pando.cli.certs.Authority;
import dev.pando.cli.certs.Validity;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.tls.CertificateHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Generates throwaway certificates for members on loopback. */
public final class LoopbackCertificates {
    private LoopbackCertificates() {}

    /** Returns the period from 30 days ago to 30 days from now, which tolerates injected clock jumps. */
    public static Validity validity() {
        Instant now = Instant.now();
        return new Validity(now.minus(Duration.ofDays(30)), now.plus(Duration.ofDays(30)));
    }

    /** Generates one certificate that all members and clients share. */
    public static TlsOptions in(Path folder) throws IOException {
        Authority authority = Authority.create(validity());
        Authority.Issued member = authority.member(List.of(CertificateHost.LOCALHOST), validity());
        return TlsOptions.of(
                Files.writeString(folder.resolve("member.crt"), member.certificate()),
                Files.writeString(folder.resolve("member.key"), member.key()),
                Files.writeString(folder.resolve("ca.crt"), authority.certificate()));
    }
}
