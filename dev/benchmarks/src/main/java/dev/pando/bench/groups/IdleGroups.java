package dev.pando.bench.groups;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.pando.Host;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Measures what idle groups cost three hosts in one JVM. Each group has applied one command. CPU time is that of the
 * whole process, with scrubbing in progress. Arguments: an empty directory and the number of groups.
 */
public final class IdleGroups {
    /** Lets the journals checkpoint, and the JIT compiler finish the work that creating the groups has left it. */
    private static final int SETTLE_MS = 20_000;
    /** At the default rate, a replica starts scrubbing 64 s after its own start. */
    private static final int FIRST_SCRUB_MS = 65_000;

    private static final int MEASURE_MS = 20_000;

    private IdleGroups() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path directory = Path.of(arguments[0]);
        int groups = Integer.parseInt(arguments[1]);
        UnixOperatingSystemMXBean system = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        int threadsBefore = threads.getThreadCount();
        long descriptorsBefore = system.getOpenFileDescriptorCount();
        List<Host> hosts = Hosts.startThree(directory);
        long heapBefore = retainedBytes();

        long startNanos = System.nanoTime();
        Hosts.forEach(
                groups,
                group -> Hosts.create(hosts, group)
                        .thenCompose(created -> Hosts.submit(Hosts.seedOf(hosts, group), group)));
        double seconds = Hosts.secondsSince(startNanos);
        System.out.printf(Locale.ROOT, "%d groups created in %.1f s%n", groups, seconds);
        Thread.sleep(Math.max(SETTLE_MS, FIRST_SCRUB_MS - (long) (seconds * 1_000)));

        long cpuNanos = system.getProcessCpuTime();
        startNanos = System.nanoTime();
        Thread.sleep(MEASURE_MS);
        double cores = (system.getProcessCpuTime() - cpuNanos) / 1e9 / Hosts.secondsSince(startNanos);
        System.out.printf(
                Locale.ROOT,
                "Per host: %.1f%% of a core, %d threads, %d descriptors%n",
                100 * cores / hosts.size(),
                (threads.getThreadCount() - threadsBefore) / hosts.size(),
                (system.getOpenFileDescriptorCount() - descriptorsBefore) / hosts.size());
        int replicas = groups * hosts.size();
        System.out.printf(
                Locale.ROOT,
                "Per replica: %.1f KiB of heap, %d KiB of files%n",
                (retainedBytes() - heapBefore) / 1024.0 / replicas,
                fileBytes(directory) / replicas / 1024);
        System.out.printf(Locale.ROOT, "%d of %d replicas are ready%n", readyReplicas(hosts, groups), replicas);
        hosts.forEach(Host::close);
    }

    private static long readyReplicas(List<Host> hosts, int groups) {
        return hosts.stream()
                .flatMap(host -> IntStream.range(0, groups).mapToObj(group -> Hosts.member(host, group)))
                .filter(member -> member.readiness().isReady())
                .count();
    }

    static long retainedBytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    private static long fileBytes(Path directory) throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            return paths.filter(Files::isRegularFile)
                    .mapToLong(path -> path.toFile().length())
                    .sum();
        }
    }
}
