package dev.pando.cli.member;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Member;
import dev.pando.cli.lab.process.OwnUsage;
import dev.pando.cli.options.MemberOptions;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.ErrorReport;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.ShutdownHook;
import dev.pando.http.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/**
 * A member that is this process: says that it runs, and ends with it. SIGTERM, SIGINT, and the end of standard input
 * if asked, close it in good order.
 */
final class ForegroundMember {
    private final Member member;
    private final Optional<HttpServer> http;
    private final MemberOptions options;
    private final CliContext environment;
    private final OwnUsage own = new OwnUsage();
    private volatile boolean closing;

    ForegroundMember(Member member, Optional<HttpServer> http, MemberOptions options, CliContext environment) {
        this.member = member;
        this.http = http;
        this.options = options;
        this.environment = environment;
    }

    /** Returns when the member was closed or has left; throws what stopped it otherwise. */
    ExitCode run() {
        ShutdownHook hook = ShutdownHook.add("pando-close", this::closeAndHalt);
        try {
            say("up");
            if (options.exitWithStdin()) {
                Thread reader = new Thread(this::readInput, "pando-stdin");
                reader.setDaemon(true);
                reader.start();
            }
            member.closed().join();
            http.ifPresent(HttpServer::close); // whoever has asked for it hears that it is done
            say(closing ? "closed" : "left");
            return ExitCode.OK;
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        } finally {
            hook.remove();
        }
    }

    private void say(String event) {
        print(options.json() ? json(event) : text(event));
    }

    /** One line, flushed at once: scripts wait for it. */
    private void print(String line) {
        PrintStream out = environment.out();
        out.println(line);
        out.flush();
    }

    private String text(String event) {
        String name = "member " + member.self().id().brief();
        return switch (event) {
            case "up" ->
                "%s listens on %s, cluster %s, data in %s"
                                .formatted(name, member.self().address(), cluster(), data())
                        + http.map(server -> ", HTTP at " + server.uri()).orElse("");
            case "left" -> name + " left the cluster; its data can't be resumed";
            default -> name + " closed; resume it with its data";
        };
    }

    private String json(String event) {
        ObjectNode line = Json.object();
        line.put("event", event);
        line.put("member", member.self().id().toString());
        line.put("address", member.self().address());
        line.put("cluster", cluster());
        line.put("data", data());
        http.ifPresent(server -> line.put("http", server.uri().toString()));
        return Json.line(line);
    }

    private String usage() {
        ObjectNode line = Json.object();
        line.put("event", "usage");
        own.now(List.of(member)).describe(line);
        return Json.line(line);
    }

    private String cluster() {
        return member.status().cluster().toString();
    }

    private String data() {
        return options.data().toAbsolutePath().normalize().toString();
    }

    /** Closes the member at the end. Until then each line asks what the process has used: who measures wants to know. */
    private void readInput() {
        InputStream in = environment.in();
        byte[] bytes = new byte[1024];
        try {
            for (int count = in.read(bytes); count >= 0; count = in.read(bytes)) {
                for (int i = 0; i < count; i++) {
                    if (bytes[i] == '\n') {
                        print(usage());
                    }
                }
            }
        } catch (IOException e) {
            environment.err().println("pando: standard input failed, closing: " + e.getMessage());
        }
        closing = true;
        member.close();
    }

    /** Runs when a signal ends the process: its exit code would be the signal's, were it not for the halt. */
    private void closeAndHalt() {
        closing = true;
        ExitCode exitCode = ExitCode.OK;
        try {
            member.close();
        } catch (RuntimeException e) {
            ErrorReport failure = ErrorReport.of(e);
            environment.err().println("pando: " + failure.message());
            exitCode = failure.exitCode();
        }
        environment.out().flush();
        Runtime.getRuntime().halt(exitCode.code());
    }
}
