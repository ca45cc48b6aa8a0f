package dev.pando.cli.lab.process;

import dev.pando.transport.TlsOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Certificates for members on loopback that end with the command. */
public final class LoopbackCertificates {
    private LoopbackCertificates() {}

    /** One for all members and clients. */
    public static TlsOptions in(Path folder) throws IOException, InterruptedException {
        KeytoolAuthority authority = new KeytoolAuthority(folder);
        KeytoolAuthority.Issued member = authority.member();
        return TlsOptions.of(
                Files.writeString(folder.resolve("member.crt"), member.certificate()),
                Files.writeString(folder.resolve("member.key"), member.key()),
                Files.writeString(folder.resolve("ca.crt"), authority.certificate()));
    }
}
