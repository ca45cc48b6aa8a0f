package dev.pando.bench.service;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.bench.service.Sales.Sell;
import dev.pando.service.Handlers;
import dev.pando.service.ServiceClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Compares command rates on one cluster's leader. Turns in a rotating order spread the host's noise evenly. */
final class Rates {
    private static final int ROUNDS = Integer.getInteger("rounds", 3);
    private static final int WARM_UP_TURNS = 8;
    private static final long TURN_NANOS = 5_000_000_000L;

    /** The first is the baseline. */
    private final List<Subject> subjects = new ArrayList<>();

    private long submitted;

    private record Subject(String name, Function<Sell, CompletableFuture<?>> submit) {}

    private Rates() {}

    private void add(String name, Function<Sell, CompletableFuture<?>> submit) {
        subjects.add(new Subject(name, submit));
    }

    /** Compares a service with a state machine that is written by hand. */
    static void run(Path scratch) throws IOException {
        Handlers<Sales, Sales> handlers = Sales.asService(Duration.ofSeconds(1));
        RaftOptions options = handlers.register(Raft.options())
                .machine(SalesMachine.TYPE, () -> new SalesMachine<>(Sales::handle))
                .machine(SalesMachine.ONLY_SELL, () -> new SalesMachine<>(Sales::sell));
        try (ThreeMembers members = new ThreeMembers(scratch, options)) {
            Member leader = members.leader();
            ServiceClient service = handlers.service().of(leader);
            Rates rates = new Rates();
            rates.add("by hand", leader.machine(SalesMachine.TYPE)::submitAsync);
            rates.add("by hand, one type", leader.machine(SalesMachine.ONLY_SELL)::submitAsync);
            rates.add("service", service::submitAsync);
            rates.add(
                    "service with keys",
                    sell -> service.withKey("request-" + rates.submitted).submitAsync(sell));
            rates.compare(256, 16, 1);
        }
    }

    /** Compares tables on the heap with {@code onHeap}. */
    static void runWithTables(Path scratch) throws IOException {
        Handlers<Sales, Sales> onHeap = Sales.asService(Duration.ofSeconds(1));
        Handlers<?, ?> tables = Sales.inTables();
        try (ThreeMembers members = new ThreeMembers(scratch, tables.register(onHeap.register(Raft.options())))) {
            Rates rates = new Rates();
            rates.add("onHeap", onHeap.service().of(members.leader())::submitAsync);
            rates.add("tables", tables.service().of(members.leader())::submitAsync);
            rates.compare(256, 1);
        }
    }

    private void compare(int... inFlights) {
        measure(16, 1); // warm-up
        measure(256, WARM_UP_TURNS / subjects.size());
        System.out.printf(Locale.ROOT, "Medians of %d rounds. A ratio compares two turns of the same round.%n", ROUNDS);
        System.out.println("in flight  state machine      commands/s  ratio  quartiles");
        for (int inFlight : inFlights) {
            double[][] rates = measure(inFlight, ROUNDS);
            for (int i = 0; i < subjects.size(); i++) {
                report(inFlight, subjects.get(i), rates[i], rates[0]);
            }
        }
    }

    /** Returns the commands per second, by subject and round. */
    private double[][] measure(int inFlight, int rounds) {
        double[][] rates = new double[subjects.size()][rounds];
        for (int round = 0; round < rounds; round++) {
            for (int turn = 0; turn < subjects.size(); turn++) {
                int subject = (round + turn) % subjects.size();
                rates[subject][round] = rateOfTurn(subjects.get(subject), inFlight);
            }
        }
        return rates;
    }

    private double rateOfTurn(Subject subject, int inFlight) {
        Queue<CompletableFuture<?>> pending = new ArrayDeque<>();
        long before = submitted;
        long startNanos = System.nanoTime();
        while (System.nanoTime() - startNanos < TURN_NANOS) {
            submitted++;
            pending.add(subject.submit().apply(Sell.numbered(submitted)));
            if (pending.size() == inFlight) {
                pending.remove().join();
            }
        }
        pending.forEach(CompletableFuture::join);
        return (submitted - before) * 1e9 / (System.nanoTime() - startNanos);
    }

    private static void report(int inFlight, Subject subject, double[] rates, double[] baseline) {
        double[] ratios = IntStream.range(0, rates.length)
                .mapToDouble(i -> rates[i] / baseline[i])
                .toArray();
        System.out.printf(
                Locale.ROOT,
                "%9d  %-17s  %,10.0f  %5.2f  %.2f-%.2f%n",
                inFlight,
                subject.name(),
                quartile(rates, 2),
                quartile(ratios, 2),
                quartile(ratios, 1),
                quartile(ratios, 3));
    }

    private static double quartile(double[] values, int quarters) {
        double[] sorted = Arrays.stream(values).sorted().toArray();
        return sorted[sorted.length * quarters / 4];
    }
}
