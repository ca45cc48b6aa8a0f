package dev.pando.http.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static dev.pando.http.console.ServicePage.DESKTOP_WIDTH;
import static dev.pando.http.console.ServicePage.HEIGHT;
import static dev.pando.http.console.ServicePage.PHONE_WIDTH;
import static dev.pando.http.console.ServicePage.numbers;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ColorScheme;
import dev.pando.http.console.ServedShop.Storage;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The console keeps its place, and its rows match its controls. */
@Tag("browser")
@Tag("real-clock")
@ExtendWith(SharedChromium.class)
final class ConsolePlaceTest {
    private final Chromium chromium;
    private final Page page;
    private final ServicePage console;

    ConsolePlaceTest(Chromium chromium) {
        this.chromium = chromium;
        this.page = chromium.blank(DESKTOP_WIDTH, HEIGHT, ColorScheme.LIGHT);
        this.console = new ServicePage(page);
    }

    @AfterEach
    void checkErrors() {
        chromium.discardErrors("net::ERR_"); // the page polls a server that the test has closed
        assertThat(chromium.errors()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void tableSearchAndPageSurviveAReloadBackAndALink(Storage storage) {
        try (ServedShop served = new ServedShop(storage)) {
            served.placeOrders(1);
            IntStream.rangeClosed(100, 124).forEach(i -> served.restock("" + i, 1));
            page.navigate(served.url());
            console.showTables();
            console.tables().selectOption("stock");
            console.search("1");
            assertThat(console.firstColumn()).hasText(numbers(100, 119));
            console.button("#data", "Next").click();
            assertSecondPageOfStock(console);

            page.reload();
            assertSecondPageOfStock(console);
            assertSecondPageOfStock(new ServicePage(chromium.open(page.url(), PHONE_WIDTH, HEIGHT, ColorScheme.LIGHT)));

            page.goBack();
            assertThat(console.firstColumn()).hasText(numbers(100, 119));
            page.goBack();
            assertThat(console.searchBox()).isEmpty();
            page.goBack();
            assertThat(console.tables()).hasValue("orders");
            assertThat(console.firstColumn()).hasText(numbers(1, 1));
        }
    }

    private static void assertSecondPageOfStock(ServicePage console) {
        assertThat(console.firstColumn()).hasText(numbers(120, 124));
        assertThat(console.tables()).hasValue("stock");
        assertThat(console.searchBox()).hasValue("1");
        assertThat(console.firstColumn().first()).isInViewport();
    }

    @Test
    void typedTextSurvivesAReloadButALinkOmitsTheRequest() {
        try (ServedShop served = new ServedShop(Storage.SQLITE)) {
            page.navigate(served.url());
            console.submit("find-stock", "{\"item\": \"secret\"}");
            console.runSql("SELECT 'a&b #c'");
            console.editor().fill("SELECT 'unfinished");
            assertThat(page).hasURL(Pattern.compile("unfinished"));
            page.locator(".skip").press("Enter");

            page.reload();

            assertThat(console.cells()).hasText("a&b #c");
            assertThat(console.editor()).hasValue("SELECT 'unfinished");
            assertThat(page.locator("#call textarea")).hasValue("{\"item\": \"secret\"}");
            assertThat(page.url()).doesNotContain("secret");
        }
    }

    @Test
    void clearingTheSearchShowsAllRows() {
        try (ServedShop served = new ServedShop(Storage.TABLES)) {
            served.placeOrders(3);
            page.navigate(served.url());
            console.showTables();
            console.search("2");
            assertThat(console.firstColumn()).hasText(numbers(2, 2));

            console.searchBox().clear();

            assertThat(console.firstColumn()).hasText(numbers(1, 3));
        }
    }

    @Test
    void rowsOfOneTableNeverAppearUnderTheNameOfAnother() {
        try (ServedShop served = new ServedShop(Storage.TABLES)) {
            served.placeOrders(21);
            page.navigate(served.url());
            console.showTables();
            assertThat(console.firstColumn()).hasText(numbers(1, 20));

            Route ofOrders = console.hold("**/rows", console.button("#data", "Next")::click);
            Route ofStock = console.hold("**/rows", () -> console.tables().selectOption("stock"));
            page.waitForResponse("**/rows", ofOrders::resume).finished();
            assertThat(console.cells().count()).isZero();

            ofStock.resume();
            assertThat(console.cells()).hasText(new String[] {"tea", "tea", "3"});
        }
    }

    @Test
    void commandRefreshesTheRows() {
        try (ServedShop served = new ServedShop(Storage.SQLITE)) {
            served.restock("tea", 3);
            page.navigate(served.url());
            console.runSql("SELECT available FROM stock");
            assertThat(console.cells()).hasText("3");

            console.submit("restock", "{\"item\": \"tea\", \"count\": 4}");
            console.confirm();

            assertThat(console.cells()).hasText("7");
        }
    }

    @Test
    void turningAPageWhileTheMemberIsDownKeepsTheRowsAndTheFocus() {
        try (ServedShop served = new ServedShop(Storage.TABLES)) {
            served.placeOrders(41);
            page.navigate(served.url());
            console.showTables();
            console.button("#data", "Next").click();
            assertThat(console.firstColumn()).hasText(numbers(21, 40));
            String link = page.url();

            page.context().setOffline(true);
            page.keyboard().press("Enter");

            assertThat(console.note())
                    .hasText("Cannot turn the page. The member is not running, or is unreachable from this browser.");
            assertThat(console.firstColumn()).hasText(numbers(21, 40));
            assertThat(page).hasURL(link);

            page.context().setOffline(false);
            page.keyboard().press("Enter");
            assertThat(console.firstColumn()).hasText(numbers(41, 41));
            assertThat(console.button("#data", "Next")).isFocused();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {DESKTOP_WIDTH, PHONE_WIDTH})
    void newPageStartsInView(int width) {
        try (ServedShop served = new ServedShop(Storage.TABLES)) {
            served.placeOrders(40);
            page.setViewportSize(width, 500);
            page.navigate(served.url());
            console.showTables();
            console.firstColumn().nth(19).scrollIntoViewIfNeeded();

            console.button("#data", "Next").click();

            assertThat(console.firstColumn()).hasText(numbers(21, 40));
            assertThat(console.firstColumn().first()).isInViewport();
        }
    }

    @Test
    void linkWithAnInvalidPageLeadsToTheFirstOne() {
        try (ServedShop served = new ServedShop(Storage.SQLITE)) {
            page.navigate(served.url() + "#sql=SELECT+1&page=x");
            assertThat(console.note())
                    .hasText("Cannot read the rows. The link's page is invalid. Press Previous for the first page.");

            console.button("#data", "Previous").click();

            assertThat(console.cells()).hasText("1");
        }
    }
}
