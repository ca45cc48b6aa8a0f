package dev.pando.bench.sql;

import dev.pando.bench.load.Children;
import dev.pando.bench.load.LocalHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Three member processes and one client process of a measured system. Each prints a line when it is ready, and exits
 * when its input ends. Not thread-safe.
 *
 * <p>A member's arguments are {@code member DIRECTORY LISTEN ADVERTISE FIRST}, where the member that listens on {@code
 * FIRST} bootstraps the cluster. Those of the client are {@code client FIRST}. The client responds to each line {@code
 * WORKLOAD CALLERS SECONDS} with the calls per second. After the line {@code check}, it fails if the data is wrong.
 */
final class Cluster implements AutoCloseable {
    private static final int MEMBERS = 3;

    final Subject subject;

    private final Path directory;
    private final List<Process> processes = new ArrayList<>();
    private final List<DelayingProxy> proxies = new ArrayList<>();
    private final Process client;

    /** @param command starts one of the system's processes, given the further arguments */
    record Subject(String name, List<String> command, boolean isPando) {}

    /** @param delay the time that data takes from one member to another; the client has no delay */
    Cluster(Subject subject, Path scratch, Duration delay) throws IOException {
        this.subject = subject;
        this.directory = Files.createTempDirectory(scratch, "cluster-");
        List<String> addresses = LocalHost.freeAddresses(MEMBERS);
        for (String address : addresses) {
            Path data = Files.createTempDirectory(directory, "member-");
            String advertised = delay.isZero() ? address : startProxy(address, delay);
            launch("member", data.toString(), address, advertised, addresses.get(0));
        }
        this.client = launch("client", addresses.get(0));
    }

    private String startProxy(String target, Duration delay) throws IOException {
        DelayingProxy proxy = new DelayingProxy(target, delay);
        proxies.add(proxy);
        return proxy.address();
    }

    private Process launch(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(subject.command());
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        processes.add(process);
        Children.readLine(process);
        return process;
    }

    /** Returns the calls per second. */
    double rate(String workload, int callers, double seconds) throws IOException {
        return Double.parseDouble(Children.ask(client, workload + " " + callers + " " + seconds));
    }

    /** Checks the data, and then deletes it. */
    @Override
    public void close() throws IOException {
        try {
            Children.ask(client, "check");
        } finally {
            processes.forEach(Process::destroyForcibly);
            processes.forEach(process -> process.onExit().join());
            for (DelayingProxy proxy : proxies) {
                proxy.close();
            }
            LocalHost.deleteTree(directory);
        }
    }
}
