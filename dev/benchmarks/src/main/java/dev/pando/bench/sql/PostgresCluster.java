package dev.pando.bench.sql;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A PostgreSQL primary with two standbys on loopback. A commit returns once the primary and one standby have synced it.
 * All other settings are the defaults. Not thread-safe.
 */
final class PostgresCluster implements AutoCloseable {
    /** The server refuses to run as root. */
    private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

    private final Path programs;
    private final Path directory;
    private final List<String> started = new ArrayList<>();

    PostgresCluster(Path programs, Path directory) {
        this.programs = programs;
        this.directory = directory;
    }

    /** @param replicationAddress the address at which the standbys reach the primary */
    void start(List<String> addresses, String replicationAddress) throws IOException {
        Files.createDirectory(directory);
        if (IS_ROOT) {
            Files.setOwner(
                    directory,
                    directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("postgres"));
        }
        run("initdb", "-A", "trust", "-U", "postgres", "--no-sync", "-D", "server0");
        startServer("server0", addresses.get(0));
        String port = portOf(replicationAddress);
        for (int i = 1; i < addresses.size(); i++) {
            String name = "server" + i;
            run("pg_basebackup", "-h", "127.0.0.1", "-p", port, "-U", "postgres", "-c", "fast", "-N", "-R", "-D", name);
            startServer(name, addresses.get(i));
        }
        String setting = "ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 (*)'";
        run("psql", "-h", "127.0.0.1", "-p", port, "-U", "postgres", "-c", setting, "-c", "SELECT pg_reload_conf()");
    }

    private void startServer(String name, String address) throws IOException {
        String options = "-h 127.0.0.1 -k '' -p " + portOf(address);
        run("pg_ctl", "-D", name, "-l", name + ".log", "-o", options, "-w", "start");
        started.add(name);
    }

    private static String portOf(String address) {
        return address.substring(address.indexOf(':') + 1);
    }

    private void run(String program, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(IS_ROOT ? List.of("runuser", "-u", "postgres", "--") : List.of());
        command.add(programs.resolve(program).toString());
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        int exitCode = process.onExit().join().exitValue();
        if (exitCode != 0) {
            throw new IOException(command + " has failed with exit code " + exitCode + ".");
        }
    }

    @Override
    public void close() throws IOException {
        for (String name : started) {
            run("pg_ctl", "-D", name, "-m", "immediate", "stop");
        }
    }
}
