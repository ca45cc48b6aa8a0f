package dev.pando.cli.access;

import dev.pando.access.Policy;
import dev.pando.access.PolicyParser;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ErrorReport;
import dev.pando.cli.support.ExitCode;
import dev.pando.storage.permissions.PrivateFiles;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pando access token}: creates a secret for an HTTP client, and the line by which servers recognize it. */
@Command(
        name = "token",
        description = {
            "Writes a random HTTP token to a new file, and prints the line that defines it in an access file. That line"
                    + " holds only the token's digest.",
            "With --json: one object with principal, file and line."
        })
final class TokenCommand implements Callable<Integer> {
    private static final int TOKEN_BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final CliContext environment;

    @Parameters(paramLabel = "NAME", description = "The token's name. Grants refer to it as token:NAME.")
    private String name = "";

    @Option(names = "--out", paramLabel = "FILE", description = "The file for the token. Default: NAME.token.")
    private @Nullable Path out;

    @Option(names = "--json", description = "Print one JSON object.")
    private boolean json;

    TokenCommand(CliContext environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws IOException {
        String bareName = name.replaceFirst("^token:", "");
        String principal = PolicyParser.principalName("token:" + bareName);
        Path file = out == null ? Path.of(bareName + ".token") : out;
        String token = randomToken();
        createPrivate(file);
        Files.writeString(file, token + "\n");

        String line = "token " + bareName + " sha256:" + Policy.sha256(token);
        if (json) {
            environment.println(Json.line(Json.object()
                    .put("principal", principal)
                    .put("file", file.toString())
                    .put("line", line)));
        } else {
            environment.println(line);
        }
        Optional<ErrorReport> failure = environment.flushOutput();
        if (failure.isPresent()) {
            // The user did not get the line, and a retry would fail if the file still existed.
            Files.delete(file);
            throw failure.get().toException("no token was created");
        }
        if (!json) {
            environment.err().println("wrote the token of " + principal + " to " + file);
        }
        return ExitCode.OK.code();
    }

    private static String randomToken() {
        byte[] bytes = new byte[TOKEN_BYTES];
        RANDOM.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    private static void createPrivate(Path file) throws IOException {
        try {
            PrivateFiles.createFile(file);
        } catch (FileAlreadyExistsException e) {
            throw new CommandException(ExitCode.FAILED, file + " exists; choose another file with --out", e);
        } catch (NoSuchFileException e) {
            throw new CommandException(ExitCode.FAILED, "the directory of " + file + " does not exist; create it", e);
        }
    }
}
