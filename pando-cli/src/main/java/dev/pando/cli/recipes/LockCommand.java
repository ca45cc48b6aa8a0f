package dev.pando.cli.recipes;

import dev.pando.cli.support.CliContext;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pando lock}: like {@code flock}, but with a replicated lock. {@link HoldCommand} does the work. */
@Command(
        name = "lock",
        description = {
            "Waits for a lock, runs a command while holding it, and exits with the command's exit code.",
            "The command inherits the environment and the descriptors, gets the fencing token in PANDO_LOCK_TOKEN,"
                    + " and receives the signals sent to pando. Under `java -jar`, that covers only the standard"
                    + " streams, SIGTERM, SIGINT, SIGHUP and SIGUSR1. If the lock is lost, the command and its"
                    + " descendants are ended, and the exit code is 11.",
            "Without a command, prints the token and holds the lock until interrupted.",
            "With --json: name, owner and token, once the lock is held."
        })
public final class LockCommand extends HoldCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "The lock.")
    private String name = "";

    @Parameters(
            index = "1..*",
            arity = "0..*",
            paramLabel = "COMMAND",
            parameterConsumer = RemainingWords.class,
            description = COMMAND_HELP)
    private List<String> command = List.of();

    @Option(
            names = "--owner",
            paramLabel = "TEXT",
            description = "The label that `pando locks` shows. Default: PID@HOST.")
    private @Nullable String owner;

    public LockCommand(CliContext environment) {
        super(environment);
    }

    @Override
    protected void run() throws IOException {
        String label = owner == null ? LauncherChild.pandoPid() + "@" + hostName() : owner;
        hold(name, label, command);
    }

    /** Prefers the kernel's name, because the JDK waits for DNS. */
    private static String hostName() {
        Path file = Path.of("/proc/sys/kernel/hostname");
        try {
            return Files.isReadable(file)
                    ? String.join("", Files.readAllLines(file))
                    : InetAddress.getLocalHost().getHostName();
        } catch (IOException e) {
            return "unknown";
        }
    }
}
