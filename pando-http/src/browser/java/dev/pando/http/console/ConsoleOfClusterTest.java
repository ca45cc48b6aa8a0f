package dev.pando.http.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static dev.pando.http.console.ServedCluster.name;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Response;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.http.HttpServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The console of a live cluster that loses its leader while the page is open. */
@Tag("browser")
@Tag("real-clock")
@ExtendWith(SharedChromium.class)
final class ConsoleOfClusterTest {
    @TempDir
    Path dir;

    @Test
    void pageShowsAFailoverAndThenTransfersLeadership(Chromium chromium) throws IOException {
        try (SeedProcess seed = new SeedProcess(dir);
                ServedCluster cluster = new ServedCluster(dir, seed)) {
            String former = name(seed.address());
            Member watched = cluster.member(0);
            Member other = cluster.member(1);
            Page page = chromium.blank(1280, 900, ColorScheme.LIGHT);
            Response response = Objects.requireNonNull(page.navigate(cluster.console(watched)));
            assertThat(response.headerValue("Content-Security-Policy")).isEqualTo(FakeMember.POLICY);

            assertThat(page.locator("#verdict h1")).hasText(HEALTHY);
            assertThat(condition(page, former)).hasText("leading");
            assertThat(page.locator("#entries .payload").last()).containsText(Pattern.compile("^order \\d+$"));
            awaitChartUpdates(page);

            seed.kill();

            assertThat(page.locator("#verdict h1")).hasText(former + " is unresponsive");
            assertThat(condition(page, former)).hasText(Pattern.compile("^(unresponsive|no reply)"));
            assertThat(page.locator("#grove [data-role=leader]")).hasCount(1);
            assertThat(latestLeaderEvent(page, watched, other)).isVisible();
            awaitChartUpdates(page);

            Member next = ServedCluster.leads(watched) ? other : watched;
            page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName("Make leader: " + name(next)))
                    .click();
            page.getByRole(AriaRole.DIALOG).getByText("Make leader").click();

            assertThat(page.locator("#news")).hasText(name(next) + " is the leader.");
            assertThat(condition(page, name(next))).hasText("leading");
            assertThat(next.term().leader()).contains(next.self());
            assertThat(chromium.errors()).isEmpty();
        }
    }

    /** Waits for several election timeouts, so it keeps the default. Additional elections only add to the history. */
    @Test
    void losingAndRegainingTheQuorumIsShown(Chromium chromium) {
        RaftOptions second = Raft.options().dataDir(dir.resolve("second"));
        try (Member watched = Raft.options().dataDir(dir.resolve("first")).start(":0");
                HttpServer server = HttpServer.start(watched, ":0")) {
            Page page = chromium.blank(1280, 900, ColorScheme.LIGHT);
            String address;
            try (Member other = second.join(":0", List.of(watched.self().address()))) {
                address = other.self().address();
                page.navigate(server.uri().toString());
                assertThat(page.locator("#verdict h1")).hasText(HEALTHY);
            }

            assertThat(page.locator("#verdict h1")).hasText("No leader: appends are blocked");
            assertThat(page.locator("#history [data-kind=unavailable]").first())
                    .containsText("This member has lost the leader or the quorum");
            assertThat(page.locator("#grove [data-role=leader]")).hasCount(0);
            page.screenshot(new Page.ScreenshotOptions().setPath(Path.of("target", "console-without-quorum.png")));

            try (Member resumed = second.resume(address)) {
                resumed.log().append(new byte[1]);
                assertThat(page.locator("#history [data-kind=available]").first())
                        .containsText("The cluster can commit again");
                assertThat(page.locator("#verdict h1")).hasText(HEALTHY);
            }
        }
    }

    /** Also accepts the slow-disk warning, because the test host's disk may really be slow. */
    private static final Pattern HEALTHY = Pattern.compile("The cluster is healthy|The disk of this member is slow");

    /** Returns the latest history line that names either member as leader. Other events may precede or follow it. */
    private static Locator latestLeaderEvent(Page page, Member one, Member other) {
        Pattern leads = Pattern.compile("(" + name(one) + "|" + name(other) + ") is the leader in term \\d+\\.$");
        return page.locator("#history li")
                .filter(new Locator.FilterOptions().setHasText(leads))
                .first();
    }

    private static Locator condition(Page page, String name) {
        return page.locator("#grove .member")
                .filter(new Locator.FilterOptions().setHasText(name))
                .locator(".condition");
    }

    /** Waits until every chart has been redrawn and the commit index has changed. */
    private static void awaitChartUpdates(Page page) {
        page.waitForFunction("""
                () => {
                  const drawn = [...document.querySelectorAll("#charts canvas")].map((canvas) => canvas.toDataURL());
                  const committed = document.querySelector("[data-fact=committed]").textContent;
                  const before = (window.before ??= { drawn, committed });
                  return drawn.length === 4 && drawn.every((picture, i) => picture !== before.drawn[i]) && committed !== before.committed;
                }""");
        page.evaluate("delete window.before");
    }
}
