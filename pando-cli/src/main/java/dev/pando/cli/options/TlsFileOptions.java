package dev.pando.cli.options;

import dev.pando.cli.support.Failures;
import dev.pando.transport.TlsOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The TLS options of all commands that listen or connect: the files with their certificate, their private key and the
 * certificate authorities that they trust.
 */
public final class TlsFileOptions {
    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec command;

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
            description = "Trusted CA certificates, as PEM. All three files are reloaded when they change.")
    private @Nullable Path authorities;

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

    /** Returns the TLS options, or null if no TLS flag was given. An incomplete set of flags is a usage error. */
    public @Nullable TlsOptions options() {
        if (certificate == null || key == null || authorities == null) {
            if (certificate != null
                    || key != null
                    || authorities != null
                    || expectedName != null
                    || memberMark != null) {
                throw usageError("--tls-cert, --tls-key and --tls-ca must be given together", null);
            }
            return null;
        }
        try {
            TlsOptions options = TlsOptions.of(certificate, key, authorities);
            if (expectedName != null) {
                options = options.expectedName(expectedName);
            }
            return memberMark == null ? options : options.memberMark(memberMark);
        } catch (IllegalArgumentException e) {
            throw usageError(Failures.messageOf(e), e);
        }
    }

    private CommandLine.ParameterException usageError(String message, @Nullable Throwable cause) {
        return new CommandLine.ParameterException(command.commandLine(), message, cause);
    }

    /** Converts TLS options to command-line arguments for another process. */
    public static List<String> asArguments(@Nullable TlsOptions options) {
        if (options == null) {
            return List.of();
        }
        List<String> arguments = new ArrayList<>(List.of(
                "--tls-cert", options.certificate().toString(),
                "--tls-key", options.key().toString(),
                "--tls-ca", options.authorities().toString()));
        if (options.expectedName() != null) {
            arguments.addAll(List.of("--tls-name", options.expectedName()));
        }
        return arguments;
    }
}
