package dev.pando.http.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static dev.pando.http.console.MadeUpMember.member;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the console makes of states that a cluster is seldom in, and of what strangers put into its log. */
@Timeout(120)
@Tag("browser")
final class ConsoleStatesTest {
    private static Chromium chromium;

    @BeforeAll
    static void start() {
        chromium = new Chromium();
    }

    @AfterAll
    static void stop() {
        chromium.close();
    }

    private Page page;

    @BeforeEach
    void openPage() {
        page = chromium.blank(1280, 900, ColorScheme.LIGHT);
    }

    @AfterEach
    void nothingIsComplainedOf() {
        page.navigate("about:blank"); // it asks every second, and must not while it closes
        page.context().close();
        assertThat(chromium.complaints()).isEmpty();
    }

    @Test
    void allIsWell() {
        open(threeVoters());

        assertThat(verdict()).hasText("The cluster is healthy");
        assertThat(page.locator("#verdict"))
                .containsText(":10001 is the leader in term 7. Any one of the 3 voters can fail.");
        assertThat(page.locator("#grove svg"))
                .hasAttribute("aria-label", ":10001 leading; :10002 following; :10003 following");
    }

    @Test
    void aSilentMemberIsNamedWithWhatToDo() {
        MadeUpMember member =
                MadeUpMember.of(member(1, "leader", "ok"), member(2, "voter", "ok"), member(3, "voter", "unreachable"));
        member.says("{\"spareVoters\": 0}");

        open(member);

        assertThat(verdict()).hasText(":10003 is unresponsive");
        assertThat(page.locator("#verdict"))
                .containsText(
                        "The member has not responded for 12 s. The other members are still working. If one more voter fails, appends will"
                                + " be blocked. Restart it with its data");
    }

    @Test
    void aVoterWithAFullDiskIsNoSpare() {
        MadeUpMember member =
                MadeUpMember.of(member(1, "leader", "ok"), member(2, "voter", "ok"), member(3, "voter", "disk-full"));
        member.says("{\"spareVoters\": 0}");

        open(member);

        assertThat(verdict()).hasText(":10003 has a full disk");
        assertThat(page.locator("#verdict .detail")).hasText("If one more voter fails, appends will be blocked.");
        assertThat(page.locator("#grove svg"))
                .hasAttribute("aria-label", ":10001 leading; :10002 following; :10003 disk full");
    }

    @Test
    void aLeaderThatAFollowerNoLongerHearsIsNotShownAsLeading() {
        MadeUpMember member = MadeUpMember.of(
                member(1, "leader", "unknown"), member(2, "voter", "ok"), member(3, "voter", "unknown"));
        member.says("{\"canCommit\": false, \"spareVoters\": 0}");

        open(member);

        assertThat(verdict()).hasText("No leader: appends are blocked");
        assertThat(page.locator("#grove [data-role=leader]")).hasCount(0);
        assertThat(page.locator("#grove svg"))
                .hasAttribute("aria-label", ":10001 unknown; :10002 no leader; :10003 unknown");
    }

    @Test
    void aHaltOnAnotherFollowerIsNamed() {
        open(MadeUpMember.of(member(1, "leader", "ok"), member(2, "voter", "ok"), member(3, "voter", "halted")));

        assertThat(verdict()).hasText("A state machine has halted on :10003");
    }

    @Test
    void noQuorumComesBeforeAllElse() {
        MadeUpMember member = MadeUpMember.of(
                member(1, "leader", "ok"), member(2, "voter", "unreachable"), member(3, "voter", "unreachable"));
        member.says("{\"canCommit\": false, \"machines\": {\"haltedIndex\": 9, \"trouble\": \"no such seat\"}}");

        open(member);

        assertThat(verdict()).hasText("No quorum: appends are blocked");
        assertThat(page.locator("#verdict"))
                .containsText("2 of the 3 voters must respond. Unresponsive: :10002, :10003.");
        assertThat(page.locator("#verdict .also")).hasText("Also: A state machine has halted on :10001.");
    }

    @Test
    void stateMachinesAreListedAndTheJoinCommandNamesTheMap() {
        MadeUpMember member = threeVoters();
        member.says("""
                {"machines": {"haltedIndex": 9, "trouble": "no such seat", "details": [
                  {"name": "<b>seats", "kind": "pando/map", "state": "halted", "haltedIndex": 9,
                   "trouble": "no such seat", "skipCommand": "pando skip 9 --via :10001"}]}}
                """);

        open(member);

        assertThat(verdict()).hasText("State machine '<b>seats' has halted on :10001");
        assertThat(page.locator("#machines tbody tr > *")).hasText(new String[] {
            "<b>seats", "pando/map", "halted at entry 9: no such seat", "pando skip 9 --via :10001"
        });
        page.locator("#add-member").click();
        assertThat(page.locator("dialog code")).containsText(" --map '<b>seats'");
    }

    @Test
    void stoppedMachinesAreToldWithTheirTrouble() {
        MadeUpMember member = threeVoters();
        member.says("{\"machines\": {\"haltedIndex\": 9, \"trouble\": \"no such seat\"}}");

        open(member);

        assertThat(verdict()).hasText("A state machine has halted on :10001");
        assertThat(page.locator("#verdict .detail")).hasText("At entry 9: no such seat");
    }

    @Test
    void whatStrangersWriteStaysText() {
        String markup = "<img src=x onerror=alert(1)>";
        MadeUpMember member = MadeUpMember.of(
                member(MadeUpMember.LEADER, markup + ":1", "leader", "ok"),
                member("b".repeat(32), "\"><script>alert(1)</script>:1", "voter", "ok"));
        member.payload(markup + "\u202e\u0007");

        open(member);

        assertThat(page.locator("#entries .payload").first()).containsText(markup + "\\u202e\u2407");
        assertThat(page.locator("tbody .address").first()).containsText("<script>alert(1)</script>");
        assertThat(page.locator("img")).hasCount(1);
        assertThat(page.locator("script")).hasCount(2);
    }

    @Test
    void aLogThatGrowsFastDoesNotDrownThePage() {
        MadeUpMember member = threeVoters();
        member.grows(100_000);

        open(member);

        Locator gaps = page.locator("#entries .gap");
        assertThat(gaps.nth(1)).isVisible();
        assertThat(page.locator("#entries li").count()).isBetween(200, 300);
    }

    @Test
    void aSearchFindsTextBytesAndIndexes() {
        open(threeVoters());

        search("PAYLOAD 77");
        assertThat(page.locator("#log-note"))
                .hasText("11 entries found, newest first. Searched all 1,000 entries still in the log.");
        assertThat(page.locator("#entries .index").first()).hasText("779");

        search("0x20 37 37 38");
        assertThat(page.locator("#entries .payload")).hasText(new String[] {"a payload 778"});

        search("#500");
        assertThat(page.locator("#entries .index").first()).hasText("500");

        page.getByText("Hex").click();
        assertThat(page.locator("#entries .payload").first()).hasText("61 20 70 61 79 6c 6f 61 64 20 35 30 30");
    }

    private void search(String wanted) {
        page.getByRole(AriaRole.SEARCHBOX).fill(wanted);
        page.keyboard().press("Enter");
    }

    @Test
    void removingAskedByKeyboardTellsWhatItDoesToTheQuorum() {
        MadeUpMember member = threeVoters();
        open(member);

        button("Remove: :10003").focus();
        page.keyboard().press("Enter");
        Locator dialog = page.getByRole(AriaRole.DIALOG);
        assertThat(dialog).hasAccessibleName("Remove :10003 from the cluster?");
        assertThat(dialog)
                .containsText(
                        "The number of voters changes from 3 to 2. The cluster then cannot tolerate another voter failure.");

        page.keyboard().press("Escape");
        assertThat(dialog).hasCount(0);
        assertThat(button("Remove: :10003")).isFocused();
        assertThat(member.orders()).isEmpty();

        page.keyboard().press("Enter");
        page.keyboard().press("Tab");
        page.keyboard().press("Enter");
        assertThat(page.locator("#news")).hasText(":10003 was removed.");
        assertThat(member.orders()).isEqualTo(List.of("DELETE /members/" + "3".repeat(32) + " null"));
    }

    @Test
    void theTokenIsAskedForAndSent() {
        MadeUpMember member = threeVoters();
        member.token("correct horse battery");
        open(member);

        assertThat(verdict()).hasText("This member requires a token");
        page.keyboard().type("a wrong one");
        page.keyboard().press("Enter");
        assertThat(page.getByRole(AriaRole.DIALOG)).hasCount(1);
        page.keyboard().type("correct horse battery");
        page.keyboard().press("Enter");

        assertThat(verdict()).hasText("The cluster is healthy");
        chromium.forgive("401");
    }

    @Test
    void onAPhoneNothingIsWiderThanTheScreenAndDarkIsDark() {
        page.setViewportSize(390, 844);
        page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(ColorScheme.DARK));
        open(MadeUpMember.of(
                member(1, "leader", "ok"),
                member("b".repeat(32), "a-very-long-name-of-a-host.in-a-long-domain.example.com:10240", "voter", "ok"),
                member(3, "replica", "ok")));

        assertThat(verdict()).hasText("The cluster is healthy");
        assertThat(page.evaluate("document.documentElement.scrollWidth")).isEqualTo(390);
        assertThat(page.evaluate("getComputedStyle(document.body).backgroundColor"))
                .isEqualTo("rgb(16, 21, 17)");
    }

    private static MadeUpMember threeVoters() {
        return MadeUpMember.of(member(1, "leader", "ok"), member(2, "voter", "ok"), member(3, "voter", "ok"));
    }

    private void open(MadeUpMember member) {
        member.serve(page);
        page.navigate(MadeUpMember.URL);
    }

    private Locator verdict() {
        return page.locator("#verdict h1");
    }

    private Locator button(String name) {
        return page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName(name));
    }
}
