package dev.pando.http.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.access.Policy;
import dev.pando.http.HttpServer;
import dev.pando.http.ServedMap;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.transport.testing.TestAuthority;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The console of a real member that has an access policy. */
@Tag("browser")
@Tag("real-clock")
@ExtendWith(SharedChromium.class)
final class ConsoleAccessTest {
    private static final String TOKEN = "0123456789abcdef";
    private static final String TOKEN_LINE = "token ann sha256:" + Policy.sha256(TOKEN) + "\n";

    private final Chromium chromium;

    ConsoleAccessTest(Chromium chromium) {
        this.chromium = chromium;
    }

    @Test
    void thePageFollowsItsUsersGrants(@TempDir Path dir) {
        Path policy = TestAuthority.write(dir.resolve("access"), TOKEN_LINE + "grant token:ann write */a-*");
        List<ServedMap> maps = List.of(new ServedMap("b-map"), new ServedMap("a-one"), new ServedMap("a-two"));
        RaftOptions options = Raft.options().ephemeral().accessFile(policy);
        for (ServedMap map : maps) {
            options = map.register(options);
        }
        try (Member member = options.start(":0");
                HttpServer server = HttpServer.options().maps(maps).start(member, ":0");
                Page page = chromium.blank(new Browser.NewContextOptions())) {
            maps.forEach(map -> ReplicatedMap.of(member, map.name()).put("in " + map.name(), "v".getBytes(UTF_8)));
            page.navigate(server.uri().toString());
            page.locator("dialog input").fill(TOKEN);
            page.keyboard().press("Enter");

            // A writer of the maps "a-*" sees only those, and neither the log nor the admin buttons.
            assertThat(page.locator("#keys .key")).hasText("in a-one");
            page.locator("#keys select").selectOption("a-two");
            assertThat(page.locator("#keys .key")).hasText("in a-two");
            assertThat(page.locator("#caller")).containsText("token:ann");
            assertThat(page.locator("#log:visible, #members button:visible")).hasCount(0);
            assertThat(page.content()).doesNotContain("b-map");

            // The open page follows a promotion to administrator.
            TestAuthority.write(policy, TOKEN_LINE + "grant token:ann admin *");
            assertThat(page.locator("#log:visible, #add-member:visible")).hasCount(2);

            // The token stays valid, but has no grant.
            TestAuthority.write(policy, TOKEN_LINE);
            assertThat(page.locator("#verdict")).containsText("lacks the role 'monitor'");
            assertThat(page.locator("#keys")).isHidden();
        }
        chromium.discardErrors("status of 401");
        chromium.discardErrors("status of 403");
        assertThat(chromium.errors()).isEmpty();
    }
}
