package dev.pando.bench.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;

/** Times the restore of a full copy and of the payments after it. The restores run one at a time. */
final class RestorePart {
    private static final String MEGABYTES = System.getProperty("megabytes", "100,1000");
    private static final int PAYMENTS = Integer.getInteger("payments", 10_000);
    private static final String NOTES = """
            Each time is one run, and includes the start of a new process. Row counts and sums are checked later.
            Uploaded covers the full copy and the payments. Litestream uploads the full copy at least three times.
            Loopback has no latency and no limit on bandwidth, so neither the requests nor the bytes cost much time.
            """;

    private final Sites sites;

    RestorePart(Sites sites) {
        this.sites = sites;
    }

    void run() throws Exception {
        System.out.printf(Locale.ROOT, "%nRestores of a full copy and %,d later payments%n", PAYMENTS);
        for (String megabytes : MEGABYTES.split(",", -1)) {
            compare(Seed.write(sites.newDirectory("seed"), Integer.parseInt(megabytes)));
        }
        System.out.print(NOTES);
    }

    private void compare(Seed seed) throws Exception {
        String title = String.format(
                Locale.ROOT,
                "%,d MB, %,d orders",
                Files.size(seed.file()) / 1_000_000,
                seed.orders().count());
        System.out.printf(
                Locale.ROOT, "%-42s %8s %14s %9s %12s%n", title, "Seconds", "Downloaded MB", "Requests", "Uploaded MB");
        try (Subject litestream = new LitestreamSubject(sites, seed, LitestreamSubject.Tuning.DEFAULT);
                PandoSubject pando = new PandoSubject(sites, seed)) {
            List<Long> uploadedBytes = Parallel.map(List.of(litestream, pando), RestorePart::backUp);
            measure("litestream restore", litestream, litestream::restoreToFile, uploadedBytes.getFirst());
            measure("PandoDriver.exportArchived", pando, pando::restoreToFile, uploadedBytes.getLast());
            measure("restore-to=latest, until the first query", pando, pando::restoreToMember, uploadedBytes.getLast());
        }
    }

    /** Returns the bytes that were uploaded. */
    private static long backUp(Subject subject) throws IOException, InterruptedException {
        subject.awaitFirstCopy();
        subject.payer().pay(PAYMENTS);
        subject.stop();
        return Request.bytesOf(subject.proxy().takeRequests());
    }

    private static void measure(String name, Subject subject, Callable<Duration> restore, long uploadedBytes)
            throws Exception {
        // Writes back the files of the earlier steps, so that this restore's syncs do not wait for them.
        Processes.awaitSuccess(new ProcessBuilder("sync").inheritIO().start(), "sync");
        CountingProxy proxy = subject.proxy();
        proxy.takeResponseBytes();
        Duration elapsed = restore.call();
        long reads = proxy.takeRequests().stream()
                .filter(request -> request.kind() != Request.Kind.PUT)
                .count();
        System.out.printf(
                Locale.ROOT,
                "  %-40s %8.2f %,14.1f %9d %,12.1f%n",
                name,
                elapsed.toMillis() / 1e3,
                proxy.takeResponseBytes() / 1e6,
                reads,
                uploadedBytes / 1e6);
    }
}
