package dev.pando.compare.store;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/** Measures three members with a RocksDB store, each in its own JVM. See {@code dev/benchmarks/on-disk}. */
final class StoreBenchmark implements AutoCloseable {
    private static final int SECONDS = Integer.getInteger("seconds", 15);
    private static final int WARM_UP_SECONDS = 2 * SECONDS;
    private static final int ROUNDS = Integer.getInteger("rounds", 2);
    private static final int VOTERS = 3;
    private static final int DISK_SAMPLE_MS = 200;
    private static final int LEADER_POLL_MS = 100;
    private static final int LEADER_POLLS = 600;
    private static final int IDLE_WINDOW_MS = 400;
    private static final int MAX_IDLE_CPU_MS = 60;

    /** The puts that precede a restart: 7.5 MB. */
    private static final int PUTS_BEFORE_RESTART = 7_500_000 / KeyValues.ENTRY_BYTES;

    private final Path root;
    private final Class<?> library;
    private final long keys;
    private final List<String> addresses = Child.freeAddresses(VOTERS + 1);
    private final List<Child> members = new ArrayList<>();

    private StoreBenchmark(Path root, Class<?> library, long keys) throws IOException {
        this.root = root;
        this.library = library;
        this.keys = keys;
        for (int i = 0; i < VOTERS; i++) {
            members.add(start(i));
        }
    }

    public static void main(String[] args) throws Exception {
        Child.exitOnFailure();
        Path root = Path.of(args[0]);
        long keys = Long.parseLong(args[1]) * 1_000_000 / KeyValues.ENTRY_BYTES;
        String only = System.getProperty("only", "pando,jraft");
        KeyValues.createSeed(root.resolve("seed"), root.resolve("scratch"), keys);
        if (only.contains("pando")) {
            try (StoreBenchmark pando = new StoreBenchmark(root, PandoMember.class, keys)) {
                pando.leader().call("put 1");
                pando.callAll("read");
                pando.callAll("snapshot");
                pando.snapshotSize();
                pando.throughputAndDiskUse();
                pando.restartAndJoin();
            }
        }
        if (only.contains("jraft")) {
            try (StoreBenchmark jraft = new StoreBenchmark(root, JRaftMember.class, keys)) {
                jraft.leader().call("put-for " + WARM_UP_SECONDS);
                System.out.println("SOFAJRaft, puts/s: " + jraft.leader().call("put-for " + SECONDS));
            }
        }
    }

    private void snapshotSize() throws Exception {
        Child leader = leader();
        long onePercent = keys / 100;
        leader.call("put " + onePercent);
        awaitIdle();
        Predicate<String> rocks = name -> name.startsWith("rocksdb");
        long byPando = leader.writtenBytes(rocks.negate());
        long byRocks = leader.writtenBytes(rocks);
        callAll("snapshot");
        System.out.printf(
                Locale.ROOT,
                "Snapshot after changing 1%%: Pando wrote %,d bytes, RocksDB %,d; disk use %.3f times%n",
                leader.writtenBytes(rocks.negate()) - byPando,
                leader.writtenBytes(rocks) - byRocks,
                Directories.diskRatio(directory(0)));
    }

    private void throughputAndDiskUse() throws Exception {
        leader().call("put-for " + WARM_UP_SECONDS);
        Child leader = leader();
        leader.send("put-for " + SECONDS);
        DoubleSummaryStatistics ratios = new DoubleSummaryStatistics();
        while (!leader.hasResponded()) {
            ratios.accept(Directories.diskRatio(directory(0)));
            Thread.sleep(DISK_SAMPLE_MS);
        }
        System.out.println("Pando, puts/s: " + leader.receive());
        awaitIdle();
        System.out.printf(
                Locale.ROOT,
                "Disk use under load: mean %.2f times, peak %.2f; afterwards %.2f%n",
                ratios.getAverage(),
                ratios.getMax(),
                Directories.diskRatio(directory(0)));
    }

    private void restartAndJoin() throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            int follower = (members.indexOf(leader()) + 1) % VOTERS;
            leader().call("put " + PUTS_BEFORE_RESTART);
            awaitIdle();
            members.get(follower).close();
            members.set(follower, startAndRead("Restart", follower));
        }
        members.add(startAndRead("Join", VOTERS));
    }

    private Child startAndRead(String label, int number) throws IOException {
        long startNanos = System.nanoTime();
        Child member = start(number);
        member.call("read");
        System.out.printf(
                Locale.ROOT, "%s until a linearizable read: %.2f s%n", label, (System.nanoTime() - startNanos) / 1e9);
        return member;
    }

    private Child start(int number) throws IOException {
        return new Child(
                library,
                directory(number),
                addresses.get(number),
                String.join(",", addresses.subList(0, VOTERS)),
                root.resolve("seed").toString(),
                Long.toString(keys));
    }

    private Path directory(int number) {
        return root.resolve(library.getSimpleName() + number);
    }

    private Child leader() throws Exception {
        for (int attempt = 0; attempt < LEADER_POLLS; attempt++) {
            int leader = callAll("leads").indexOf("true");
            if (leader >= 0) {
                return members.get(leader);
            }
            Thread.sleep(LEADER_POLL_MS);
        }
        throw new IllegalStateException("No leader was elected within a minute.");
    }

    private List<String> callAll(String request) throws IOException {
        for (Child member : members) {
            member.send(request);
        }
        List<String> responses = new ArrayList<>();
        for (Child member : members) {
            responses.add(member.receive());
        }
        return responses;
    }

    /** Waits until RocksDB's compactions have ended, judging by CPU use. */
    private void awaitIdle() throws InterruptedException {
        long beforeMs;
        do {
            beforeMs = cpuMs();
            Thread.sleep(IDLE_WINDOW_MS);
        } while (cpuMs() - beforeMs > MAX_IDLE_CPU_MS);
    }

    private long cpuMs() {
        return members.stream().mapToLong(Child::cpuMs).sum();
    }

    @Override
    public void close() throws IOException {
        for (int i = 0; i < members.size(); i++) {
            members.get(i).kill();
            Directories.delete(directory(i));
        }
    }
}
