package dev.pando.http.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import dev.pando.Host;
import dev.pando.HostedGroup;
import dev.pando.recipes.ShardedMap;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * The console's overview of four real hosts, while they form a fleet (start to manage their groups together), move all
 * replicas off one host, and lose two others. Playwright's assertions wait until the page matches.
 */
@Tag("browser")
@Tag("real-clock")
@ExtendWith(SharedChromium.class)
final class ConsoleOfFleetTest {
    private static final int SHARD_COUNT = 27;

    /** The shards, and the group "elsewhere", whose only replica is on host 1. */
    private static final int ALL_GROUPS = SHARD_COUNT + 1;

    private static final int REPLICAS = 3;
    private static final int GROUPS_PER_PAGE = 25;
    private static final int UNAVAILABLE_GROUPS_SHOWN = 10;
    private static final int PHONE_WIDTH = 390;
    private static final List<String> SHARDS = ShardedMap.groups("data", SHARD_COUNT);

    @Test
    void theOverviewFollowsAFleetFromItsFormationToTheLossOfItsQuorum(@TempDir Path dir, Chromium chromium) {
        try (ServedFleet fleet = new ServedFleet(dir, "north", "south", "east", "east")) {
            Page page = chromium.open(fleet.url(), 1280, 900, ColorScheme.LIGHT);
            assertThat(page.locator("#controller")).hasText("None (standalone)");
            assertThat(page.locator("#operations")).isHidden();

            form(fleet, page);
            drain(fleet, page);
            loseHosts(fleet, page);

            page.setViewportSize(PHONE_WIDTH, 800);
            page.waitForFunction("() => document.documentElement.scrollWidth === " + PHONE_WIDTH);
            assertThat(chromium.errors()).isEmpty();
        }
    }

    private static void form(ServedFleet fleet, Page page) {
        fleet.host(1).start("elsewhere");
        fleet.groups().create(SHARDS, REPLICAS);

        assertThat(page.locator("#all-groups")).hasText(String.valueOf(ALL_GROUPS));
        assertThat(row(page, fleet.host(1))).containsText("south");
        assertThat(page.locator("#hosts td:text-is('Controller')")).hasCount(1);
        assertThat(page.locator("#hosts td:text-is('Voter')")).hasCount(2);
        assertThat(page.locator("#controller"))
                .hasText(fleet.host(0).fleet().orElseThrow().controller().orElseThrow());
        assertThat(page.locator("#unavailable")).isHidden();
        assertThat(page.locator("#troubles")).isHidden();

        Locator names = page.locator("#groups tbody th");
        assertThat(names).hasText(SHARDS.subList(0, GROUPS_PER_PAGE).toArray(String[]::new));
        page.getByText("Next").click();
        assertThat(names).hasText(SHARDS.subList(GROUPS_PER_PAGE, SHARD_COUNT).toArray(String[]::new));
    }

    private static void drain(ServedFleet fleet, Page page) {
        Host drained = fleet.host(3);
        List<HostedGroup> moved = drained.groups();
        // Stalls the last move, so that the page shows a drain that is partly done.
        fleet.hold(moved.get(moved.size() - 1).name());
        CompletableFuture<?> drain =
                CompletableFuture.runAsync(() -> fleet.groups().drain(drained.address()));

        Locator operation = page.locator("#operations tbody tr").first();
        assertThat(operation).containsText("drain " + drained.address());
        assertThat(operation).containsText(Pattern.compile("Running.*[1-9]\\d* of " + moved.size()));
        assertThat(operation.locator("progress")).isVisible();
        assertThat(row(page, drained)).containsText("drained");

        fleet.release();
        drain.join();
        assertThat(operation).containsText("Done");
    }

    private static void loseHosts(ServedFleet fleet, Page page) {
        fleet.host(1).close();
        assertThat(page.locator("#unavailable tbody th")).hasText(new String[] {"elsewhere"});
        assertThat(page.locator("#verdict h1")).hasText("1 group cannot serve");
        assertThat(page.locator("#verdict .detail"))
                .hasText("Unreachable: " + fleet.host(1).address() + ".");

        fleet.host(2).close();
        assertThat(page.locator("#verdict h1")).hasText(ALL_GROUPS + " groups cannot serve");
        assertThat(page.locator("#verdict .also")).containsText("The fleet has no controller");
        assertThat(page.locator("#unavailable tbody th"))
                .hasText(SHARDS.subList(0, UNAVAILABLE_GROUPS_SHOWN).toArray(String[]::new));
        assertThat(page.locator("#troubles tbody tr").first()).containsText("pando groups rebuild-fleet");
        assertThat(page.locator("#troubles code:has-text('pando recover')")).hasCount(1);
        assertThat(page.locator("#hosts tbody tr")).hasCount(4);
        assertThat(page.locator("#hosts .trouble")).hasText(new String[] {"unreachable", "unreachable"});
    }

    private static Locator row(Page page, Host host) {
        return page.locator("#hosts tr:has(span:text-is('" + host.address() + "'))");
    }
}
