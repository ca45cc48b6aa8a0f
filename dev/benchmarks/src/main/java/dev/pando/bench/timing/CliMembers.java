package dev.pando.bench.timing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The members of one cluster, each a CLI process on loopback that ends with this process. Not thread-safe. */
final class CliMembers implements AutoCloseable {
    private static final Pattern ADDRESS = Pattern.compile("\"address\":\"([^\"]+)\"");

    private final String cli;
    private final Path directory;
    private final Map<String, Child> byAddress = new LinkedHashMap<>();

    private record Child(Process process, Path data, String flag) {}

    CliMembers(String cli, Path directory) throws IOException {
        this.cli = cli;
        this.directory = Files.createDirectories(directory);
    }

    /** Adds a voter, which gets this flag at every start. */
    void add(String flag) throws IOException {
        List<String> command =
                byAddress.isEmpty() ? List.of("start") : List.of("join", "--via", String.join(",", addresses()));
        launch(command, "127.0.0.1:0", directory.resolve("member" + byAddress.size()), flag);
    }

    List<String> addresses() {
        return List.copyOf(byAddress.keySet());
    }

    /** Sends SIGKILL, and waits until the process is gone. */
    void kill(String address) {
        child(address).process().destroyForcibly().onExit().join();
    }

    void resume(String address) throws IOException {
        Child killed = child(address);
        launch(List.of("resume"), address, killed.data(), killed.flag());
    }

    private Child child(String address) {
        return Objects.requireNonNull(byAddress.get(address), address);
    }

    private void launch(List<String> command, String listen, Path data, String flag) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(cli));
        arguments.addAll(command);
        arguments.addAll(List.of("--listen", listen, "--data", data.toString(), flag, "--json", "--exit-with-stdin"));
        Path log = Path.of(data + ".log");
        ProcessBuilder builder = new ProcessBuilder(arguments).redirectError(log.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("PANDO_")); // they describe another cluster
        Process process = builder.start();
        BufferedReader output = process.inputReader(UTF_8);
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            Matcher address = ADDRESS.matcher(line);
            if (address.find()) {
                byAddress.put(address.group(1), new Child(process, data, flag));
                return;
            }
        }
        throw new IOException(arguments + " failed to start: " + Files.readString(log));
    }

    @Override
    public void close() {
        addresses().forEach(this::kill);
    }
}
