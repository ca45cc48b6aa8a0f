package dev.pando.bench.service;

import dev.pando.CommandRejectedException;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.bench.load.ClosedLoop;
import dev.pando.service.Command;
import dev.pando.service.Index;
import dev.pando.service.Query;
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
import java.util.stream.DoubleStream;

/**
 * Compares the rate of commands on one member while an index is built, and afterwards. The argument is a scratch
 * directory; the script {@code tables} passes it.
 */
public final class IndexBuildBenchmark {
    private static final int ROWS = 1_000_000;
    private static final int ROWS_PER_COMMAND = 2_000;
    private static final int IN_FLIGHT = 64;
    private static final int SECONDS_OF_BASELINE = 10;
    private static final Table<Integer, String> GUESTS = Table.of("guests", Integer.class, String.class);
    private static final Index<Integer, String> BY_NAME = GUESTS.index("by-name", String.class, name -> name);
    private static final Service SERVICE =
            Service.named("hotel").command("write", Write.class).query("first", First.class);

    record Write(int first, int count, int salt) implements Command<Void> {}

    record First() implements Query<Boolean> {}

    private IndexBuildBenchmark() {}

    public static void main(String[] args) throws IOException {
        Path directory = Files.createTempDirectory(Path.of(args[0]), "index");
        try (Member member = start(directory, Tables.onHeap(GUESTS))) {
            ServiceClient hotel = SERVICE.of(member);
            for (int first = 0; first < ROWS; first += ROWS_PER_COMMAND) {
                hotel.submit(new Write(first, ROWS_PER_COMMAND, 0));
            }
            rate(hotel, SECONDS_OF_BASELINE); // warm-up
            member.compactAsync().join();
        }

        try (Member member = start(directory, Tables.onHeap(GUESTS).indexes(BY_NAME))) {
            ServiceClient hotel = SERVICE.of(member);
            DoubleStream.Builder rates = DoubleStream.builder();
            while (!isBuilt(hotel)) {
                rates.add(rate(hotel, 0.5));
            }
            double[] during = rates.build().toArray();
            System.out.printf(
                    Locale.ROOT,
                    "An index of %,d rows took %.1f s. Meanwhile, commands kept %.2f of their rate.%n",
                    ROWS,
                    during.length * 0.5,
                    DoubleStream.of(during).average().orElseThrow() / rate(hotel, SECONDS_OF_BASELINE));
        }
    }

    private static Member start(Path directory, Tables tables) {
        Member member = SERVICE.transactional(tables)
                .onVoidCommand(Write.class, (tx, write) -> {
                    for (int id = write.first(); id < write.first() + write.count(); id++) {
                        tx.put(GUESTS, id, Integer.toHexString((id + write.salt()) * 0x9E3779B9));
                    }
                })
                .onQuery(First.class, (tx, query) -> tx.scan(BY_NAME).first().isPresent())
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

    private static boolean isBuilt(ServiceClient hotel) {
        try {
            return hotel.read(new First());
        } catch (CommandRejectedException incomplete) {
            return false;
        }
    }
}
