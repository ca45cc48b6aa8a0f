package dev.pando.bench.sql;

import dev.pando.PandoClient;
import dev.pando.Status;
import dev.pando.bench.load.Children;
import dev.pando.bench.load.LocalHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Measures the time from the SIGKILL of the process that holds the driver's write lock until a waiting write has
 * committed. Each trial has three new processes with default options, so it includes the cost of a JVM's first failover.
 * The argument is a scratch directory.
 */
public final class KilledHolder {
    private static final int MEMBERS = 3;
    private static final long LIMIT_MS = 1_000;
    private static final String INSERT = "INSERT INTO notes VALUES ('text')";

    /** A member grants no vote in its first election timeout. */
    private static final long SETTLE_MS = 2_000;

    /** Lets the write reach the lock's queue. */
    private static final long QUEUE_MS = 300;

    private KilledHolder() {}

    public static void main(String[] args) throws Exception {
        int trials = Integer.getInteger("trials", 20);
        boolean areAllInTime = true;
        for (String role : List.of("follower", "leader")) {
            if (role.equals(System.getProperty("only", role))) {
                areAllInTime &= measure(role, trials, Path.of(args[0]));
            }
        }
        System.exit(areAllInTime ? 0 : 1);
    }

    private static boolean measure(String role, int trials, Path scratch) throws Exception {
        long[] timesMs = new long[trials];
        for (int trial = 0; trial < trials; trial++) {
            timesMs[trial] = runTrial(Files.createTempDirectory(scratch, role), role.equals("leader"), trial);
            System.out.printf(Locale.ROOT, "%s, trial %d: %d ms%n", role, trial + 1, timesMs[trial]);
        }
        Arrays.sort(timesMs);
        long inTime = Arrays.stream(timesMs).filter(ms -> ms < LIMIT_MS).count();
        System.out.printf(
                Locale.ROOT,
                "The holder is the %s: %d of %d within %d ms, median %d ms, longest %d ms%n",
                role,
                inTime,
                trials,
                LIMIT_MS,
                timesMs[trials / 2],
                timesMs[trials - 1]);
        return inTime == trials;
    }

    private static long runTrial(Path dir, boolean killsLeader, int trial) throws Exception {
        List<String> peers = LocalHost.freeAddresses(MEMBERS);
        List<Process> processes = new ArrayList<>();
        try {
            for (int i = 0; i < MEMBERS; i++) {
                String url = "jdbc:pando:" + dir.resolve("member" + i) + "?peers=" + String.join(",", peers)
                        + "&advertise=" + peers.get(i);
                processes.add(Children.launch(StatementProcess.class, url));
            }
            warmUp(processes);
            int holder = (leaderAmong(peers) + (killsLeader ? 0 : 1)) % MEMBERS;
            int writer = (holder + 1 + trial % 2) % MEMBERS;
            return killAndAwaitWrite(processes.get(holder), processes.get(writer));
        } finally {
            processes.forEach(Process::destroyForcibly);
            processes.forEach(process -> process.onExit().join());
        }
    }

    private static void warmUp(List<Process> processes) throws Exception {
        for (Process process : processes) {
            Children.readLine(process);
        }
        Children.ask(processes.get(0), "CREATE TABLE notes (text)");
        for (Process process : processes) {
            Children.ask(process, INSERT);
        }
        Thread.sleep(SETTLE_MS);
    }

    /** Returns the leader's position, once all members are voters. */
    private static int leaderAmong(List<String> peers) throws InterruptedException {
        try (PandoClient client = PandoClient.connect(peers.get(0))) {
            Status status = client.status();
            while (status.spareVoters() == 0) {
                Thread.sleep(SETTLE_MS);
                status = client.status();
            }
            return status.members().stream()
                    .filter(member -> member.role().equals("leader"))
                    .mapToInt(member -> peers.indexOf(member.address()))
                    .findAny()
                    .orElseThrow();
        }
    }

    private static long killAndAwaitWrite(Process holder, Process writer) throws IOException, InterruptedException {
        Children.ask(holder, "BEGIN");
        Children.ask(holder, INSERT);
        Children.send(writer, INSERT);
        Thread.sleep(QUEUE_MS);
        if (writer.getInputStream().available() > 0) {
            throw new IllegalStateException("The write has not waited for the lock.");
        }
        long startNanos = System.nanoTime();
        holder.destroyForcibly();
        Children.readLine(writer);
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }
}
