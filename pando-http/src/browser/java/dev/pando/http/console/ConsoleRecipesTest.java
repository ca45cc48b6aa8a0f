package dev.pando.http.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import dev.pando.http.HttpServer;
import dev.pando.transport.testing.TestAuthority;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * The console of a real member that serves the locks, queue and counter of {@link BusyRecipes}. Names contain HTML and
 * URL syntax, which the page must show as text.
 */
@Tag("browser")
@Tag("real-clock")
@ExtendWith(SharedChromium.class)
final class ConsoleRecipesTest {
    private static final int PHONE_WIDTH = 360;

    private final Chromium chromium;

    private final BusyRecipes served = new BusyRecipes("<i>a/b?");
    private final Page page;

    ConsoleRecipesTest(Chromium chromium) {
        this.chromium = chromium;
        this.page = chromium.blank(new Browser.NewContextOptions().setIgnoreHTTPSErrors(true));
    }

    @AfterEach
    void stop() {
        page.context().close();
        served.close();
        chromium.discardErrors("status of 401");
        assertThat(chromium.errors()).isEmpty();
    }

    private void assertCells(String selector, String... texts) {
        assertThat(page.locator(selector)).hasText(texts);
    }

    @Test
    void locksFollowChangesAndArePagedAndSearched() {
        long token = served.locks.holder("jobs/backup").orElseThrow().token();
        page.navigate(served.server.uri().toString());
        // The columns: name, holder, next waiters, number of waiters, fencing token.
        assertCells(
                "#locks tbody tr:first-child > *", "jobs/backup", "worker-1", "worker-3, worker-2", "2", "" + token);

        served.locks.unlock("jobs/backup", token);
        // With the two existing locks, these 19 make one more than a page of 20.
        IntStream.range(10, 29).forEach(i -> served.locks.tryLock("z<b>&" + i, "<img>\n", BusyRecipes.LEASE));
        assertCells("#locks tbody tr:first-child td:not(.number)", "worker-3", "worker-2");
        assertCells("#locks tbody tr:last-child th", "z<b>&27"); // an earlier reload may show only some of the locks
        page.locator("#locks .pager").getByText("Next").click();
        assertCells("#locks tbody tr > :not(.number)", "z<b>&28", "<img>␊", "–");
        page.locator("#lock-prefix").fill("s");
        assertCells("#locks tbody th", "scheduler");

        page.goBack();
        page.reload();
        assertCells("#locks tbody th", "z<b>&28");
    }

    @Test
    void queuesDeadLettersAndCountersAreExactAndFitAPhone() {
        served.counter.compareAndSet(served.counter.get(), Long.MAX_VALUE);
        page.setViewportSize(PHONE_WIDTH, 800);
        page.navigate(served.server.uri().toString());
        assertCells("#counters td", "9,223,372,036,854,775,807");
        // The columns: name, ready, taken, delayed, dead letters, delivery limit.
        assertCells("#queues tbody tr > *", "<i>a/b?", "6", "3", "1", "2", "2");

        page.locator("#queues td button").press("Enter");
        page.reload();
        assertCells("#dead-letters h2", "Dead letters of <i>a/b?");
        assertCells("#dead-letters tbody th", "Reminder to <user1@example.com>", "Reminder to <user2@example.com>");
        assertThat(page.evaluate("document.documentElement.scrollWidth")).isEqualTo(PHONE_WIDTH);
        served.queue.deadLetters(0, 10).forEach(item -> served.queue.discard(item.id()));
        assertCells("#dead-letters .footing p", "This queue has no dead letters.");

        page.locator("#add-member").click();
        assertThat(page.locator("dialog code").textContent())
                .contains("--locks locks", "--queue '<i>a/b?'", "--counter invoices");
    }

    @Test
    void aServerWithoutATokenNamesTheWaysInAndAsksForNone(@TempDir Path dir) throws Exception {
        TestAuthority authority = new TestAuthority("authority");
        try (HttpServer secure = HttpServer.options()
                .tls(authority.member().in(dir, "member", authority))
                .start(served.member, ":0")) {
            page.navigate(secure.uri().toString());
            assertCells("#verdict h1", "This member requires a client certificate");
            assertThat(page.locator("#verdict").textContent()).contains("openssl pkcs12", "--http-token-file");
            assertThat(page.locator("dialog, #token:visible")).hasCount(0);
            page.close();
        }
    }
}
