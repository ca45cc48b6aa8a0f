package dev.pando.bench.archive;

import dev.pando.bench.sql.Payments;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Counts the bytes and the requests that equal payments cause. All rows run at once, in separate databases. */
final class UploadPart {
    private static final int SECONDS = Integer.getInteger("seconds", 60);
    private static final int HIGH_RATE = Integer.getInteger("highRate", 100);
    private static final List<Load> LOADS = List.of(
            new Load(0, Seed.ACCOUNTS),
            new Load(10, Seed.ACCOUNTS),
            new Load(HIGH_RATE, Seed.ACCOUNTS),
            new Load(HIGH_RATE, Payments.ACCOUNTS)); // few pages change, which suits Litestream

    /** The tuned Litestream may take one interval to read a change, and another to upload it. */
    private static final Duration DRAIN = Subject.INTERVAL.multipliedBy(2).plusSeconds(3);

    /** Keeps the compilers of twelve JVMs from delaying the payments. */
    private static final String QUICK_JIT = "-XX:TieredStopAtLevel=1";

    private static final String NOTES = """
            Bytes are those of request bodies. The ratio is Pando's bytes divided by the row's (target: at most 0.5).
            Litestream has its defaults, apart from sync-interval. "Tuned" also sets monitor-interval to that interval.
            Compaction is the part of the bytes that Litestream's higher levels or Pando's later full copies take.
            The first copy is in no other column. It includes every object of Litestream that starts at its first
            transaction, and so its first compactions to the levels of 5 minutes and 1 hour, and its daily snapshot.
            Every backup was then restored and checked for all payments.
            """;

    private final Sites sites;

    private record Load(int perSecond, int accounts) {
        String title() {
            return perSecond == 0 ? "Idle" : String.format(Locale.ROOT, "%d/s into %,d accounts", perSecond, accounts);
        }
    }

    private record Row(Load load, Subject subject) {}

    private record Result(Row row, long firstCopyBytes, List<Request> requests, Duration paying) {}

    UploadPart(Sites sites) {
        this.sites = sites;
    }

    void run() throws Exception {
        System.out.printf(
                Locale.ROOT,
                "%nUploads during %d s of payments and the %d s after them, at an interval of %d s%n",
                SECONDS,
                DRAIN.toSeconds(),
                Subject.INTERVAL.toSeconds());
        Seed seed = Seed.write(sites.newDirectory("seed"), 0);
        List<List<Row>> groups = Parallel.map(LOADS, load -> start(load, seed));
        List<Row> rows = groups.stream().flatMap(List::stream).toList();
        List<Result> results = Parallel.map(rows, UploadPart::measure);
        for (Load load : LOADS) {
            print(
                    load,
                    results.stream()
                            .filter(result -> result.row().load().equals(load))
                            .toList());
        }
        for (Row row : rows) {
            try (Subject subject = row.subject()) {
                subject.restoreToFile(); // before the stop, whose uploads would not have been counted
            }
        }
        System.out.print(NOTES);
    }

    /** Returns Pando's row first. */
    private List<Row> start(Load load, Seed seed) throws IOException, InterruptedException {
        List<Subject> subjects = List.of(
                new PandoSubject(sites, seed, QUICK_JIT),
                new LitestreamSubject(sites, seed, LitestreamSubject.Tuning.DEFAULT, QUICK_JIT),
                new LitestreamSubject(sites, seed, LitestreamSubject.Tuning.TUNED, QUICK_JIT));
        for (Subject subject : subjects) {
            subject.awaitFirstCopy();
        }
        return subjects.stream().map(subject -> new Row(load, subject)).toList();
    }

    private static Result measure(Row row) throws IOException, InterruptedException {
        Subject subject = row.subject();
        Load load = row.load();
        long firstCopyBytes = Request.bytesOf(subject.proxy().takeRequests());
        long startNanos = System.nanoTime();
        subject.payer().payAtRate((long) load.perSecond() * SECONDS, load.perSecond(), load.accounts());
        Duration paying = Processes.since(startNanos);
        Duration unusedTime = Duration.ofSeconds(SECONDS).minus(paying);
        Thread.sleep(unusedTime.isPositive() ? DRAIN.plus(unusedTime) : DRAIN);

        List<Request> counted = new ArrayList<>();
        for (Request request : subject.proxy().takeRequests()) {
            if (subject.repeatsFirstCopy(request)) {
                firstCopyBytes += request.bodyBytes();
            } else {
                counted.add(request);
            }
        }
        return new Result(row, firstCopyBytes, counted, paying);
    }

    private static void print(Load load, List<Result> results) {
        System.out.printf(
                Locale.ROOT,
                "%-28s %11s %11s %11s %5s %5s %5s %6s %7s%n",
                load.title(),
                "First copy",
                "Bytes",
                "Compaction",
                "PUT",
                "LIST",
                "GET",
                "DELETE",
                "Ratio");
        long pandoBytes = Request.bytesOf(results.getFirst().requests());
        for (Result result : results) {
            Subject subject = result.row().subject();
            List<Request> requests = result.requests();
            long bytes = Request.bytesOf(requests);
            boolean hasRatio = bytes > 0 && !(subject instanceof PandoSubject);
            System.out.printf(
                    Locale.ROOT,
                    "  %-26s %,11d %,11d %,11d %5d %5d %5d %6d %7s%n",
                    subject.name(),
                    result.firstCopyBytes(),
                    bytes,
                    Request.bytesOf(
                            requests.stream().filter(subject::isCompaction).toList()),
                    Request.count(requests, Request.Kind.PUT),
                    Request.count(requests, Request.Kind.LIST),
                    Request.count(requests, Request.Kind.GET),
                    Request.count(requests, Request.Kind.DELETE),
                    hasRatio ? String.format(Locale.ROOT, "%.3f", (double) pandoBytes / bytes) : "");
            if (result.paying().toSeconds() > SECONDS + 1) {
                System.out.println("    The payments took " + result.paying().toSeconds() + " s. Lower -DhighRate.");
            }
        }
    }
}
