package dev.pando.cli.member;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Host;
import dev.pando.cli.options.HostProcessOptions;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ErrorReport;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.ShutdownHook;
import dev.pando.http.HttpServer;
import dev.pando.internal.Failures;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs a host for the lifetime of this process, and prints a line when it is up and when it stops. */
@Command(
        name = "host",
        description = {
            "Runs a host of many groups in the foreground, with the same command line at every start. Resumes the"
                    + " groups in its data directory; `pando groups` creates and moves them.",
            "Each group has what --map, --locks, --queue and --counter name, or else a raw log. SIGTERM and SIGINT"
                    + " transfer the host's leaderships and stop it."
        })
public final class HostCommand implements Callable<Integer> {
    private final CliContext environment;

    @Mixin
    private HostProcessOptions options = new HostProcessOptions();

    @Option(names = "--json", description = "Print the startup and shutdown lines as JSON objects.")
    private boolean json;

    @Option(
            names = "--exit-with-stdin",
            hidden = true,
            description = "Shut down when standard input closes, so that the host exits with its parent.")
    private boolean exitWithStdin;

    /** Declared so that the setting is rejected: a command ignores the settings for which it has no option. */
    @Option(names = "--witness", hidden = true, description = "Not supported by hosts.")
    private boolean isWitness;

    /** Null while the host starts. Its data is safe if the process ends at any point. */
    private volatile @Nullable Host running;

    /** Null without {@code --http}. */
    private volatile @Nullable URI http;

    /** Guarded by this object's lock: both the command's thread and the shutdown hook report the end. */
    private boolean hasReportedClose;

    public HostCommand(CliContext environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        if (isWitness) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "a host cannot be a witness; remove --witness, PANDO_WITNESS or the configuration key, or use"
                            + " `pando run --witness` for a single cluster");
        }
        ShutdownHook hook = ShutdownHook.add("pando-close", this::closeAndHalt);
        try (HostProcessOptions.Started started = options.open()) {
            Host host = started.host();
            http = started.server().map(HttpServer::uri).orElse(null);
            running = host;
            int groups = host.groups().size();
            print(
                    host,
                    "up",
                    String.format(
                                    Locale.ROOT,
                                    "host listens on %s with %d group(s), data in %s",
                                    host.address(),
                                    groups,
                                    data())
                            + (http == null ? "" : ", HTTP at " + http));
            if (exitWithStdin) {
                Thread.ofPlatform().daemon().name("pando-stdin").start(() -> closeAtEndOfInput(host));
            }
            host.closed().join();
            reportClose(host);
            return ExitCode.OK.code();
        } finally {
            hook.remove();
        }
    }

    private synchronized void reportClose(Host host) {
        if (!hasReportedClose) {
            hasReportedClose = true;
            print(host, "closed", "host closed; restart it with the same command");
        }
    }

    /** Flushes the line, because scripts wait for it. */
    private void print(Host host, String event, String text) {
        ObjectNode line =
                Json.object().put("event", event).put("address", host.address()).put("data", data());
        if (http != null) {
            line.put("http", http.toString());
        }
        environment.printEvent(json ? Json.line(line) : text);
    }

    private String data() {
        return options.data().toAbsolutePath().normalize().toString();
    }

    private void closeAtEndOfInput(Host host) {
        try {
            environment.in().transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            environment.error("pando: cannot read standard input, shutting down: " + Failures.messageOf(e), null);
        }
        host.close();
    }

    /** Shutdown hook. Halts the JVM explicitly, because the exit code would otherwise be that of the signal. */
    private void closeAndHalt() {
        ExitCode exitCode = ExitCode.OK;
        Host host = running;
        try {
            if (host != null) {
                host.close();
                reportClose(host);
            }
        } catch (RuntimeException e) {
            ErrorReport failure = ErrorReport.of(e);
            environment.error("pando: " + failure.message(), null);
            exitCode = failure.exitCode();
        }
        Runtime.getRuntime().halt(exitCode.code());
    }
}
