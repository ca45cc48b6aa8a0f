package dev.pando.bench.archive;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Measures what a backup costs the rate of one caller, in alternating turns with and without it.
 *
 * <p>An upload carries the payments of the interval before it. Each turn therefore pays for one interval before it
 * measures the next. A turn with a backup then waits for its last upload, which would otherwise slow the other turn.
 */
final class RatePart {
    private static final int ROUNDS = Integer.getInteger("rounds", 3);
    private static final int WARM_UP_PAYMENTS = Integer.getInteger("warmUp", 20_000);
    private static final Duration TURN = Subject.INTERVAL;
    private static final Duration DRAIN = Subject.INTERVAL.plusSeconds(1);

    private final Sites sites;

    RatePart(Sites sites) {
        this.sites = sites;
    }

    void run() throws Exception {
        System.out.printf(
                Locale.ROOT,
                "%nPayments per second of one caller, in turns of %d s (Pando's target: a ratio of 0.9)%n",
                TURN.toSeconds());
        System.out.printf(
                Locale.ROOT, "%-28s %11s %11s %7s %15s%n", "", "No backup", "Backup", "Ratio", "Bytes uploaded");
        Seed seed = Seed.write(sites.newDirectory("seed"), 0);
        try (Subject subject = new PandoSubject(sites, seed);
                Payer baseline = PandoSubject.withoutBackup(sites, seed)) {
            compare(subject, baseline);
        }
        try (Subject subject = new LitestreamSubject(sites, seed, LitestreamSubject.Tuning.DEFAULT);
                Payer baseline = LitestreamSubject.withoutBackup(sites, seed)) {
            compare(subject, baseline);
        }
        System.out.println("Each commit is synced. The S3 server and the proxy share the host's CPUs and disk.");
    }

    private static void compare(Subject subject, Payer baseline) throws Exception {
        Parallel.map(List.of(baseline, subject.payer()), payer -> payer.pay(WARM_UP_PAYMENTS));
        Thread.sleep(DRAIN);
        double[] ratios = new double[ROUNDS];
        for (int round = 0; round < ROUNDS; round++) {
            baseline.payFor(Subject.INTERVAL);
            double rateWithout = baseline.payFor(TURN);
            subject.payer().payFor(Subject.INTERVAL);
            subject.proxy().takeRequests();
            double rateWith = subject.payer().payFor(TURN);
            long bytes = Request.bytesOf(subject.proxy().takeRequests());
            Thread.sleep(DRAIN);
            ratios[round] = rateWith / rateWithout;
            System.out.printf(
                    Locale.ROOT,
                    "%-28s %,11.0f %,11.0f %7.2f %,15d%n",
                    subject.name() + ", round " + (round + 1),
                    rateWithout,
                    rateWith,
                    ratios[round],
                    bytes);
        }
        Arrays.sort(ratios);
        double median = (ratios[(ROUNDS - 1) / 2] + ratios[ROUNDS / 2]) / 2;
        System.out.printf(Locale.ROOT, "%-52s %7.2f%n", subject.name() + ", median", median);
        subject.stop();
        subject.restoreToFile();
    }
}
