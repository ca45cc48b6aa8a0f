package dev.pando.bench.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import dev.pando.service.Command;
import dev.pando.service.Service;
import dev.pando.service.ServiceClient;
import dev.pando.service.Table;
import dev.pando.service.Tables;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Measures how a handler that loops forever affects the caller of another command. Three member processes receive the
 * looping command every second. The argument is a scratch directory; the script {@code transactions} passes it.
 */
public final class RunawayBenchmark {
    private static final int SECONDS = 60;
    private static final int TIMEOUT_SECONDS = Integer.getInteger("handlerTimeout", 10);
    private static final String MEMBER = "member";

    private static final Table<String, Long> COUNTS = Table.of("counts", String.class, Long.class);
    private static final Service SERVICE =
            Service.named("app").command("count", Count.class).command("spin", Spin.class);

    record Count() implements Command<Long> {}

    record Spin() implements Command<Void> {}

    private RunawayBenchmark() {}

    public static void main(String[] args) throws Exception {
        if (args[0].equals(MEMBER)) {
            serve(Path.of(args[1]), args[2]);
            return;
        }
        List<Process> members = new ArrayList<>();
        try {
            String first = startMember(Path.of(args[0], "runaway-1"), "", members);
            startMember(Path.of(args[0], "runaway-2"), first, members);
            startMember(Path.of(args[0], "runaway-3"), first, members);
            try (PandoClient client = PandoClient.connect(first)) {
                measure(SERVICE.of(client));
            }
        } finally {
            for (Process member : members) {
                member.destroyForcibly().waitFor();
            }
        }
    }

    /** Returns the member's address. */
    private static String startMember(Path directory, String via, List<Process> started) throws IOException {
        Process member = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-DhandlerTimeout=" + TIMEOUT_SECONDS,
                        "-cp",
                        System.getProperty("java.class.path"),
                        RunawayBenchmark.class.getName(),
                        MEMBER,
                        directory.toString(),
                        via)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        started.add(member);
        return Objects.requireNonNull(member.inputReader(UTF_8).readLine(), "A member did not start.");
    }

    private static void serve(Path directory, String via) throws IOException {
        RaftOptions options = SERVICE.transactional(Tables.onHeap(COUNTS))
                .handlerTimeout(Duration.ofSeconds(TIMEOUT_SECONDS))
                .onCommand(Count.class, (tx, count) -> tx.update(COUNTS, "all", 0L, all -> all + 1))
                .onVoidCommand(Spin.class, (tx, spin) -> {
                    while (true) {
                        Thread.onSpinWait();
                    }
                })
                .register(Raft.options().dataDir(directory));
        try (Member member = via.isEmpty() ? options.start("127.0.0.1:0") : options.join("127.0.0.1:0", via)) {
            System.out.println(member.self().address());
            System.in.readAllBytes();
        }
    }

    private static void measure(ServiceClient app) {
        Map<String, Integer> spins = new ConcurrentSkipListMap<>();
        Runnable spin = () -> {
            CompletableFuture<?> unused = app.submitAsync(new Spin())
                    .whenComplete(
                            (result, failure) -> spins.merge(failure.getClass().getSimpleName(), 1, Integer::sum));
        };
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        var unused = timer.scheduleAtFixedRate(spin, 1, 1, TimeUnit.SECONDS);
        long succeeded = 0;
        long failed = 0;
        long longestNanos = 0;
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
        for (long startNanos = System.nanoTime(); startNanos < endNanos; startNanos = System.nanoTime()) {
            try {
                app.submit(new Count());
                succeeded++;
            } catch (RaftException e) {
                failed++;
            }
            longestNanos = Math.max(longestNanos, System.nanoTime() - startNanos);
        }
        timer.shutdownNow();
        System.out.printf(
                Locale.ROOT,
                "Beside endless handlers that ended as %s, %,d other commands succeeded and %d failed."
                        + " The slowest took %.1f s.%n",
                spins,
                succeeded,
                failed,
                longestNanos / 1e9);
    }
}
