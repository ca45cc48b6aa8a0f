package dev.pando.cli.options;

import dev.pando.cli.support.CheckedOptions;
import dev.pando.cli.support.ErrorReport;
import dev.pando.internal.Failures;
import dev.pando.transport.KeyStoreFile;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.tls.CredentialFiles;
import dev.pando.transport.tls.TlsDirectory;
import dev.pando.transport.tls.UnusableFileException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/**
 * The TLS options of all commands that listen or connect: the files with their certificate, their private key and the
 * certificate authorities that they trust.
 */
public final class TlsFileOptions extends CheckedOptions {
    private static final String KEY_STORE_PASSWORD = "PANDO_TLS_KEYSTORE_PASSWORD";
    private static final String KEY_PASSWORD = "PANDO_TLS_KEY_PASSWORD";
    private static final String TRUST_STORE_PASSWORD = "PANDO_TLS_TRUSTSTORE_PASSWORD";

    @Option(
            names = "--tls-dir",
            paramLabel = "DIR",
            description = "Enable TLS with a directory from `pando certs`, or one with tls.crt, tls.key and ca.crt."
                    + " Other --tls options override its files.")
    private @Nullable Path directory;

    @Option(
            names = "--tls-cert",
            paramLabel = "FILE",
            description = "Enable TLS with this PEM certificate, followed by any intermediate certificates.")
    private @Nullable Path certificate;

    @Option(
            names = "--tls-key",
            paramLabel = "FILE",
            description = "The certificate's private key, as unencrypted PEM.")
    private @Nullable Path key;

    @Option(
            names = "--tls-ca",
            paramLabel = "FILE",
            description = "Trusted CA certificates, as PEM. All TLS files are reloaded when they change.")
    private @Nullable Path authorities;

    @Option(
            names = "--tls-keystore",
            paramLabel = "FILE",
            description = "A PKCS #12 or JKS key store, instead of --tls-cert and --tls-key.")
    private @Nullable Path keyStore;

    @Option(
            names = "--tls-keystore-password-file",
            paramLabel = "FILE",
            description = "File with the key store's password. Default: the variable " + KEY_STORE_PASSWORD + ".")
    private @Nullable Path keyStorePassword;

    @Option(
            names = "--tls-key-alias",
            paramLabel = "ALIAS",
            description = "The key to use, if the key store has several.")
    private @Nullable String alias;

    @Option(
            names = "--tls-key-password-file",
            paramLabel = "FILE",
            description = "File with the password of the key in the key store. Default: the variable " + KEY_PASSWORD
                    + ", or the key store's password.")
    private @Nullable Path keyPassword;

    @Option(
            names = "--tls-truststore",
            paramLabel = "FILE",
            description = "A PKCS #12 or JKS trust store, instead of --tls-ca.")
    private @Nullable Path trustStore;

    @Option(
            names = "--tls-truststore-password-file",
            paramLabel = "FILE",
            description = "File with the trust store's password. Default: the variable " + TRUST_STORE_PASSWORD + ".")
    private @Nullable Path trustStorePassword;

    @Option(
            names = "--tls-name",
            paramLabel = "NAME",
            description = "The name expected in members' certificates. Default: the host being connected to.")
    private @Nullable String expectedName;

    @Option(
            names = "--tls-member",
            paramLabel = "NAME",
            description = "The subject alternative name (URI:NAME or DNS:NAME) that distinguishes member certificates"
                    + " from client certificates; the same everywhere. Default: " + TlsOptions.MEMBER + ".")
    private @Nullable String memberMark;

    @Option(
            names = "--tls-spiffe-member",
            paramLabel = "ID",
            split = ",",
            description = "Recognise members by these SPIFFE ids, instead of by host name and --tls-member. A final /*"
                    + " matches all ids below a path. Default for a member with a SPIFFE certificate: its own id.")
    private List<String> spiffeMembers = new ArrayList<>();

    @Option(
            names = "--tls-spiffe-client",
            paramLabel = "ID",
            split = ",",
            description = "The SPIFFE ids that a member admits as clients. Default with SPIFFE: only those of members.")
    private List<String> spiffeClients = new ArrayList<>();

    /** The result of {@link #options()}, kept because a password in a pipe can be read only once. */
    private @Nullable TlsOptions options;

    /** Returns a client's TLS options, or null if no TLS flag was given. An incomplete set of flags is a usage error. */
    public @Nullable TlsOptions options() {
        return options(null);
    }

    /** Like {@link #options()}, for the member that advertises the given host. */
    @Nullable TlsOptions memberOptions(Supplier<String> ownHost) {
        return options(ownHost);
    }

    private @Nullable TlsOptions options(@Nullable Supplier<String> ownHost) {
        if (options == null && directory != null) {
            takeDefaults(new TlsDirectory(directory), ownHost);
        }
        if (options == null && isEnabled()) {
            try {
                options = new TlsOptions(
                        certificate,
                        key,
                        authorities,
                        expectedName,
                        Objects.requireNonNullElse(memberMark, TlsOptions.MEMBER),
                        TlsOptions.CHECK_INTERVAL,
                        keyStore == null ? null : keyStore(keyStore),
                        trustStore == null ? null : trustStore(trustStore),
                        null,
                        spiffeMembers.stream().map(String::strip).toList(),
                        spiffeClients.stream().map(String::strip).toList());
            } catch (IllegalArgumentException e) {
                throw usageError(Failures.messageOf(e), e);
            }
        }
        return options;
    }

    /** Takes the files that no other flag names from the directory. The host is null for a client. */
    private void takeDefaults(TlsDirectory files, @Nullable Supplier<String> ownHost) {
        if (!Files.isDirectory(files.path())) {
            throw usageError(files.describeAbsence());
        }
        if (authorities == null && trustStore == null) {
            authorities = files.authorities();
        }
        if (certificate != null || key != null || keyStore != null) {
            return;
        }
        try {
            TlsDirectory.Pair own =
                    ownHost == null ? files.chooseForClient() : files.chooseForMember(ownHost, expectedName);
            certificate = own.certificate();
            key = own.key();
        } catch (IOException | IllegalArgumentException e) {
            throw usageError(ErrorReport.of(e).message(), e);
        }
    }

    /** Returns whether any TLS flag was given, and checks that the flags fit together. */
    private boolean isEnabled() {
        check(
                keyStore != null || (keyStorePassword == null && alias == null && keyPassword == null),
                "--tls-keystore-password-file, --tls-key-alias and --tls-key-password-file require --tls-keystore");
        check(
                trustStore != null || trustStorePassword == null,
                "--tls-truststore-password-file requires --tls-truststore");
        check(
                keyStore == null || (certificate == null && key == null),
                "--tls-keystore replaces --tls-cert and --tls-key; give one or the other");
        check(trustStore == null || authorities == null, "--tls-truststore replaces --tls-ca; give one or the other");
        if (Stream.of(certificate, key, authorities, keyStore, trustStore, expectedName, memberMark)
                        .allMatch(Objects::isNull)
                && spiffeMembers.isEmpty()
                && spiffeClients.isEmpty()) {
            return false;
        }
        check(
                (keyStore != null || (certificate != null && key != null))
                        && (trustStore != null || authorities != null),
                "--tls-cert, --tls-key and --tls-ca must be given together; --tls-keystore replaces the first two, and"
                        + " --tls-truststore the third");
        return true;
    }

    private KeyStoreFile keyStore(Path path) {
        return new KeyStoreFile(
                path,
                orEmpty(PasswordSource.of(keyStorePassword, KEY_STORE_PASSWORD)),
                alias,
                PasswordSource.of(keyPassword, KEY_PASSWORD));
    }

    private KeyStoreFile trustStore(Path path) {
        return new KeyStoreFile(path, orEmpty(PasswordSource.of(trustStorePassword, TRUST_STORE_PASSWORD)), null, null);
    }

    private static Supplier<char[]> orEmpty(@Nullable Supplier<char[]> password) {
        return password == null ? () -> new char[0] : password;
    }

    /**
     * Returns the options with which a member's process connects as a client. They recognise members as that member
     * does, which by default is by its own SPIFFE id, if it has one.
     */
    public static @Nullable TlsOptions asClient(@Nullable TlsOptions member) {
        try {
            return member == null ? null : CredentialFiles.ofServer(member).options();
        } catch (UnusableFileException e) {
            return member; // connecting or starting reports the same error
        }
    }

    private CommandLine.ParameterException usageError(String message, Throwable cause) {
        return new CommandLine.ParameterException(spec.commandLine(), message, cause);
    }

    /** Converts TLS options with PEM files to command-line arguments for another process. */
    public static List<String> asArguments(@Nullable TlsOptions options) {
        if (options == null) {
            return List.of();
        }
        List<String> arguments = new ArrayList<>(List.of(
                "--tls-cert", String.valueOf(options.certificate()),
                "--tls-key", String.valueOf(options.key()),
                "--tls-ca", String.valueOf(options.authorities())));
        if (options.expectedName() != null) {
            arguments.addAll(List.of("--tls-name", options.expectedName()));
        }
        if (!options.memberMark().equals(TlsOptions.MEMBER)) {
            arguments.addAll(List.of("--tls-member", options.memberMark()));
        }
        options.spiffeMembers().forEach(id -> arguments.addAll(List.of("--tls-spiffe-member", id)));
        options.spiffeClients().forEach(id -> arguments.addAll(List.of("--tls-spiffe-client", id)));
        return arguments;
    }
}
