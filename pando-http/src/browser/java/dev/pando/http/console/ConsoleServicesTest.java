package dev.pando.http.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.http.Bank;
import dev.pando.http.HttpServer;
import dev.pando.jdbc.PandoDataSource;
import dev.pando.jdbc.PandoDriver;
import dev.pando.service.Command;
import dev.pando.service.Service;
import dev.pando.service.Table;
import dev.pando.service.Tables;
import dev.pando.sqlite.Sqlite;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests the console's views of a service in Chromium. */
@Tag("browser")
@Tag("real-clock")
@ExtendWith(SharedChromium.class)
final class ConsoleServicesTest {
    private final Chromium chromium;
    private final Page page;
    private final ServicePage console;

    ConsoleServicesTest(Chromium chromium) {
        this.chromium = chromium;
        this.page = chromium.blank(new Browser.NewContextOptions());
        this.console = new ServicePage(page);
    }

    @AfterEach
    void checkErrors() {
        chromium.discardErrors("status of 400");
        assertThat(chromium.errors()).isEmpty();
    }

    private void assertCells(String selector, String... texts) {
        assertThat(page.locator(selector)).hasText(texts);
    }

    @Test
    void requestsShowTheirCallsAndTheLatestFailure() {
        try (ServedBank served = new ServedBank()) {
            page.navigate(served.server.uri().toString());

            String withdrawals = "#service tr[data-key=withdraw] > :not(:last-child)";
            assertCells(withdrawals, "withdraw", "command", "3", "1", "1");
            assertThat(page.locator("#service li")).containsText("ArithmeticException");

            served.bank.submit(new Bank.Withdraw("ann", 1));
            assertCells(withdrawals, "withdraw", "command", "4", "1", "1");
            page.context().close();
        }
    }

    @Test
    void rowsArePagedAndKeepTheirTextAndDigits() {
        try (ServedBank served = new ServedBank()) {
            served.bank.submit(new Bank.Deposit("<img src=x>\n", Long.MAX_VALUE));
            IntStream.range(10, 28).forEach(i -> served.bank.submit(new Bank.Deposit("z" + i, i)));
            page.navigate(served.server.uri().toString());

            console.showTables();

            assertCells("#data tbody tr:first-child td", "<img src=x>␊", "9223372036854775807");
            assertThat(page.locator("#data .editor")).isHidden();
            page.locator("#data .pager button").last().click();
            assertCells("#data tbody td", "z27", "27");

            page.locator("#data .pager button").first().click();
            assertThat(page.locator("#data tbody tr")).hasCount(20);
            page.locator("#data [name=prefix]").fill("bo");
            page.locator("#data [name=prefix]").press("Enter");
            assertCells("#data tbody td", "bob", "75");
            page.context().close();
        }
    }

    @Test
    void sqlReadsButCannotWrite() {
        Service service = Service.named("notes").query("balance", Bank.Balance.class);
        Sqlite database = Sqlite.schema("CREATE TABLE notes (text TEXT); INSERT INTO notes VALUES ('<b>hi</b>');");
        try (Member member = service.transactional(database)
                        .onQuery(Bank.Balance.class, (db, query) -> 0L)
                        .register(Raft.options())
                        .ephemeral()
                        .start(":0");
                HttpServer server = HttpServer.start(member, ":0", service)) {
            page.navigate(server.uri().toString());

            console.runSql("DELETE FROM notes");
            assertThat(page.locator("#data [role=status]")).hasClass("trouble");
            console.runSql("SELECT text AS '<i>' -- a comment\nFROM notes");
            assertCells("#data th, #data td", "<i>", "<b>hi</b>");
            page.getByText("Schema").click();
            assertThat(page.locator("#data pre")).hasText("CREATE TABLE notes (text TEXT);");
            page.context().close();
        }
    }

    @Test
    void writeLockShowsItsHolder(@TempDir Path dir) throws SQLException {
        try (PandoDataSource source = new PandoDataSource("jdbc:pando:" + dir + "?lease=10m");
                Member member = PandoDriver.start(source.getUrl(), Raft.options());
                HttpServer server = HttpServer.start(member, ":0", PandoDriver.service());
                Connection db = source.getConnection()) {
            db.setAutoCommit(false);
            db.createStatement().execute("CREATE TABLE notes (text)");
            page.navigate(server.uri().toString());
            assertThat(page.locator("#service .write-lock"))
                    .containsText(member.self().address() + " has held the write lock for");

            db.commit();

            assertThat(page.locator("#service .write-lock")).hasText("No transaction holds the write lock.");
            page.context().close();
        }
    }

    record Note(@JsonProperty("<b>text</b>") String text, long id) {}

    record Save(Note note) implements Command<Note> {}

    @Test
    void commandNeedsConfirmationAndItsRecordBecomesColumnsOfText() {
        Table<Long, Note> notes = Table.of("notes", Long.class, Note.class);
        Service service = Service.named("notes").command("save", Save.class);
        try (Member member = service.transactional(Tables.onHeap(notes))
                        .onCommand(Save.class, (tx, save) -> tx.update(notes, save.note.id, save.note, same -> same))
                        .register(Raft.options())
                        .ephemeral()
                        .start(":0");
                HttpServer server = HttpServer.start(member, ":0", service)) {
            page.navigate(server.uri().toString());
            assertThat(page.locator("#call textarea")).hasValue(Pattern.compile("\"id\": 0"));
            page.locator("#call textarea")
                    .fill("{\"note\": {\"<b>text</b>\": \"<img src=x>\", \"id\": 9007199254740993}}");
            page.locator("#call button").click();
            page.locator("dialog").getByText("Cancel").click();
            console.showTables();
            assertThat(page.locator("#data [role=status]")).hasText("0 rows.");

            page.locator("#call button").click();
            page.locator("dialog [type=submit]").click();
            assertThat(page.locator("#call output")).containsText("\"<img src=x>\", \"id\": 9007199254740993");

            assertCells("#data th", "key", "<b>text</b>", "id");
            assertCells("#data td", "9007199254740993", "<img src=x>", "9007199254740993");
            page.context().close();
        }
    }

    @Test
    void readerCanRunOnlyQueries() {
        Service service = Bank.named("bank");
        try (Member member = Bank.handlersOf(service)
                        .register(Raft.options())
                        .ephemeral()
                        .start(":0");
                HttpServer server = HttpServer.options()
                        .services(service)
                        .readToken("a-token-that-only-reads")
                        .start(member, ":0")) {
            page.addInitScript("sessionStorage.setItem('pando-token', 'a-token-that-only-reads')");
            page.navigate(server.uri().toString());

            page.locator("#call button").click();

            assertThat(page.locator("#call output")).hasText("0");
            assertThat(page.locator("#call option[value=deposit]")).hasCount(0);
            assertThat(page.locator("#data")).isHidden();
            page.context().close();
        }
    }

    @Test
    void eachServiceShowsOnlyItsOwnRowsAndSurvivesAReload() {
        Service bank = Bank.named("bank");
        Service other = Bank.named("other");
        try (Member member = Bank.handlersOf(other)
                        .register(Bank.handlersOf(bank).register(Raft.options()))
                        .ephemeral()
                        .start(":0");
                HttpServer server = HttpServer.options().services(bank, other).start(member, ":0")) {
            bank.of(member).submit(new Bank.Deposit("ann", 1));
            other.of(member).submit(new Bank.Deposit("bob", 2));
            page.navigate(server.uri().toString());
            console.showTables();
            assertCells("#data td", "ann", "1");

            page.locator("#service select").selectOption("other");
            assertThat(console.cells().count()).isZero();
            console.showTables();
            assertCells("#data td", "bob", "2");
            page.reload();
            assertCells("#data td", "bob", "2");

            page.goBack();
            page.goBack();
            assertCells("#data td", "ann", "1");
            page.context().close();
        }
    }
}
