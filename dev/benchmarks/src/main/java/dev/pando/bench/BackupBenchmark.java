package dev.pando.bench;

import dev.pando.Backup;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.Snapshot;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Backs up, verifies and restores a large raw log, with the member and the client in one JVM. Three quarters of the
 * data are in the snapshot. Run it with {@code -Xmx256m}; the arguments are a scratch directory and the size in MB.
 */
public final class BackupBenchmark {
    private static final byte[] BLOCK = new byte[500_000];

    private BackupBenchmark() {}

    public static void main(String[] args) throws IOException {
        new SplittableRandom(1).nextBytes(BLOCK); // snapshots are stored compressed
        Path dir = Files.createTempDirectory(Path.of(args[0]), "pando-backup-");
        try {
            run(dir, Integer.parseInt(args[1]) * 2);
        } finally {
            delete(dir);
        }
    }

    private static void run(Path dir, int blocks) throws IOException {
        int events = blocks * 3 / 4;
        Path file = dir.resolve("backup");
        RaftOptions options = Raft.options().dataDir(dir.resolve("data"));
        try (Member member = options.start("127.0.0.1:0");
                PandoClient client = PandoClient.connect(List.of(member.self().address()));
                OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
            member.log().compact(member.log().append(BLOCK).index(), Collections.nCopies(events, BLOCK));
            for (int i = events; i < blocks; i++) {
                member.log().append(BLOCK);
            }
            long startNanos = System.nanoTime();
            report("backup", client.backup(out).bytes(), startNanos);
        }
        delete(dir.resolve("data"));

        long startNanos = System.nanoTime();
        Backup backup = Backup.verify(file);
        report("verify", backup.bytes(), startNanos);

        startNanos = System.nanoTime();
        try (Member restored = options.restore("127.0.0.1:0", file);
                Snapshot snapshot = restored.log().snapshot().orElseThrow()) {
            report("restore", backup.bytes(), startNanos);
            int found = 0;
            for (byte[] event : snapshot) {
                found += event.length == BLOCK.length ? 1 : 0;
            }
            if (found != events || restored.log().append(BLOCK).index() <= backup.lastIndex()) {
                throw new IllegalStateException("The restored member lacks data of the backup.");
            }
        }
    }

    private static void report(String step, long bytes, long startNanos) {
        System.out.printf(
                Locale.ROOT,
                "%-8s %d MB in %.1f s, with a heap limit of %d MiB%n",
                step,
                bytes / 1_000_000,
                (System.nanoTime() - startNanos) / 1e9,
                Runtime.getRuntime().maxMemory() >> 20);
    }

    private static void delete(Path dir) throws IOException {
        try (Stream<Path> files = Files.walk(dir)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
