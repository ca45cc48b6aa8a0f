package dev.pando.cli.lab.process;

import dev.pando.transport.TlsOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Generates throwaway certificates for members on loopback. */
public final class LoopbackCertificates {
    private LoopbackCertificates() {}

    /** Generates one certificate that all members and clients share. */
    public static TlsOptions in(Path folder) throws IOException, InterruptedException {
        KeytoolAuthority authority = new KeytoolAuthority(folder);
        KeytoolAuthority.Issued member = authority.member();
        return TlsOptions.of(
                Files.writeString(folder.resolve("member.crt"), member.certificate()),
                Files.writeString(folder.resolve("member.key"), member.key()),
                Files.writeString(folder.resolve("ca.crt"), authority.certificate()));
    }
}
