package dev.pando.http.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static dev.pando.http.console.ServicePage.DESKTOP_WIDTH;
import static dev.pando.http.console.ServicePage.HEIGHT;
import static dev.pando.http.console.ServicePage.PHONE_WIDTH;
import static dev.pando.http.console.ServicePage.numbers;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.http.HttpServer;
import dev.pando.http.console.ServedShop.Storage;
import dev.pando.service.Command;
import dev.pando.service.Service;
import dev.pando.service.Table;
import dev.pando.service.Tables;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The console shows and finds what is stored. */
@Tag("browser")
@Tag("real-clock")
@ExtendWith(SharedChromium.class)
final class ConsoleValuesTest {
    private static final String FAMILY = "👨\u200d👩\u200d👧 🧑🏽\u200d💻 🏳️\u200d🌈";
    private static final String PERSIAN = "می\u200cخواهم";

    record Note(String title, String text, long number) {}

    record Save(Note note) implements Command<Void> {}

    private final Chromium chromium;
    private final Page page;
    private final ServicePage console;

    ConsoleValuesTest(Chromium chromium) {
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
    void logSearchFindsTextAmongOtherBytesAndSurvivesAReload(Storage storage) {
        try (ServedShop served = new ServedShop(storage)) {
            served.placeOrders(3);
            page.navigate(served.url());
            console.button("#log", "Show raw entries").click();

            searchLog("USER2@example.com");
            assertThat(page.locator("#log-note")).containsText("1 entry found");
            page.reload();

            page.locator("#entries .payload").click();
            assertThat(page.locator("#entries .payload")).containsText("user2@example.com");
            searchLog("#1234");
            assertThat(page.locator("#log-note")).containsText("The log ends at entry");
        }
    }

    private void searchLog(String text) {
        page.locator("#search input").fill(text);
        page.keyboard().press("Enter");
    }

    @Test
    void textReadsAsItIsStoredAndOtherValuesDifferFromIt() {
        try (ServedShop served = new ServedShop(Storage.SQLITE)) {
            page.navigate(served.url());

            console.runSql("SELECT '" + FAMILY + "', '" + PERSIAN + "', ' a   b ', 'ad' || char(8205) || 'min',"
                    + " NULL, 'null', '', 7, '7', x'00ff'");

            assertThat(console.note()).hasText("1 row.");
            assertThat(console.cells().allInnerTexts())
                    .containsExactly(FAMILY, PERSIAN, " a   b ", "ad\\u200dmin", "NULL", "null", "", "7", "7", "00 ff");
            assertThat(console.cells().evaluateAll("cells => cells.map(cell => cell.dataset.kind).join(' ')"))
                    .isEqualTo("text text text text missing text text number text binary");
            assertThat(console.cells().nth(4).locator("bdi")).hasCSS("font-style", "italic");
        }
    }

    @Test
    void longValueOfSqlCanBeReadWhole() {
        try (ServedShop served = new ServedShop(Storage.SQLITE)) {
            page.navigate(served.url());
            console.runSql("SELECT hex(zeroblob(49999)) || 'yz' AS text");
            Locator open = console.button("#data", "Open 100,000 characters");

            open.click();

            assertThat(page.locator("dialog pre").textContent()).isEqualTo("0".repeat(99_998) + "yz");
            page.keyboard().press("Escape");
            assertThat(open).isFocused();
        }
    }

    @Test
    void recordWithALongValueKeepsItsColumns() {
        String text = "word ".repeat(7_999) + "last.";
        Table<Long, Note> notes = Table.of("notes", Long.class, Note.class);
        Service service = Service.named("notes").command("save", Save.class);
        try (Member member = service.transactional(Tables.onHeap(notes))
                        .onVoidCommand(Save.class, (tx, save) -> tx.put(notes, save.note.number, save.note))
                        .register(Raft.options())
                        .ephemeral()
                        .start(":0");
                HttpServer server = HttpServer.start(member, ":0", service)) {
            service.of(member).submit(new Save(new Note("short", "text", 1)));
            service.of(member).submit(new Save(new Note("long", text, 2)));
            page.navigate(server.uri().toString());

            console.showTables();

            assertThat(page.locator("#data .stored"))
                    .hasText(new String[] {"1", "short", "text", "1", "2", "long", "word ".repeat(20) + "…", "2"});
            console.button("#data", "Open 40,000 characters").click();
            assertThat(page.locator("dialog pre").textContent()).isEqualTo(text);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {DESKTOP_WIDTH, PHONE_WIDTH})
    void wideAndLongResultHasPagesHeadingsAndUnbrokenNumbers(int width) {
        String columns = IntStream.rangeClosed(2, 21)
                .mapToObj(column -> ", i + 1234567890123456789 AS column" + column)
                .collect(Collectors.joining());
        try (ServedShop served = new ServedShop(Storage.SQLITE)) {
            page.setViewportSize(width, HEIGHT);
            page.navigate(served.url());

            console.runSql(
                    "WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 300) SELECT i" + columns + " FROM n");
            assertThat(console.note()).hasText("Rows 1 to 100, and more follow.");
            console.button("#data", "Next").click();
            assertThat(console.firstColumn()).hasText(numbers(101, 200));
            console.button("#data", "Next").click();
            assertThat(console.note()).hasText("Rows 201 to 300 of 300.");

            Locator last = console.cells().last();
            last.scrollIntoViewIfNeeded();
            assertThat(last).hasText("1234567890123457089");
            assertThat(last.locator("bdi").evaluate("value => value.offsetHeight < 25"))
                    .isEqualTo(true);
            assertThat(last).hasAttribute("data-label", "column21");
            if (width == DESKTOP_WIDTH) {
                assertThat(page.locator("#data th").last()).isInViewport();
            }
            assertThat(page.evaluate("document.documentElement.scrollWidth")).isEqualTo(width);

            console.button("#data", "Previous").click();
            assertThat(console.firstColumn()).hasText(numbers(101, 200));
        }
    }

    @ParameterizedTest
    @EnumSource
    void exampleOfTheSearchBoxFindsARowInEachTable(Storage storage) {
        try (ServedShop served = new ServedShop(storage)) {
            served.placeOrders(2);
            page.navigate(served.url());
            console.showTables();
            assertExampleFindsARow("1");

            console.tables().selectOption("stock");
            assertExampleFindsARow("tea");
        }
    }

    record Seat(String row, int number) {}

    @Test
    void exampleOfAKeyWithSeveralPartsFindsItsRow() {
        Table<Seat, String> seats = Table.of("seats", Seat.class, String.class);
        Service service = Service.named("seats").command("save", Save.class);
        try (Member member = service.transactional(Tables.onHeap(seats))
                        .onVoidCommand(Save.class, (tx, save) -> tx.put(seats, new Seat("ann", 7), save.note.text))
                        .register(Raft.options())
                        .ephemeral()
                        .start(":0");
                HttpServer server = HttpServer.start(member, ":0", service)) {
            service.of(member).submit(new Save(new Note("", "taken", 1)));
            page.navigate(server.uri().toString());

            console.showTables();

            assertExampleFindsARow("[\"ann\",7]");
        }
    }

    private void assertExampleFindsARow(String example) {
        assertThat(console.firstColumn().first()).hasText(example);
        assertThat(console.searchBox().getAttribute("placeholder")).endsWith(", such as " + example);
        console.search(example);
        assertThat(console.note()).hasText("1 row found for “" + example + "”.");
    }
}
