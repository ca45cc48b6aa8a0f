package dev.pando.compare.etcd;

import static com.google.common.base.Verify.verify;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** Three processes of one system, on loopback ports that the operating system chose. Only the main thread uses it. */
final class Cluster implements AutoCloseable {
    static final int MEMBERS = 3;
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int POLL_MS = 25;
    private static final int READ_TIMEOUT_MS = 5_000;

    final Subject subject;
    final Path dir;
    final List<Runnable> onClose = new ArrayList<>();

    /** The members' peer addresses, followed by their HTTP addresses. */
    final List<String> addresses = new ArrayList<>();

    private final List<Process> processes = new ArrayList<>();
    private int leader;

    Cluster(Subject subject, Path dir) throws IOException {
        this.subject = subject;
        this.dir = dir;
        while (addresses.size() < 2 * MEMBERS) {
            try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                String address = "127.0.0.1:" + socket.getLocalPort();
                if (!addresses.contains(address)) {
                    addresses.add(address);
                }
            }
        }
        addresses.sort(null); // Pando bootstraps on the peer that sorts first
    }

    String peer(int member) {
        return addresses.get(member);
    }

    String http(int member) {
        return addresses.get(MEMBERS + member);
    }

    /** Launches all members, and returns the milliseconds until the first of them acknowledges an HTTP put. */
    double start() throws Exception {
        JSON.readTree("{}"); // loads the parser before the clock starts
        long began = System.nanoTime();
        for (int member = 0; member < MEMBERS; member++) {
            processes.add(new ProcessBuilder(subject.command(this, member, dir.resolve("m" + member)))
                    .redirectErrorStream(true)
                    .redirectOutput(dir.resolve("m" + member + ".log").toFile())
                    .start());
        }
        poll("the first write", () -> send(0, subject.put()).size());
        return (System.nanoTime() - began) / 1e6;
    }

    int awaitLeader() throws Exception {
        leader = poll("three voters and a leader", () -> subject.leader(this));
        return leader;
    }

    /** Fails if a member has exited, or the load did not end at the leader. */
    void checkLeader() throws Exception {
        int before = leader;
        int after = awaitLeader();
        verify(after == before, "Leadership moved from member %s to %s.", before, after);
    }

    /** Retries until the result is not negative. */
    private int poll(String what, Callable<Integer> attempt) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        IOException last = null;
        while (System.nanoTime() - deadline < 0 && processes.stream().allMatch(Process::isAlive)) {
            try {
                int result = attempt.call();
                if (result >= 0) {
                    return result;
                }
            } catch (IOException e) {
                last = e;
            }
            Thread.sleep(POLL_MS);
        }
        throw new IOException("Gave up waiting for " + what + ". Members: " + processes, last);
    }

    JsonNode send(int member, Subject.Request request) throws IOException {
        URI uri = URI.create("http://" + http(member) + request.path());
        HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
        connection.setReadTimeout(READ_TIMEOUT_MS);
        connection.setRequestMethod(request.method());
        connection.setRequestProperty("Accept", "application/json");
        if (!request.body().isEmpty()) {
            connection.setDoOutput(true);
            connection.getOutputStream().write(request.body().getBytes(UTF_8));
        }
        try (var in = connection.getInputStream()) { // throws for an error status
            return JSON.readTree(in);
        }
    }

    double meanRssMib() throws IOException {
        long kib = 0;
        for (Process process : processes) {
            String status = Files.readString(Path.of("/proc/" + process.pid() + "/status"));
            kib += Long.parseLong(status.replaceFirst("(?s).*VmRSS:\\s*(\\d+).*", "$1"));
        }
        return kib / 1024.0 / MEMBERS;
    }

    @Override
    public void close() {
        onClose.forEach(Runnable::run);
        processes.forEach(Process::destroyForcibly);
        processes.forEach(process -> process.onExit().join());
    }
}
