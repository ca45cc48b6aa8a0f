package dev.pando.http.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.http.HttpServer;
import dev.pando.http.ServedMap;
import dev.pando.recipes.ReplicatedMap;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The console of a real member that serves a map. */
@Tag("browser")
@Tag("real-clock")
@ExtendWith(SharedChromium.class)
final class ConsoleKeysTest {
    private final Chromium chromium;

    private final ServedMap served = new ServedMap("<i>settings");
    private Member member;
    private HttpServer server;
    private ReplicatedMap map;
    private Page page;

    ConsoleKeysTest(Chromium chromium) {
        this.chromium = chromium;
    }

    @BeforeEach
    void start(@TempDir Path dir) {
        member = served.register(Raft.options().dataDir(dir)).start(":0");
        server = HttpServer.options().map(served).start(member, ":0");
        map = ReplicatedMap.of(member, served.name());
        page = chromium.blank(1280, 900, ColorScheme.LIGHT);
    }

    @AfterEach
    void stop() {
        page.context().close();
        server.close();
        member.close();
        assertThat(chromium.errors()).isEmpty();
    }

    @Test
    void keysReplaceTheRawLogAndFollowChanges() {
        open();
        assertThat(page.locator("#keys h2")).hasText("Keys of <i>settings");
        assertThat(note()).hasText("The map is empty. Add a key with: pando put KEY VALUE");
        assertThat(page.locator("#entries")).isHidden();

        long first = put("colour", "green");
        assertThat(page.locator("#keys tbody tr > *")).hasText(new String[] {"colour", "green", "5 B", "" + first});

        button("colour").focus();
        page.keyboard().press("Enter");
        long second = put("colour", "gold");
        assertThat(page.locator(".viewer pre")).hasText("gold");
        assertThat(page.locator("#keys .version")).hasText("" + second);
        assertThat(button("colour")).isFocused();

        map.remove("colour");
        assertThat(page.locator("#keys tbody tr")).hasCount(0);

        button("Show raw entries").click();
        assertThat(page.locator("#entries .index").first()).hasText("1");
    }

    @Test
    void keysArePagedAndSearchedByPrefix() {
        IntStream.range(10, 55).forEach(i -> put("a&b +%/" + i, ""));
        put("other", "");
        open();

        assertThat(keys()).hasText(numbered(10, 30));
        assertThat(note()).hasText("Keys 1 to 20, and more follow.");
        assertThat(button("Previous")).isDisabled();
        button("Next").click();
        assertThat(keys()).hasText(numbered(30, 50));
        button("Next").click();
        assertThat(note()).hasText("Keys 41 to 46 of 46.");
        assertThat(button("Next")).isDisabled();
        button("Previous").click();
        assertThat(keys()).hasText(numbered(30, 50));

        page.getByPlaceholder("Key prefix").fill("a&b +%/2");
        assertThat(keys()).hasText(numbered(20, 30));
        page.getByPlaceholder("Key prefix").fill("<b>");
        assertThat(note()).hasText("No key starts with “<b>”.");
    }

    @Test
    void prefixAndPageSurviveAReloadAFailedTurnAndBack() {
        IntStream.range(10, 55).forEach(i -> put("a&b +%/" + i, ""));
        put("A", "");
        open();
        page.getByPlaceholder("Key prefix").pressSequentially("a&b");
        assertThat(keys()).hasText(numbered(10, 30));
        button("Next").click();
        assertThat(keys()).hasText(numbered(30, 50));

        page.reload();
        assertThat(note()).hasText("Keys 21 to 40, and more follow.");
        assertThat(page.getByPlaceholder("Key prefix")).hasValue("a&b");

        page.context().setOffline(true);
        button("Next").click();
        assertThat(note()).containsText("Cannot turn the page.");
        assertThat(keys()).hasText(numbered(30, 50));
        page.context().setOffline(false);

        page.goBack();
        assertThat(keys()).hasText(numbered(10, 30));
        page.goBack();
        assertThat(keys().first()).hasText("A");
        assertThat(page.getByPlaceholder("Key prefix")).isEmpty();
        chromium.discardErrors("ERR_INTERNET_DISCONNECTED");
    }

    @Test
    void focusStaysInTheSectionWhenItsKeyIsRemoved() {
        put("colour", "green");
        open();
        button("colour").focus();

        map.remove("colour");

        assertThat(page.locator("#keys")).isFocused();
    }

    @Test
    void valuesAreShownAsTextJsonOrHexAndStayText() {
        put("<img src=x>\u202e", "<script>one</script>\n\ttwo\u202e");
        put("json", "{\"id\":12345678901234567890,\"2\":[ ],\"1\":[\"a,\\\":{\"]}");
        map.put("png", new byte[] {(byte) 0x89, 'P', 'N', 'G', 0});
        put("very long", "x".repeat(70_000));
        open();

        assertThat(keys()).hasText(new String[] {"<img src=x>\\u202e", "json", "png", "very long"});
        keys().all().forEach(Locator::click);
        assertThat(page.locator(".viewer pre").allTextContents())
                .containsExactly(
                        "<script>one</script>\n\ttwo\\u202e",
                        """
                        {
                          "id": 12345678901234567890,
                          "2": [ ],
                          "1": [
                            "a,\\":{"
                          ]
                        }""",
                        "0000  89 50 4e 47 00" + " ".repeat(35) + ".PNG.",
                        "x".repeat(65_536));
        assertThat(page.locator(".viewer").last()).containsText("Only the start is shown");
        button("Show all").click();
        assertThat(page.locator(".viewer pre").last().textContent()).isEqualTo("x".repeat(70_000));
        assertThat(page.locator(".viewer pre").last()).isFocused();
        assertThat(page.locator("#keys img, #keys script")).hasCount(0);

        Locator json = page.locator(".viewer").nth(1);
        json.getByLabel("JSON").focus();
        page.keyboard().press("ArrowRight");
        assertThat(json.locator("pre")).containsText("{\"id\":12345678901234567890,\"2\"");

        page.setViewportSize(390, 844);
        page.waitForFunction("() => document.documentElement.scrollWidth === 390");
    }

    @Test
    void aReadOnlyTokenShowsKeysButDisablesActionsUntilTheFullTokenIsGiven() {
        put("colour", "green");
        String full = "f".repeat(16);
        String read = "r".repeat(16);
        server.close();
        server = HttpServer.options().map(served).token(full).readToken(read).start(member, ":0");
        page.addInitScript("sessionStorage.setItem('pando-token', '" + read + "')");
        open();

        assertThat(keys()).hasText("colour");
        assertThat(page.locator("#read-only")).isVisible();
        assertThat(page.locator("#members-note")).hasText("Actions are unavailable with a read-only token.");
        Locator remove = page.locator("[data-order=remove]");
        assertThat(remove).isDisabled();
        assertThat(remove).hasAccessibleDescription("Actions are unavailable with a read-only token.");

        button("Token").click();
        page.keyboard().type(full);
        page.keyboard().press("Enter");
        assertThat(page.locator("#read-only")).isHidden();
        assertThat(remove).hasAccessibleDescription("This member is the only voter.");
    }

    private void open() {
        page.navigate(server.uri().toString());
    }

    private long put(String key, String value) {
        return map.put(key, value.getBytes(UTF_8));
    }

    private static String[] numbered(int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> "a&b +%/" + i).toArray(String[]::new);
    }

    private Locator keys() {
        return page.locator("#keys .key");
    }

    private Locator note() {
        return page.locator("#keys [role=status]");
    }

    private Locator button(String name) {
        return page.getByRole(
                AriaRole.BUTTON, new Page.GetByRoleOptions().setName(name).setExact(true));
    }
}
