package dev.pando.bench.service;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.bench.load.ClosedLoop;
import dev.pando.service.Command;
import dev.pando.service.Index;
import dev.pando.service.Service;
import dev.pando.service.ServiceClient;
import dev.pando.service.Table;
import dev.pando.service.Tables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Random;

/**
 * Measures how much an index of a large table delays the start of one member, and compares the rate of commands while
 * the index is built with the rate afterwards. The argument is a scratch directory; the script {@code tables} passes
 * it.
 */
public final class IndexBuildBenchmark {
    private static final int ROWS = 1_000_000;
    private static final int ROWS_PER_COMMAND = 2_000;
    private static final int IN_FLIGHT = 64;
    private static final int SECONDS_OF_RATE = 10;

    /** How long to sleep so that the index build finishes. No call can observe its end. */
    private static final Duration REST = Duration.ofMinutes(1);

    private static final Table<Integer, String> GUESTS = Table.of("guests", Integer.class, String.class);
    private static final Index<Integer, String> BY_NAME = GUESTS.index("by-name", String.class, name -> name);
    private static final Service SERVICE = Service.named("hotel").command("write", Write.class);

    record Write(int first, int count, int salt) implements Command<Void> {}

    private IndexBuildBenchmark() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory(Path.of(args[0]), "index");
        try (Member member = start(directory, Tables.onHeap(GUESTS))) {
            ServiceClient hotel = SERVICE.of(member);
            for (int first = 0; first < ROWS; first += ROWS_PER_COMMAND) {
                hotel.submit(new Write(first, ROWS_PER_COMMAND, 0));
            }
            rate(hotel, SECONDS_OF_RATE); // warm-up
            member.compactAsync().join();
        }

        timedStart("no index", directory, Tables.onHeap(GUESTS)).close();
        Tables indexed = Tables.onHeap(GUESTS).indexes(BY_NAME);
        try (Member member = timedStart("a new index", directory, indexed)) {
            ServiceClient hotel = SERVICE.of(member);
            double during = rate(hotel, SECONDS_OF_RATE);
            Thread.sleep(REST);
            System.out.printf(
                    Locale.ROOT,
                    "During the build, commands kept %.2f of their rate.%n",
                    during / rate(hotel, SECONDS_OF_RATE));
        }
        timedStart("a built index", directory, indexed).close();
    }

    private static Member timedStart(String situation, Path directory, Tables tables) {
        long startNanos = System.nanoTime();
        Member member = start(directory, tables);
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        System.out.printf(Locale.ROOT, "With %,d rows and %s, a start took %.1f s.%n", ROWS, situation, seconds);
        return member;
    }

    private static Member start(Path directory, Tables tables) {
        Member member = SERVICE.transactional(tables)
                .onVoidCommand(Write.class, (tx, write) -> {
                    for (int id = write.first(); id < write.first() + write.count(); id++) {
                        tx.put(GUESTS, id, Integer.toHexString((id + write.salt()) * 0x9E3779B9));
                    }
                })
                .register(Raft.options())
                .dataDir(directory)
                .start("127.0.0.1:0");
        member.awaitReady(Duration.ofMinutes(1));
        return member;
    }

    private static double rate(ServiceClient hotel, double seconds) {
        Random random = new Random();
        return ClosedLoop.forSeconds(
                IN_FLIGHT, seconds, call -> hotel.submitAsync(new Write(random.nextInt(ROWS), 1, random.nextInt())));
    }
}
