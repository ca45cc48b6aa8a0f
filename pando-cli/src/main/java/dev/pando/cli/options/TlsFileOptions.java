package dev.pando.cli.options;

import dev.pando.transport.TlsOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Options of all commands that open a port or connect to one: who they are, and whom they trust. */
public final class TlsFileOptions {
    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec command;

    @Option(
            names = "--tls-cert",
            paramLabel = "FILE",
            description = "Speak TLS: the certificate to show, as PEM, and those between it and its authority.")
    private @Nullable Path certificate;

    @Option(
            names = "--tls-key",
            paramLabel = "FILE",
            description = "The key that belongs to it, as PEM, not encrypted.")
    private @Nullable Path key;

    @Option(
            names = "--tls-ca",
            paramLabel = "FILE",
            description =
                    "Certificates of the authorities to trust, as PEM. All three are read again when they change.")
    private @Nullable Path authorities;

    @Option(
            names = "--tls-name",
            paramLabel = "NAME",
            description = "What members' certificates are for. Default: the host that is connected to.")
    private @Nullable String expectedName;

    @Option(
            names = "--tls-member",
            paramLabel = "NAME",
            description = "The alternative name by which members' certificates are told from clients', as URI:NAME or"
                    + " DNS:NAME, the same everywhere. Default: " + TlsOptions.MEMBER + ".")
    private @Nullable String memberMark;

    /** Null where nothing was said of TLS; half of it is wrong usage. */
    public @Nullable TlsOptions options() {
        if (certificate == null || key == null || authorities == null) {
            if (certificate != null
                    || key != null
                    || authorities != null
                    || expectedName != null
                    || memberMark != null) {
                throw misused("--tls-cert, --tls-key and --tls-ca belong together; give all three", null);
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
            throw misused(String.valueOf(e.getMessage()), e);
        }
    }

    private CommandLine.ParameterException misused(String message, @Nullable Throwable cause) {
        return new CommandLine.ParameterException(command.commandLine(), message, cause);
    }

    /** The same for the command line of another process. */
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
