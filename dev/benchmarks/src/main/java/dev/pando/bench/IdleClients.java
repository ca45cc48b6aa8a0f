package dev.pando.bench;

import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.transport.TlsOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Measures the heap, threads and file descriptors of a member with a heap of 256 MiB, while it holds many idle clients
 * and one client appends. The member runs in its own process. Needs Linux; {@code idle-clients} runs it.
 *
 * <p>Arguments: the number of clients, a scratch directory, and {@code plain} or {@code tls}. For TLS, the directory
 * holds {@code member.crt}, {@code member.key} and {@code ca.crt}.
 */
public final class IdleClients {
    private static final int APPENDS = 1_000;

    private IdleClients() {}

    /** The member's process, which prints its address, and then its usage for each line of input. */
    static final class MemberProcess {
        private MemberProcess() {}

        public static void main(String[] args) throws IOException {
            RaftOptions options = Raft.options().dataDir(Path.of(args[0], "data-" + args[1]));
            TlsOptions tls = tls(args[0], args[1]);
            try (Member member = (tls == null ? options : options.tls(tls)).start("127.0.0.1:0")) {
                System.out.println(member.self().address());
                BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
                while (in.readLine() != null) {
                    System.gc();
                    Runtime runtime = Runtime.getRuntime();
                    System.out.printf(
                            Locale.ROOT,
                            "%.1f MiB of heap, %d threads, %d descriptors%n",
                            (runtime.totalMemory() - runtime.freeMemory()) / (double) (1 << 20),
                            Thread.getAllStackTraces().size(),
                            Objects.requireNonNull(
                                            Path.of("/proc/self/fd").toFile().list())
                                    .length);
                }
            }
        }
    }

    private static @Nullable TlsOptions tls(String directory, String mode) {
        return mode.equals("tls")
                ? TlsOptions.of(
                        Path.of(directory, "member.crt"),
                        Path.of(directory, "member.key"),
                        Path.of(directory, "ca.crt"))
                : null;
    }

    /** Prints the member's usage before and after the idle clients connect. */
    public static void main(String[] args) throws Exception {
        int count = Integer.parseInt(args[0]);
        TlsOptions tls = tls(args[1], args[2]);
        Process member = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        MemberProcess.class.getName(),
                        args[1],
                        args[2])
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        BufferedReader reports = member.inputReader(StandardCharsets.UTF_8);
        PrintStream requests = new PrintStream(member.getOutputStream(), true, StandardCharsets.UTF_8);
        String address = reports.readLine();
        try (PandoClient client = connect(address, tls);
                RawClients idle = new RawClients(address, tls)) {
            client.append(new byte[256]);
            requests.println();
            System.out.println(args[2] + ", no idle client: " + reports.readLine());
            long startNanos = System.nanoTime();
            idle.connect(count);
            double seconds = (System.nanoTime() - startNanos) / 1e9;
            for (int i = 0; i < APPENDS; i++) {
                client.append(new byte[256]);
            }
            requests.println();
            System.out.printf(
                    Locale.ROOT,
                    "%s, %d idle clients, connected in %.1f s, after %d appends: %s%n",
                    args[2],
                    count,
                    seconds,
                    APPENDS,
                    reports.readLine());
        } finally {
            member.destroyForcibly().waitFor();
        }
    }

    private static PandoClient connect(String address, @Nullable TlsOptions tls) {
        return tls == null
                ? PandoClient.connect(List.of(address), Duration.ofSeconds(30))
                : PandoClient.connect(List.of(address), Duration.ofSeconds(30), tls);
    }
}
