package dev.pando;

import dev.pando.transport.Address;
import dev.pando.transport.testing.TestAuthority;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Measures how unauthenticated traffic from a child process affects three members in this process: the latency of 200
 * appends per second on the flooded member, and heap use. Run it manually with an empty directory and, optionally,
 * {@code tls}.
 */
final class UnauthenticatedTrafficTiming {
    private static final int PER_SECOND = 200;
    private static final int SECONDS = 10;
    private static final int MIB = 1 << 20;

    private final List<Member> members = new ArrayList<>();
    private final ScheduledExecutorService pace = Executors.newSingleThreadScheduledExecutor();

    private UnauthenticatedTrafficTiming() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        UnauthenticatedTrafficTiming timing = new UnauthenticatedTrafficTiming();
        timing.startCluster(Path.of(arguments[0]), arguments.length > 1);
        timing.measure("warming up");
        int port = Address.parse(timing.members.get(0).self().address()).port();
        Process baseline = launch("baseline");
        int baselinePort = Integer.parseInt(baseline.inputReader().readLine());
        for (String[] traffic : new String[][] {{"garbage", "1024"}, {"silent", "5000"}}) {
            timing.measure("no traffic");
            timing.measureUnderTraffic(traffic[0], port, traffic[1], "");
            timing.measure("no traffic");
            timing.measureUnderTraffic(traffic[0], baselinePort, traffic[1], ", elsewhere");
        }
        baseline.destroy();
        timing.pace.shutdown();
        timing.members.forEach(Member::close);
    }

    private void startCluster(Path folder, boolean hasTls) {
        TestAuthority ca = new TestAuthority("authority");
        for (int i = 0; i < 3; i++) {
            RaftOptions options = Raft.options().dataDir(folder.resolve("" + i));
            if (hasTls) {
                options = options.tls(ca.member().in(folder, "m" + i, ca));
            }
            members.add(
                    i == 0
                            ? options.start("127.0.0.1:0")
                            : options.join(
                                    "127.0.0.1:0", List.of(members.get(0).self().address())));
        }
    }

    /** @param port the flooded member's port, or the baseline server's, which shows the cost of the traffic itself */
    private void measureUnderTraffic(String what, int port, String amount, String where)
            throws IOException, InterruptedException {
        Process traffic = launch(what, "" + port, amount);
        try {
            measure("no traffic yet");
            traffic.getOutputStream().write('\n');
            traffic.getOutputStream().flush();
            measure(amount + (what.equals("garbage") ? " MiB of garbage" : " silent connections") + where);
        } finally {
            traffic.getOutputStream().close();
            if (!traffic.waitFor(60, TimeUnit.SECONDS)) {
                traffic.destroyForcibly();
            }
        }
    }

    private static Process launch(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx64m",
                "-cp",
                System.getProperty("java.class.path"),
                UnauthenticatedTraffic.class.getName()));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private void measure(String label) throws InterruptedException {
        int count = PER_SECOND * SECONDS;
        long[] nanos = new long[count];
        CountDownLatch completed = new CountDownLatch(count);
        long start = System.nanoTime();
        for (int i = 0; i < count; i++) {
            int number = i;
            long due = start + i * TimeUnit.SECONDS.toNanos(1) / PER_SECOND;
            pace.schedule(
                    () -> {
                        CompletableFuture<?> unused = members.get(0)
                                .log()
                                .appendAsync(new byte[256])
                                .whenComplete((where, failure) -> {
                                    nanos[number] = failure == null ? System.nanoTime() - due : Long.MAX_VALUE;
                                    completed.countDown();
                                });
                    },
                    due - System.nanoTime(),
                    TimeUnit.NANOSECONDS);
        }
        boolean isOver =
                completed.await(2, TimeUnit.SECONDS); // one collection is too short to show in the 99th percentile
        long bytes = usedAfterCollection();
        completed.await();
        Arrays.sort(nanos);
        System.out.printf(
                "%-40s p50 %6d us  p99 %6d us  max %7d us  heap in use %4d MiB%n",
                label,
                nanos[count / 2] / 1_000,
                nanos[count * 99 / 100] / 1_000,
                nanos[count - 1] / 1_000,
                Math.max(isOver ? 0 : bytes, usedAfterCollection()) / MIB);
    }

    private static long usedAfterCollection() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
