package dev.pando.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.cli.Main;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.PandoFacade;
import dev.pando.testsupport.RealClock;
import dev.pando.testsupport.ReservedPorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the manual's commands in this process, as if on the machines that they name with single letters. Each machine has
 * a port on loopback and a directory for its data. All share the other files, and have the map "data".
 */
final class ManualMachines {
    private final Path folder;
    private final ReservedPorts ports;
    private final Map<String, String> addresses = new HashMap<>();
    private final Map<String, Server> servers = new HashMap<>();

    record Result(int exitCode, String output) {}

    /** A server on a thread of its own. Closing its input stops it. */
    private record Server(Pipe input, CompletableFuture<Void> listening, CompletableFuture<Result> result) {}

    ManualMachines(Path folder, ReservedPorts ports) {
        this.folder = folder;
        this.ports = ports;
    }

    /** Starts a server on each machine, and waits until all serve. */
    void start(String command, String... machines) throws IOException {
        for (String machine : machines) {
            servers.put(machine, launch(command, machine));
        }
        for (String machine : machines) {
            Server server = servers.get(machine);
            CompletableFuture.anyOf(server.listening(), server.result()).join();
            assertThat(server.result()).as(command).isNotDone();
        }
    }

    private Server launch(String command, String machine) throws IOException {
        Pipe input = Pipe.open();
        CompletableFuture<Void> listening = new CompletableFuture<>();
        ByteArrayOutputStream output = new ByteArrayOutputStream() {
            @Override
            public void flush() {
                if (toString(UTF_8).contains("listens on")) {
                    listening.complete(null);
                }
            }
        };
        CompletableFuture<Result> result = CompletableFuture.supplyAsync(
                () -> execute(command + " --exit-with-stdin", machine, Channels.newInputStream(input.source()), output),
                task -> new Thread(task, "machine-" + machine).start());
        return new Server(input, listening, result);
    }

    void stop(String... machines) throws IOException {
        for (String machine : machines) {
            Server server = servers.remove(machine);
            server.input().sink().close();
            server.result().join();
            server.input().source().close();
        }
    }

    void stopAll() throws IOException {
        stop(servers.keySet().toArray(String[]::new));
    }

    void moveData(String from, String to) throws IOException {
        Files.move(folder.resolve(from), folder.resolve(to));
    }

    Result run(String command, String machine) {
        return execute(command, machine, InputStream.nullInputStream(), new ByteArrayOutputStream());
    }

    private Result execute(String command, String machine, InputStream input, ByteArrayOutputStream output) {
        Map<String, String> variables = Map.of(
                "PANDO_LISTEN",
                addressOf(machine),
                "PANDO_DATA",
                expand("pando-data/10240", machine),
                "PANDO_MAP",
                "data",
                "PANDO_SEGMENT",
                "64KiB",
                "PANDO_ELECTION_TIMEOUT",
                RealClock.ELECTION_TIMEOUT.toMillis() + "ms");
        String[] arguments = Stream.of(command.split(" +"))
                .skip(1)
                .map(word -> expand(word, machine))
                .toArray(String[]::new);
        PrintStream stream = new PrintStream(output, false, UTF_8);
        int exitCode = Main.commandLine(new CliContext(PandoFacade.PANDO, input, stream, stream, false, variables))
                .execute(arguments);
        return new Result(exitCode, output.toString(UTF_8));
    }

    private String expand(String word, String machine) {
        if (word.matches("[a-z](:10240|(,[a-z])*)")) {
            return Stream.of(word.replace(":10240", "").split(","))
                    .map(this::addressOf)
                    .collect(Collectors.joining(","));
        }
        if (word.startsWith("pando-data")) {
            return folder.resolve(machine).resolve(word).toString();
        }
        boolean isSharedFile = word.matches("pando-tls.*|access\\.policy|log\\.backup");
        return isSharedFile ? folder.resolve(word).toString() : word;
    }

    private synchronized String addressOf(String machine) {
        return addresses.computeIfAbsent(machine, unused -> ports.address());
    }
}
