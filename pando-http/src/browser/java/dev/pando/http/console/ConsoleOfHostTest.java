package dev.pando.http.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import dev.pando.Host;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.http.HttpServer;
import dev.pando.http.ServedMap;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.testsupport.RealClock;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The overview of a live host with 2,000 groups, and the page of one of them. */
@Tag("browser")
@Tag("real-clock")
@ExtendWith(SharedChromium.class)
final class ConsoleOfHostTest {
    private static final String TOKEN = "0123456789abcdef";
    private static final int GROUPS = 2_000;

    @TempDir
    Path dir;

    @Test
    void groupsInTroubleComeFirstAndAnyGroupCanBeFoundAndOpened(Chromium chromium) {
        ServedMap map = new ServedMap("data");
        try (Host host = Raft.options().ephemeral().host(":0", group -> map.registerForGroup(Raft.options(), group));
                HttpServer server = HttpServer.options().map(map).token(TOKEN).start(host, ":0")) {
            Page page = chromium.open(server.uri().toString(), 1280, 900, ColorScheme.LIGHT);
            Locator headline = page.locator("#verdict h1");
            Locator names = page.locator("#groups tbody th");
            assertThat(headline).hasText("This host requires a token");
            page.getByRole(AriaRole.DIALOG).locator("input").fill(TOKEN);
            page.keyboard().press("Enter");
            assertThat(headline).hasText("This host has no groups");
            chromium.discardErrors("401");

            List<CompletableFuture<Member>> started = IntStream.range(0, GROUPS)
                    .mapToObj(i -> host.startAsync(name(i)))
                    .toList();
            started.forEach(CompletableFuture::join);
            assertThat(page.locator("#verdict .detail")).hasText("It has 2,000 groups, and leads 2,000.");

            started.get(1_500).join().close();
            started.get(3).join().close();
            assertThat(headline).hasText("2 of 2,000 groups are in trouble");
            assertThat(names)
                    .hasText(namesOf(IntStream.concat(IntStream.of(3, 1_500, 0, 1, 2), IntStream.range(4, 24))));
            assertThat(page.locator("#groups tbody td").first()).hasText("The replica is stopped.");
            button(page, "Next").click();
            assertThat(names).hasText(namesOf(IntStream.range(24, 49)));
            page.reload();
            assertThat(names).hasText(namesOf(IntStream.range(24, 49)));
            button(page, "Previous").click();
            assertThat(names.first()).hasText(name(3));

            page.locator("#groups input").fill("<b>");
            assertThat(page.locator("#groups [role=status]")).hasText("No group on this host has “<b>” in its name.");
            page.locator("#groups input").fill("1999");
            assertThat(names).hasText(namesOf(IntStream.of(1_999)));

            Member chosen = started.get(1_999).join();
            ReplicatedMap.of(chosen, "data").put("colour", "green".getBytes(UTF_8));
            names.getByRole(AriaRole.LINK).click();
            assertThat(headline).hasText("The cluster is healthy");
            assertThat(page.locator("#group")).hasText("Groups / " + name(1_999));
            assertThat(page.locator("#keys .key")).hasText("colour");
            assertThat(page.locator("#add-member")).isHidden();
            page.goBack();
            assertThat(names).hasText(namesOf(IntStream.of(1_999)));
            page.goForward();
            assertThat(page.locator("#keys .key")).hasText("colour");
            assertThat(chromium.errors()).isEmpty();

            chosen.close();
            assertThat(headline).hasText("The group's replica is not running");
            page.locator("#group a").click();
            assertThat(headline).hasText("3 of 2,000 groups are in trouble");
        }
    }

    @Test
    void lostHostIsDistinguishedFromALostReplica(Chromium chromium) {
        try (Host a = host("a");
                Host b = host("b");
                HttpServer server = HttpServer.start(a, ":0")) {
            String lost;
            Page page = chromium.open(server.uri().toString(), 390, 800, ColorScheme.DARK);
            try (Host c = host("c")) {
                lost = c.address();
                a.start("orders");
                b.join("orders", a.address());
                c.join("orders", a.address());
                assertThat(page.locator("#hosts tbody tr")).hasCount(3);
                assertThat(page.locator("#verdict h1")).hasText("This host's groups are healthy");

                c.start("users");
                a.join("users", c.address());
                c.member("orders").orElseThrow().close();
                assertThat(page.locator("#hosts .trouble")).hasText("1 replica is unreachable");
                assertThat(page.locator("#verdict .detail")).hasText("The list below gives each cause.");
            }

            assertThat(page.locator("#verdict .detail")).hasText("Unreachable: " + lost + ".");
            assertThat(page.locator("#hosts .trouble")).hasText("unreachable");
            assertThat(page.evaluate("document.documentElement.scrollWidth")).isEqualTo(390);
            assertThat(chromium.errors()).isEmpty();
        }
    }

    @Test
    void followersHostDoesNotCallADegradedGroupHealthy(Chromium chromium) {
        try (Host a = host("a");
                Host b = host("b");
                Host c = host("c");
                HttpServer server = HttpServer.start(b, ":0")) {
            a.start("orders");
            b.join("orders", a.address());
            c.join("orders", a.address());
            Page page = chromium.open(server.uri().toString(), 1280, 900, ColorScheme.LIGHT);
            Locator state = page.locator("#groups tbody td").first();
            assertThat(state).hasText("Healthy");

            c.member("orders").orElseThrow().close();

            assertThat(state).containsText("The group is degraded");
            assertThat(page.locator("#verdict h1")).hasText("1 of 1 group is in trouble");
            assertThat(chromium.errors()).isEmpty();
        }
    }

    private Host host(String name) {
        return Raft.options()
                .dataDir(dir.resolve(name))
                .electionTimeout(RealClock.ELECTION_TIMEOUT)
                .host(":0", group -> Raft.options());
    }

    private static Locator button(Page page, String name) {
        return page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName(name));
    }

    private static String name(int number) {
        return String.format(Locale.ROOT, "tenant-%04d", number);
    }

    private static String[] namesOf(IntStream numbers) {
        return numbers.mapToObj(ConsoleOfHostTest::name).toArray(String[]::new);
    }
}
