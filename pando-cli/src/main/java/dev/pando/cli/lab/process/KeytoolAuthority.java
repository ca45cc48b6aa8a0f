package dev.pando.cli.lab.process;

import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.Failures;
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

/** A throwaway certificate authority for one command run, implemented with this JVM's {@code keytool}. */
public final class KeytoolAuthority {
    /** The host name in all member certificates, regardless of where the members run. */
    public static final String MEMBER_NAME = "localhost";

    private static final String STORE = "certificates.p12";
    /** Password of the temporary key store, which is in the command's own directory and unused once it is read. */
    private static final String PASSWORD = "for-this-run-only";

    private static final String AUTHORITY = "authority";
    private static final String MEMBER_EXTENSION = "san=dns:" + MEMBER_NAME + ",ip:127.0.0.1," + TlsOptions.MEMBER;

    private final Path folder;

    /**
     * A certificate and its private key, in PEM format.
     *
     * @param certificate the certificate alone, without its chain
     * @param key the unencrypted private key
     */
    public record Issued(String certificate, String key) {}

    /** @param folder an existing directory used only by this authority */
    public KeytoolAuthority(Path folder) throws IOException, InterruptedException {
        this.folder = folder;
        keytool(AUTHORITY, List.of("-ext", "bc:critical=ca:true"));
    }

    /** The CA certificate, in PEM format. */
    public String certificate() throws IOException {
        return read(AUTHORITY).certificate();
    }

    /** Issues a member certificate, valid on loopback and wherever peers expect {@link #MEMBER_NAME}. */
    public Issued member() throws IOException, InterruptedException {
        keytool("member", List.of("-ext", MEMBER_EXTENSION, "-signer", AUTHORITY));
        return read("member");
    }

    /** Issues a client certificate. */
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
                    ExitCode.FAILED, "cannot read the certificates generated for --tls: " + Failures.messageOf(e), e);
        }
    }

    private static String pem(String label, byte[] content) {
        String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        return "-----BEGIN " + label + "-----\n" + text + "\n-----END " + label + "-----\n";
    }

    /** Generates a key pair and a certificate valid from 30 days ago to 30 days from now, to tolerate clock jumps. */
    private void keytool(String name, List<String> more) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-J-XX:+UseSerialGC",
                "-J-XX:TieredStopAtLevel=1", // halves keytool's run time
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
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new CommandException("keytool failed to generate a certificate for --tls: " + output.strip());
        }
    }
}
