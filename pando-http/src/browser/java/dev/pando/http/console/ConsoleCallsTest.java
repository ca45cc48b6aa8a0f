package dev.pando.http.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static dev.pando.http.console.ServicePage.DESKTOP_WIDTH;
import static dev.pando.http.console.ServicePage.HEIGHT;
import static dev.pando.http.console.ServicePage.PHONE_WIDTH;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ColorScheme;
import dev.pando.http.console.ServedShop.Storage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the queries and commands of the shop example from the console. */
@Tag("browser")
@Tag("real-clock")
@ExtendWith(SharedChromium.class)
final class ConsoleCallsTest {
    private static final String TEN_TEAS = "{\"item\": \"tea\", \"count\": 10}";

    private final Chromium chromium;
    private final Page page;
    private final ServicePage console;

    ConsoleCallsTest(Chromium chromium) {
        this.chromium = chromium;
        this.page = chromium.blank(DESKTOP_WIDTH, HEIGHT, ColorScheme.LIGHT);
        this.console = new ServicePage(page);
    }

    @AfterEach
    void checkErrors() {
        chromium.discardErrors("net::ERR_"); // the page polls a server that the test has closed
        assertThat(chromium.errors()).isEmpty();
    }

    @Test
    void declaredErrorShowsItsNameAndFields() {
        try (ServedShop served = new ServedShop(Storage.TABLES)) {
            served.restock("tea", 3);
            page.navigate(served.url());

            console.submit("place", "{\"item\": \"tea\", \"count\": 10, \"customer\": \"ann\"}");
            console.confirm();
            assertThat(console.result()).hasText("out-of-stock: Not enough tea is in stock. { \"available\": 3 }");
            assertThat(page.locator("#call .editor button")).isFocused();

            console.submit("find-order", "{\"id\": 7}");
            assertThat(console.result()).hasText("no-such-order: There is no order 7.");

            console.submit("find-stock", "{\"item\": \"\"}");
            assertThat(console.result()).hasText(Pattern.compile("must have 1 to 200 printable characters[^`]*$"));
        }
        chromium.discardErrors("status of 40");
    }

    @Test
    void commandThatIsRunAgainWhileTheFollowersArePausedIsAppliedOnce(@TempDir Path dir) throws IOException {
        try (ServedShop served = new ServedShop(Storage.TABLES, ShopFollowers.OPTIONS.dataDir(dir.resolve("leader")));
                ShopFollowers followers = new ShopFollowers(served.member, dir)) {
            page.navigate(served.url());
            console.submit("restock", TEN_TEAS);
            followers.pause();
            page.waitForRequest("**/restock", console::confirm);
            page.keyboard().press("Escape");

            console.submit("restock", TEN_TEAS.replace(" ", ""));
            String warning = page.locator("dialog").textContent();
            page.waitForRequest("**/restock", console::confirm);
            int focusedButtons = page.locator("dialog [type=submit]:focus").count();
            followers.resume();

            assertThat(page.locator("dialog")).hasCount(0);
            assertThat(served.stockOf("tea")).isEqualTo(10);
            assertThat(warning).contains("still runs, or its outcome is unknown");
            assertThat(focusedButtons).isOne();
            assertThat(page.locator("#call li")).hasCount(0);
        }
    }

    @Test
    void commandWhoseResponseWasLostKeepsItsKeyThroughAReloadAndAFailedRetry() {
        try (ServedShop served = new ServedShop(Storage.SQLITE)) {
            page.navigate(served.url());
            console.submit("restock", TEN_TEAS);
            Route lost = console.hold("**/restock", console::confirm);
            lost.fetch();
            lost.abort();
            assertThat(page.locator("dialog [role=alert]")).containsText("The command may have taken effect.");
            page.reload();
            assertThat(page.locator("#call li code")).hasText("{\"item\":\"tea\",\"count\":10}");

            console.submit("restock", TEN_TEAS.replace("10", "11"));
            assertThat(page.locator("dialog .warning")).containsText("This request differs, so both may take effect.");
            page.keyboard().press("Escape");

            console.submit("restock", TEN_TEAS);
            String overloaded = "{\"type\": \"/problems/overloaded\", \"detail\": \"Busy.\"}";
            FakeMember.fulfil(console.hold("**/restock", console::confirm), 503, "application/json", overloaded);
            assertThat(page.locator("dialog [role=alert]")).containsText("Busy.");
            page.keyboard().press("Escape");

            console.submit("restock", TEN_TEAS);
            console.confirm();
            assertThat(console.result()).hasText("{ \"item\": \"tea\", \"available\": 10 }");

            console.submit("restock", TEN_TEAS);
            assertThat(page.locator("dialog .warning")).isEmpty();
            console.confirm();
            assertThat(console.result()).hasText("{ \"item\": \"tea\", \"available\": 20 }");
        }
        chromium.discardErrors("status of 503");
    }

    @Test
    void commandThatTookEffectAfterItsDialogClosedIsRepeatedOnlyAfterAWarning() {
        try (ServedShop served = new ServedShop(Storage.TABLES)) {
            page.navigate(served.url());
            console.submit("restock", TEN_TEAS);
            Route slow = console.hold("**/restock", console::confirm);
            console.button("dialog", "Close").click();
            slow.resume();
            assertThat(console.result())
                    .hasText("The command “restock” has ended after you closed its dialog."
                            + " { \"item\": \"tea\", \"available\": 10 }");

            console.submit("restock", TEN_TEAS);

            assertThat(page.locator("dialog .warning")).containsText("This applies it a second time.");
        }
    }

    @Test
    void confirmationShowsItsWholeRequestOnAPhone() {
        String json = "{\"item\": \"" + "t".repeat(1_200) + "\",  \"count\": 10}";
        try (ServedShop served = new ServedShop(Storage.TABLES)) {
            page.setViewportSize(PHONE_WIDTH, HEIGHT);
            page.navigate(served.url());

            console.submit("restock", json);

            assertThat(page.locator("dialog").textContent()).contains(json);
            assertThat(page.locator("dialog, dialog pre")
                            .evaluateAll("all => all.map(e => e.scrollWidth - e.clientWidth)"))
                    .isEqualTo(List.of(0, 0));
            assertThat(page.locator("dialog [type=submit]")).isInViewport();
        }
    }

    @ParameterizedTest
    @EnumSource
    void prefilledFormListsOrdersAndAnInvalidTokenIsRejected(Storage storage) {
        try (ServedShop served = new ServedShop(storage)) {
            page.navigate(served.url());
            page.locator("#call select").selectOption("list-orders");

            console.button("#call", "Run query").click();
            assertThat(console.result()).hasText("{ \"items\": [], \"next\": null }");

            console.submit("list-orders", "{\"customer\": \"ann\", \"token\": \"?\"}");
            assertThat(console.result()).containsText("token is invalid");
        }
        chromium.discardErrors("status of 409");
    }

    @ParameterizedTest
    @EnumSource
    void waitingMessagesAndTimersAreListed(Storage storage) {
        try (ServedShop served = new ServedShop(storage)) {
            served.placeOrders(11);
            page.navigate(served.url());
            assertThat(page.locator("#agenda .heading p")).hasText("11 messages are waiting");

            console.button("#agenda", "Show list").click();
            assertThat(page.locator("#agenda [role=status]")).hasText("11 timers and 9 messages, and more follow.");
            assertThat(page.locator("#agenda tbody tr:first-child td:not([data-label=Due])"))
                    .hasText(new String[] {
                        "timer/remind-user1@example.com", "remind", "–", "{\"customer\":\"user1@example.com\"}"
                    });

            console.button("#agenda", "Next").click();
            assertThat(page.locator("#agenda tbody tr:last-child td")).hasText(new String[] {
                "message/emails/11",
                "emails",
                "–",
                "0",
                "{\"to\":\"user11@example.com\",\"text\":\"You ordered 1 x tea.\"}"
            });
        }
    }
}
