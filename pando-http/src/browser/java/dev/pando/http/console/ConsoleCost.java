package dev.pando.http.console;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures the console's time to first render on an idle cluster, and its CPU cost to the serving member at 100,000
 * appends of 256 bytes per second. All members run in this process. Run it manually with an empty data directory.
 */
final class ConsoleCost {
    private static final int PAGES = 5;
    private static final int PER_SECOND = 100_000;
    private static final int IN_FLIGHT = 16_384;
    private static final int SECONDS = 15;

    private static final String FIRST_PICTURE =
            """
            new MutationObserver((changes, observer) => {
              if (document.querySelector("#grove .member")) {
                requestAnimationFrame(() => (window.firstPicture = performance.now()));
                observer.disconnect();
              }
            }).observe(document, { childList: true, subtree: true });""";

    private ConsoleCost() {}

    public static void main(String[] arguments) throws Exception {
        try (ServedCluster cluster = new ServedCluster(Path.of(arguments[0]));
                Chromium chromium = new Chromium()) {
            cluster.stopAppending();
            String console = cluster.console(cluster.followers().get(0));
            for (int i = 0; i < PAGES; i++) {
                Page page = chromium.blank(1280, 900, ColorScheme.LIGHT);
                page.addInitScript(FIRST_PICTURE);
                page.navigate(console);
                page.waitForFunction("() => window.firstPicture");
                print("first picture after %.0f ms", Objects.requireNonNull((Number) page.evaluate("window.firstPicture")).doubleValue());
                page.context().close();
            }
            print("without a page:");
            load(cluster);
            Page page = chromium.open(console, 1280, 900, ColorScheme.LIGHT);
            print("with a page:");
            load(cluster);
            print("the page: %s committed, %s", Objects.requireNonNull(page.textContent("[data-fact=committed]")), chromium.errors());
        }
    }

    private static void load(ServedCluster cluster) throws InterruptedException {
        byte[] payload = new byte[256];
        Semaphore permits = new Semaphore(IN_FLIGHT);
        long start = System.nanoTime();
        long http = httpNanos();
        long appended = 0;
        while (System.nanoTime() - start < SECONDS * 1_000_000_000L) {
            if (appended > (System.nanoTime() - start) / 1_000_000_000.0 * PER_SECOND) {
                LockSupport.parkNanos(200_000);
                continue;
            }
            permits.acquire();
            cluster.leader().log().appendAsync(payload).whenComplete((done, failure) -> permits.release());
            appended++;
        }
        double seconds = (System.nanoTime() - start) / 1e9;
        print(
                "  %,.0f appends a second; the servers' threads took %.2f %% of a core",
                appended / seconds,
                (httpNanos() - http) / 1e7 / seconds);
    }

    /** Returns the total CPU time of the HTTP servers' threads. */
    private static long httpNanos() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long nanos = 0;
        for (long id : threads.getAllThreadIds()) {
            var thread = threads.getThreadInfo(id);
            if (thread != null && thread.getThreadName().startsWith("pando-http")) {
                nanos += Math.max(0, threads.getThreadCpuTime(id));
            }
        }
        return nanos;
    }

    private static void print(String format, Object... values) {
        System.out.printf(Locale.ROOT, format + "%n", values);
    }
}
