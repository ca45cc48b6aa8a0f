package dev.pando.http.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.http.Bank;
import dev.pando.http.HttpOptions;
import dev.pando.http.HttpServer;
import dev.pando.service.Service;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the console in Chromium, through a real nginx that compresses and has a path prefix. */
@Tag("browser")
@Tag("real-clock")
@ExtendWith(SharedChromium.class)
final class ConsoleBehindProxyTest {
    private static final Service BANK = Bank.named("bank");

    private final Chromium chromium;
    private final Page page;

    @TempDir
    Path dir;

    ConsoleBehindProxyTest(Chromium chromium) {
        this.chromium = chromium;
        this.page = chromium.blank(new Browser.NewContextOptions());
    }

    @AfterEach
    void checkErrors() {
        chromium.discardErrors("status of 403");
        assertThat(chromium.errors()).isEmpty();
    }

    private static Member startBank() {
        Member member =
                Bank.handlersOf(BANK).register(Raft.options()).ephemeral().start(":0");
        BANK.of(member).submit(new Bank.Deposit("ann", 120));
        return member;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void consoleShowsTheDataUnderItsPublicUrl(boolean passesHost) throws IOException {
        try (Nginx nginx = new Nginx(dir);
                Member member = startBank();
                HttpServer server = HttpServer.options()
                        .services(BANK)
                        .publicUrl(nginx.url())
                        .start(member, ":0")) {
            nginx.start(server.uri(), passesHost);
            page.navigate(nginx.url().replaceFirst("/$", ""));

            page.getByText("Show tables").click();

            assertThat(page.locator("#data tbody td")).hasText(new String[] {"ann", "120"});
            page.context().close();
        }
    }

    @Test
    void pageNamesTheSettingIfTheProxyIsUndeclared() throws IOException {
        try (Nginx nginx = new Nginx(dir);
                Member member = startBank();
                HttpServer server = HttpServer.start(member, ":0", BANK)) {
            nginx.start(server.uri(), /* passesHost= */ false);
            page.navigate(nginx.url());

            page.getByText("Show tables").click();

            assertThat(page.locator("#data [role=status]")).containsText("--http-public-url");
            page.context().close();
        }
    }

    @Test
    void linksBetweenAHostAndItsGroupsKeepThePrefix() throws IOException {
        try (Nginx nginx = new Nginx(dir);
                ServedFleet fleet = new ServedFleet(Files.createDirectory(dir.resolve("hosts")), "a")) {
            fleet.host(0).start("orders");
            nginx.start(URI.create(fleet.url()), /* passesHost= */ false);
            page.navigate(nginx.url());

            page.locator("#groups a", new Page.LocatorOptions().setHasText("orders"))
                    .click();
            assertThat(page.locator("#member-rows tr")).hasCount(1);
            assertThat(page).hasURL(nginx.url() + "groups/orders/");
            page.locator("#group a").click();

            assertThat(page).hasURL(nginx.url());
            page.context().close();
        }
    }

    @Test
    void pageOfAnAllowedOriginCallsAService() throws IOException {
        try (Nginx nginx = new Nginx(dir);
                Member member = startBank()) {
            HttpOptions options = HttpServer.options().services(BANK).token("a-token-of-the-test");
            try (HttpServer server = options.allowedOrigins(
                            URI.create(nginx.url()).resolve("/").toString())
                    .start(member, ":0")) {
                nginx.start(server.uri(), /* passesHost= */ true);
                page.navigate(
                        nginx.url().replace("pando/", "")); // any page of that origin, without the console's policy

                Object reply = page.evaluate(
                        """
                    (url) => fetch(url, {
                      method: "POST",
                      headers: { "Content-Type": "application/json", Authorization: "Bearer a-token-of-the-test", "Idempotency-Key": "k" },
                      body: '{"account": "ann", "amount": 5}',
                    }).then((response) => response.text())
                    """,
                        server.uri().resolve("/services/bank/commands/deposit").toString());

                assertThat(reply).isEqualTo("125");
                page.context().close();
                chromium.discardErrors("status of 404");
            }
        }
    }
}
