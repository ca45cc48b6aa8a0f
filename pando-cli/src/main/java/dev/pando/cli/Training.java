package dev.pando.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.PandoFacade;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A separate program that exercises Pando so that later starts are faster. The launcher script, {@code bin/pando}, runs
 * it in a JVM that records the loaded classes in a start-up cache.
 *
 * <p>It runs members, a host and the common client commands on loopback. Its files go to the working directory, which
 * must be empty. Any failure ends the process.
 *
 * <p>With the argument {@code profiles}, the members stay under load until the JVM has optimized their hot methods.
 * Java stores the profiles of those methods in the cache.
 */
final class Training {
    private static final long TIMEOUT_MINUTES = 20;
    private static final int PROFILED_ROUNDS = 40;
    private static final String SERVING_FLAGS = " --map m --locks l --queue q --counter c --http 127.0.0.1:0";
    private static final String CLIENT_COMMANDS = """
        put k v
        get k
        get k --json
        list
        delete k
        lock n -- true
        locks
        queue offer x
        queue take
        counter add 1
        status
        status --json
        members
        compact
        """;

    private Training() {}

    public static void main(String[] args) {
        CompletableFuture.delayedExecutor(TIMEOUT_MINUTES, TimeUnit.MINUTES).execute(Training::abort);
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
            error.printStackTrace();
            abort();
        });
        try {
            trainLoad(List.of(args).contains("profiles") ? PROFILED_ROUNDS : 1);
            trainMembers();
            trainHost();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Main.main(new String[] {"get", "--help"}); // loads the classes of the real entry point, and exits the JVM
    }

    /** Skips the members' shutdown hooks, which would report success. */
    private static void abort() {
        Runtime.getRuntime().halt(ExitCode.FAILED.code());
    }

    /**
     * Puts three members under load, so that the JVM stores profiles of their hot methods.
     *
     * <p>A profile depends on the classes that were in use when its method was compiled here. A later JVM ignores the
     * profile until it has initialized those classes too. This step therefore runs first, while they are few.
     */
    private static void trainLoad(int rounds) throws IOException {
        String flags = " --listen 127.0.0.1:0 --election-timeout 10s --compact-after 4MiB" + SERVING_FLAGS;
        try (Service leader = new Service("start --data x" + flags);
                Service second = new Service("join --data y --via " + leader.address() + flags);
                Service third = new Service("join --data z --via " + leader.address() + flags)) {
            TrainingLoad.run(leader.address(), List.of(leader.http(), second.http(), third.http()), "m", rounds);
        }
    }

    /** Runs the client commands on a new member. Then restarts it, and sends it requests while it is a follower. */
    private static void trainMembers() throws IOException {
        String address;
        try (ServerSocket free = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            address = "127.0.0.1:" + free.getLocalPort();
        }
        String runFirstMember = "run --data a --listen " + address + " --peers " + address + SERVING_FLAGS;
        Files.writeString(Path.of("client.conf"), "via = " + address);
        try (Service member = new Service(runFirstMember)) {
            CLIENT_COMMANDS.lines().forEach(command -> run(command, Map.of("PANDO_CONFIG", "client.conf")));
            for (String request : List.of("PUT /map/k", "GET /map/k", "GET /status", "GET /metrics")) {
                member.request(request);
            }
        }
        try (Service member = new Service(runFirstMember);
                Service joiner = new Service("join --data b --listen 127.0.0.1:0 --via " + address + SERVING_FLAGS)) {
            run("transfer " + joiner.address() + " --via " + address, Map.of());
            member.request("PUT /map/k");
            member.request("GET /map/k");
        }
    }

    private static void trainHost() throws IOException {
        run("certs 127.0.0.1", Map.of());
        String address = runOnHost("127.0.0.1:0", "groups create g --replicas 1");
        runOnHost(address, "put k v --group g"); // a restart, now with a stored group
    }

    /** Starts the host, runs a client command and a listing on it, and stops it. Returns the address that it had. */
    private static String runOnHost(String listen, String clientCommand) throws IOException {
        try (Service host = new Service("host --data h --tls-dir pando-tls" + SERVING_FLAGS + " --listen " + listen)) {
            Map<String, String> variables = Map.of("PANDO_TLS_DIR", "pando-tls", "PANDO_VIA", host.address());
            run(clientCommand, variables);
            run("groups list", variables);
            return host.address();
        }
    }

    private static void run(String command, Map<String, String> variables) {
        run(command, variables, InputStream.nullInputStream(), OutputStream.nullOutputStream());
    }

    private static void run(String command, Map<String, String> variables, InputStream in, OutputStream out) {
        CliContext context =
                new CliContext(PandoFacade.PANDO, in, new PrintStream(out, true, UTF_8), System.err, false, variables);
        int exitCode = Main.execute(context, command.split(" "));
        if (exitCode != ExitCode.OK.code()) {
            throw new IllegalStateException("`pando " + command + "` exited with " + exitCode + ".");
        }
    }

    /** A member or host on a thread of its own, which stops when its input is closed. */
    private static final class Service implements AutoCloseable {
        private final Pipe input = Pipe.open();
        private final CompletableFuture<Void> stopped = new CompletableFuture<>();

        /** The first line that the server prints, which has its addresses. */
        private final JsonNode started;

        Service(String command) throws IOException {
            Pipe output = Pipe.open();
            new Thread(() -> serve(command, output)).start();
            BufferedReader events = new BufferedReader(Channels.newReader(output.source(), UTF_8));
            started = new ObjectMapper().readTree(events.readLine());
        }

        private void serve(String command, Pipe output) {
            InputStream in = Channels.newInputStream(input.source());
            OutputStream out = Channels.newOutputStream(output.sink());
            run(command + " --json --exit-with-stdin", Map.of(), in, out);
            stopped.complete(null);
        }

        String address() {
            return started.path("address").asText();
        }

        URI http() {
            return URI.create(started.path("http").asText());
        }

        /** Sends an HTTP request such as {@code PUT /map/k} with the body {@code v}, and expects status 200. */
        void request(String line) throws IOException {
            URI uri = http();
            try (Socket socket = new Socket(uri.getHost(), uri.getPort())) {
                String headers = "Host: " + uri.getAuthority() + "\r\nConnection: close\r\nContent-Length: 1\r\n";
                socket.getOutputStream().write((line + " HTTP/1.1\r\n" + headers + "\r\nv").getBytes(UTF_8));
                String response = new String(socket.getInputStream().readAllBytes(), UTF_8);
                if (!response.startsWith("HTTP/1.1 200")) {
                    throw new IOException(line + " failed: " + response);
                }
            }
        }

        @Override
        public void close() throws IOException {
            input.sink().close();
            stopped.join();
        }
    }
}
