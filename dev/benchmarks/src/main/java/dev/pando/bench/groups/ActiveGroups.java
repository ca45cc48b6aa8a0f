package dev.pando.bench.groups;

import com.sun.management.OperatingSystemMXBean;
import dev.pando.Host;
import dev.pando.Machine;
import dev.pando.Member;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the throughput of 1, 16 and 256 active groups on three hosts with that of three plain members. The settings
 * alternate in one JVM. Arguments: an empty directory, the seconds per measurement, and the number of rounds, which
 * follow a warm-up.
 */
public final class ActiveGroups {
    private static final int IN_FLIGHT = 4_096;
    private static final int[] GROUPS = {1, 16, 256};
    private static final ByteBuffer COMMAND = ByteBuffer.allocate(256);
    private static final Duration WARM_UP_STEP = Duration.ofSeconds(6);
    private static final int MAX_WARM_UP_STEPS = 10;

    private ActiveGroups() {}

    /** @param cpuMicrosPerRound the CPU time of all three replicas for each batch that a leader has written */
    record Result(double perSecond, double cpuMicros, double cpuMicrosPerRound) {}

    public static void main(String[] arguments) throws InterruptedException {
        Path directory = Path.of(arguments[0]);
        long nanos = (long) (Double.parseDouble(arguments[1]) * 1e9);
        int rounds = Integer.parseInt(arguments[2]);
        List<Member> plain = Hosts.startPlainMembers(directory);
        List<Host> hosts = Hosts.startThree(directory);
        Hosts.createGroups(hosts, GROUPS[GROUPS.length - 1]);

        warmUp(plain, hosts);
        double[][] ratios = new double[GROUPS.length][rounds];
        for (int round = 0; round < rounds; round++) {
            Result single = measure(plain.subList(0, 1), hosts, nanos);
            StringBuilder line = new StringBuilder("round " + (round + 1)).append(describe("plain", single));
            for (int i = 0; i < GROUPS.length; i++) {
                Result hosted = measure(leaders(hosts, GROUPS[i]), hosts, nanos);
                line.append(describe(GROUPS[i] + " groups", hosted));
                ratios[i][round] = hosted.perSecond() / single.perSecond();
            }
            System.out.println(line);
        }
        for (int i = 0; i < GROUPS.length; i++) {
            Arrays.sort(ratios[i]);
            System.out.printf(
                    Locale.ROOT,
                    "%d groups: %.0f%% of a plain member (median)%n",
                    GROUPS[i],
                    100 * ratios[i][rounds / 2]);
        }
        hosts.forEach(Host::close);
        plain.forEach(Member::close);
    }

    /** Runs each setting until the JIT compiler is mostly idle, which takes long on CPUs that are fully used. */
    private static void warmUp(List<Member> plain, List<Host> hosts) throws InterruptedException {
        CompilationMXBean compiler = ManagementFactory.getCompilationMXBean();
        for (int groups : new int[] {16, 256, 1, 0}) {
            boolean isWarm = false;
            for (int step = 0; step < MAX_WARM_UP_STEPS && !isWarm; step++) {
                long compilingMs = compiler.getTotalCompilationTime();
                Result result = measure(
                        groups == 0 ? plain.subList(0, 1) : leaders(hosts, groups), hosts, WARM_UP_STEP.toNanos());
                isWarm = compiler.getTotalCompilationTime() - compilingMs < WARM_UP_STEP.toMillis() / 2;
                System.out.println("warm-up" + describe(groups == 0 ? "plain" : groups + " groups", result));
            }
        }
    }

    private static String describe(String setting, Result result) {
        return String.format(
                Locale.ROOT,
                "; %s: %,.0f/s, %.1f us of CPU each, %.0f per round",
                setting,
                result.perSecond(),
                result.cpuMicros(),
                result.cpuMicrosPerRound());
    }

    private static List<Member> leaders(List<Host> hosts, int groups) {
        return IntStream.range(0, groups)
                .mapToObj(group -> hosts.stream()
                        .map(host -> host.member(Hosts.name(group)).orElseThrow())
                        .filter(Member::isLeader)
                        .findFirst()
                        .orElseThrow())
                .toList();
    }

    /** Keeps an equal share of the commands in flight for each group. One thread submits them. */
    private static Result measure(List<Member> leaders, List<Host> hosts, long nanos) throws InterruptedException {
        awaitQuiescence(hosts);
        List<Machine<ByteBuffer, Long>> groups =
                leaders.stream().map(leader -> leader.machine(Hosts.TYPE)).toList();
        long writes = writesOf(leaders);
        OperatingSystemMXBean system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        BlockingQueue<Machine<ByteBuffer, Long>> free = new ArrayBlockingQueue<>(IN_FLIGHT);
        for (int i = 0; i < IN_FLIGHT; i++) {
            free.add(groups.get(i * groups.size() / IN_FLIGHT));
        }
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        List<Machine<ByteBuffer, Long>> batch = new ArrayList<>();
        long submitted = 0;
        long cpuNanos = system.getProcessCpuTime();
        long startNanos = System.nanoTime();
        while (System.nanoTime() - startNanos < nanos) {
            batch.add(free.take());
            free.drainTo(batch);
            for (Machine<ByteBuffer, Long> group : batch) {
                group.submitAsync(COMMAND.duplicate()).whenComplete((result, cause) -> {
                    if (cause != null) {
                        failure.set(cause);
                    }
                    free.add(group);
                });
            }
            submitted += batch.size();
            batch.clear();
        }
        for (int i = 0; i < IN_FLIGHT; i++) {
            batch.add(free.take());
        }
        if (failure.get() != null) {
            throw new IllegalStateException("A command failed.", failure.get());
        }
        double perSecond = submitted * 1e9 / (System.nanoTime() - startNanos);
        double cpuMicros = (system.getProcessCpuTime() - cpuNanos) / 1e3;
        return new Result(perSecond, cpuMicros / submitted, cpuMicros / (writesOf(leaders) - writes));
    }

    private static long writesOf(List<Member> members) {
        return members.stream()
                .mapToLong(member -> member.status().vitals().writes().sync().count())
                .sum();
    }

    /** Keeps the groups of one setting from slowing down the next. */
    private static void awaitQuiescence(List<Host> hosts) throws InterruptedException {
        while (hosts.stream()
                .anyMatch(host ->
                        host.status().conditions().quiescent() < host.groups().size())) {
            Thread.sleep(100);
        }
    }
}
