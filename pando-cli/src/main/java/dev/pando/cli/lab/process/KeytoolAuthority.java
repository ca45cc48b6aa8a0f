package dev.pando.cli.lab.process;

import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.transport.TlsOptions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** An authority for certificates that end with the command, by the {@code keytool} of this process's Java. */
public final class KeytoolAuthority {
    /** The host that all members' certificates are for, wherever they run. */
    public static final String MEMBER_NAME = "localhost";

    private static final String STORE = "certificates.p12";
    /** Of a store that nobody needs once it was read, in the command's own folder. */
    private static final String PASSWORD = "for-this-run-only";

    private static final String AUTHORITY = "authority";
    private static final String MEMBER_EXTENSION = "san=dns:" + MEMBER_NAME + ",ip:127.0.0.1," + TlsOptions.MEMBER;

    private final Path folder;

    /**
     * What an end of a connection shows, and proves that it may, as PEM.
     *
     * @param certificate and nothing else
     * @param key not encrypted
     */
    public record Issued(String certificate, String key) {}

    /** @param folder of its own, which is there */
    public KeytoolAuthority(Path folder) throws IOException, InterruptedException {
        this.folder = folder;
        keytool(AUTHORITY, List.of("-ext", "bc:critical=ca:true"));
    }

    /** Its own, as PEM. */
    public String certificate() throws IOException {
        return read(AUTHORITY).certificate();
    }

    /** For members on loopback, and for those elsewhere where {@link #MEMBER_NAME} is expected. */
    public Issued member() throws IOException, InterruptedException {
        keytool("member", List.of("-ext", MEMBER_EXTENSION, "-signer", AUTHORITY));
        return read("member");
    }

    /** For programs that are no members. */
    public Issued client() throws IOException, InterruptedException {
        keytool("client", List.of("-signer", AUTHORITY));
        return read("client");
    }

    private Issued read(String name) throws IOException {
        try (InputStream in = Files.newInputStream(folder.resolve(STORE))) {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(in, PASSWORD.toCharArray());
            return new Issued(
                    pem("CERTIFICATE", store.getCertificate(name).getEncoded()),
                    pem(
                            "PRIVATE KEY",
                            store.getKey(name, PASSWORD.toCharArray()).getEncoded()));
        } catch (GeneralSecurityException e) {
            throw new CommandException(
                    ExitCode.FAILED, "the certificates for --tls can't be read: " + e.getMessage(), e);
        }
    }

    private static String pem(String label, byte[] content) {
        String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        return "-----BEGIN " + label + "-----\n" + text + "\n-----END " + label + "-----\n";
    }

    /** Good for a month before now, and for one after: clocks may be wrong. */
    private void keytool(String name, List<String> more) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-J-XX:+UseSerialGC",
                "-J-XX:TieredStopAtLevel=1", // half the time
                "-genkeypair",
                "-alias",
                name,
                "-dname",
                "CN=" + name,
                "-keyalg",
                "EC",
                "-groupname",
                "secp256r1",
                "-startdate",
                "-30d",
                "-validity",
                "60",
                "-storetype",
                "PKCS12",
                "-keystore",
                folder.resolve(STORE).toString(),
                "-storepass",
                PASSWORD));
        command.addAll(more);
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new CommandException("keytool made no certificate for --tls: " + said.strip());
        }
    }
}
