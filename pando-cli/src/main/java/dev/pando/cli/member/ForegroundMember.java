package dev.pando.cli.member;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Member;
import dev.pando.cli.options.MemberOptions;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.ErrorReport;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.OwnUsage;
import dev.pando.cli.support.ShutdownHook;
import dev.pando.http.HttpServer;
import dev.pando.internal.Failures;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/**
 * Runs a member for the lifetime of this process, and prints a line when it is up and when it stops. SIGTERM, SIGINT
 * and, with {@code --exit-with-stdin}, the end of standard input shut it down gracefully.
 */
final class ForegroundMember {
    private final Member member;
    private final Optional<HttpServer> http;
    private final MemberOptions options;
    private final CliContext environment;
    private final String restartAdvice;
    private volatile boolean closing;

    ForegroundMember(
            Member member,
            Optional<HttpServer> http,
            MemberOptions options,
            CliContext environment,
            String restartAdvice) {
        this.restartAdvice = restartAdvice;
        this.member = member;
        this.http = http;
        this.options = options;
        this.environment = environment;
    }

    /** Blocks until the member is closed or has left. If the member fails instead, throws the cause. */
    ExitCode run() {
        ShutdownHook hook = ShutdownHook.add("pando-close", this::closeAndHalt);
        try {
            printEvent("up");
            if (options.exitWithStdin()) {
                Thread.ofPlatform().daemon().name("pando-stdin").start(this::readInput);
            }
            member.closed().join();
            http.ifPresent(HttpServer::close); // lets a pending removal request get its response
            printEvent(closing ? "closed" : "left");
            return ExitCode.OK;
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        } finally {
            hook.remove();
        }
    }

    private void printEvent(String event) {
        environment.printEvent(options.json() ? json(event) : text(event));
    }

    private String text(String event) {
        String name = (member.self().isWitness() ? "witness " : "member ")
                + member.self().id().brief();
        return switch (event) {
            case "up" ->
                "%s listens on %s, cluster %s, data in %s"
                                .formatted(name, member.self().address(), cluster(), data())
                        + http.map(server -> ", HTTP at " + server.uri()).orElse("");
            case "left" -> name + " left the cluster; its data directory cannot be resumed";
            default -> name + " closed; " + restartAdvice;
        };
    }

    private String json(String event) {
        ObjectNode line = Json.object();
        line.put("event", event);
        line.put("member", member.self().id().toString());
        line.put("address", member.self().address());
        if (member.self().isWitness()) {
            line.put("witness", true);
        }
        line.put("cluster", cluster());
        line.put("data", data());
        http.ifPresent(server -> line.put("http", server.uri().toString()));
        return Json.line(line);
    }

    private String usage() {
        ObjectNode line = Json.object();
        line.put("event", "usage");
        OwnUsage.now(List.of(member)).describe(line);
        return Json.line(line);
    }

    private String cluster() {
        return member.status().cluster().toString();
    }

    private String data() {
        return options.data(member.self().address())
                .toAbsolutePath()
                .normalize()
                .toString();
    }

    /**
     * Reads standard input and closes the member when it ends. Each line read prints the process's resource usage,
     * which benchmarks rely on.
     */
    private void readInput() {
        InputStream in = environment.in();
        byte[] bytes = new byte[1024];
        try {
            for (int count = in.read(bytes); count >= 0; count = in.read(bytes)) {
                for (int i = 0; i < count; i++) {
                    if (bytes[i] == '\n') {
                        environment.println(usage());
                    }
                }
            }
        } catch (IOException e) {
            environment.error("pando: cannot read standard input, shutting down: " + Failures.messageOf(e), null);
        }
        closing = true;
        member.close();
    }

    /** Shutdown hook. Halts the JVM explicitly, because the exit code would otherwise be that of the signal. */
    private void closeAndHalt() {
        closing = true;
        ExitCode exitCode = ExitCode.OK;
        try {
            member.close();
        } catch (RuntimeException e) {
            ErrorReport failure = ErrorReport.of(e);
            environment.error("pando: " + failure.message(), null);
            exitCode = failure.exitCode();
        }
        environment.out().flush();
        Runtime.getRuntime().halt(exitCode.code());
    }
}
