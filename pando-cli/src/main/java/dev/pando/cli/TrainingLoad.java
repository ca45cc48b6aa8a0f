package dev.pando.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.pando.Consistency;
import dev.pando.PandoClient;
import dev.pando.recipes.ReplicatedMap;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The puts and gets with which {@link Training} makes the JVM profile and optimize a member's hot methods. They go over
 * HTTP and through a client. Each caller has a thread and keeps one call in flight.
 *
 * <p>The JVM discards optimized code when it reaches a branch that the profile never saw. Keys, sizes, headers and
 * concurrency therefore vary, to cover the branches that real traffic takes.
 */
final class TrainingLoad {
    private static final int HTTP_CALLERS = 32;
    private static final int LIGHT_LOAD_CALLERS = 2;
    private static final int CLIENT_CALLERS = 16;
    private static final int PUTS_PER_ROUND = 32;
    private static final int PUTS_PER_GET = 8;
    private static final int KEYS = 10_000;
    private static final int MAX_VALUE_BYTES = 512;
    private static final String CONTENT_LENGTH = "Content-Length: ";

    /** No round starts later than this, so that a slow disk shortens the training instead of prolonging it. */
    private static final Duration MAX_DURATION = Duration.ofMinutes(1);

    private TrainingLoad() {}

    /** @param servers the members' HTTP servers, the leader's first */
    static void run(String leader, List<URI> servers, String mapName, int rounds) {
        long deadline = System.nanoTime() + MAX_DURATION.toNanos();
        try (PandoClient client = PandoClient.connect(leader)) {
            ReplicatedMap map = ReplicatedMap.of(client, mapName);
            for (int round = 0; round < rounds && System.nanoTime() - deadline < 0; round++) {
                URI serverOfRound = servers.get((round + 1) % servers.size());
                inParallel(HTTP_CALLERS, () -> callOverHttp(servers.get(0)));
                inParallel(CLIENT_CALLERS, () -> callThroughClient(map));
                inParallel(LIGHT_LOAD_CALLERS, () -> callOverHttp(serverOfRound));
            }
        }
    }

    private static void inParallel(int callers, Runnable caller) {
        List<CompletableFuture<Void>> running = new ArrayList<>();
        for (int i = 0; i < callers; i++) {
            running.add(CompletableFuture.runAsync(caller, task -> new Thread(task).start()));
        }
        running.forEach(CompletableFuture::join);
    }

    private static void callThroughClient(ReplicatedMap map) {
        for (int i = 1; i <= PUTS_PER_ROUND; i++) {
            String key = randomKey();
            map.put(key, randomValue().getBytes(ISO_8859_1));
            if (i % PUTS_PER_GET == 0) {
                var unused = map.get(key, Consistency.LINEARIZABLE);
            }
        }
    }

    private static void callOverHttp(URI server) {
        try (Socket socket = new Socket(server.getHost(), server.getPort())) {
            BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
            for (int i = 1; i <= PUTS_PER_ROUND; i++) {
                String head = " /map/" + randomKey() + " HTTP/1.1\r\nHost: " + server.getAuthority() + "\r\n";
                if (i % 2 == 0) {
                    head += "User-Agent: pando\r\nAccept: */*\r\n";
                }
                String value = randomValue();
                exchange(socket, in, "PUT" + head + CONTENT_LENGTH + value.length() + "\r\n\r\n" + value);
                if (i % PUTS_PER_GET == 0) {
                    exchange(socket, in, "GET" + head + "\r\n");
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void exchange(Socket socket, BufferedReader in, String request) throws IOException {
        socket.getOutputStream().write(request.getBytes(ISO_8859_1));
        String status = readLine(in);
        if (!status.startsWith("HTTP/1.1 200")) {
            throw new IOException("A training request failed: " + status);
        }
        long bodyBytes = 0;
        for (String header = readLine(in); !header.isEmpty(); header = readLine(in)) {
            if (header.startsWith(CONTENT_LENGTH)) {
                bodyBytes = Long.parseLong(header.substring(CONTENT_LENGTH.length()));
            }
        }
        long skipped = in.skip(bodyBytes);
        if (skipped < bodyBytes) {
            throw new EOFException("The response to a training request is incomplete.");
        }
    }

    private static String readLine(BufferedReader in) throws IOException {
        String line = in.readLine();
        if (line == null) {
            throw new EOFException("A member closed a training connection.");
        }
        return line;
    }

    private static String randomKey() {
        return Integer.toString(ThreadLocalRandom.current().nextInt(KEYS));
    }

    private static String randomValue() {
        return "v".repeat(ThreadLocalRandom.current().nextInt(1, MAX_VALUE_BYTES));
    }
}
