package dev.pando.http.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static dev.pando.http.console.FakeMember.member;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.WaitUntilState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the console shows rare cluster states and untrusted log content. */
@Tag("browser")
@Tag("real-clock")
@ExtendWith(SharedChromium.class)
final class ConsoleStatesTest {
    /** Sums the page's cumulative layout shift, which users notice from 0.1 upward, and lists the moved elements. */
    private static final String COUNT_SHIFTS = """
            window.shifted = 0;
            window.moved = [];
            new PerformanceObserver((list) => list.getEntries().forEach((shift) => {
              window.shifted += shift.value;
              window.moved.push(...shift.sources.map(({ node }) => node?.id || node?.nodeName));
            })).observe({ type: "layout-shift", buffered: true });""";

    private static final String AWAIT_PAINT =
            "new Promise((painted) => requestAnimationFrame(() => requestAnimationFrame(painted)))";

    private final Chromium chromium;
    private Page page;

    ConsoleStatesTest(Chromium chromium) {
        this.chromium = chromium;
    }

    @BeforeEach
    void openPage() {
        page = chromium.blank(1280, 900, ColorScheme.LIGHT);
    }

    @AfterEach
    void closePageAndAssertNoErrors() {
        page.navigate("about:blank"); // stops the polling before the context closes
        page.context().close();
        assertThat(chromium.errors()).isEmpty();
    }

    @Test
    void healthyClusterShowsItsLeaderAndFaultTolerance() {
        open(threeVoters());

        assertThat(verdict()).hasText("The cluster is healthy");
        assertThat(page.locator("#verdict"))
                .containsText(":10001 is the leader in term 7. Any one of the 3 voters can fail.");
        assertThat(page.locator("#grove svg"))
                .hasAttribute("aria-label", ":10001 leading; :10002 following; :10003 following");
    }

    @Test
    void unresponsiveMemberIsNamedWithTheRemedy() {
        FakeMember member =
                FakeMember.of(member(1, "leader", "ok"), member(2, "voter", "ok"), member(3, "voter", "unreachable"));
        member.overrideStatus("{\"spareVoters\": 0}");

        open(member);

        assertThat(verdict()).hasText(":10003 is unresponsive");
        assertThat(page.locator("#verdict"))
                .containsText(
                        "The member has not responded for 12 s. The other members are still working. If one more voter fails, appends will"
                                + " be blocked. Restart it with its data");
    }

    @Test
    void layoutDoesNotMoveDuringAFailover() {
        FakeMember member = threeVoters();
        page.addInitScript(COUNT_SHIFTS);
        open(member);
        assertThat(verdict()).hasText("The cluster is healthy");

        member.overrideStatus("{\"leader\": null, \"canCommit\": false, \"spareVoters\": 0}");
        assertThat(verdict()).hasText("No leader: appends are blocked");
        member.members(member(1, "leader", "ok"), member(2, "voter", "ok"), member(3, "voter", "unreachable"));
        member.overrideStatus("{\"spareVoters\": 0}");
        assertThat(verdict()).hasText(":10003 is unresponsive");
        member.members(member(1, "leader", "ok"), member(2, "voter", "ok"), member(3, "voter", "ok"));
        assertThat(verdict()).hasText("The cluster is healthy");

        assertLayoutDidNotMove();
    }

    /** A slow network or a busy CPU pauses the parser. Here, a script does so until the browser has painted. */
    @Test
    void layoutDoesNotMoveWhenThePageArrivesInParts() throws IOException {
        String pauseAt = "<section id=\"charts\"";
        String html = Files.readString(Path.of("src/main/resources/dev/pando/http/console/index.html"))
                .replace(pauseAt, "<script id=pause src=/pause.js></script>" + pauseAt);
        List<Route> paused = new ArrayList<>();
        threeVoters().serve(page);
        page.route(FakeMember.URL, route -> FakeMember.fulfil(route, 200, "text/html", html));
        page.route("**/pause.js", paused::add);
        page.addInitScript(COUNT_SHIFTS);

        page.navigate(FakeMember.URL, new Page.NavigateOptions().setWaitUntil(WaitUntilState.COMMIT));
        page.waitForCondition(() -> !paused.isEmpty());
        assertThat(page.locator("#pause")).isAttached();
        page.evaluate(AWAIT_PAINT);
        FakeMember.fulfil(paused.get(0), 200, "text/javascript", "");

        assertThat(verdict()).hasText("The cluster is healthy");
        assertThat(verdict()).isVisible();
        assertLayoutDidNotMove();
    }

    private void assertLayoutDidNotMove() {
        page.evaluate(AWAIT_PAINT);
        assertThat(((Number) page.evaluate("window.shifted")).doubleValue())
                .as("layout shift of %s", page.evaluate("window.moved"))
                .isLessThan(0.01);
    }

    @Test
    void aVoterWithAFullDiskIsNoSpare() {
        FakeMember member =
                FakeMember.of(member(1, "leader", "ok"), member(2, "voter", "ok"), member(3, "voter", "disk-full"));
        member.overrideStatus("{\"spareVoters\": 0}");

        open(member);

        assertThat(verdict()).hasText(":10003 has a full disk");
        assertThat(page.locator("#verdict .detail")).hasText("If one more voter fails, appends will be blocked.");
        assertThat(page.locator("#grove svg"))
                .hasAttribute("aria-label", ":10001 leading; :10002 following; :10003 disk full");
    }

    @Test
    void leaderThatTheFollowerCannotReachIsNotShownAsLeading() {
        FakeMember member =
                FakeMember.of(member(1, "leader", "unknown"), member(2, "voter", "ok"), member(3, "voter", "unknown"));
        member.overrideStatus("{\"canCommit\": false, \"spareVoters\": 0}");

        open(member);

        assertThat(verdict()).hasText("No leader: appends are blocked");
        assertThat(page.locator("#grove [data-role=leader]")).hasCount(0);
        assertThat(page.locator("#grove svg"))
                .hasAttribute("aria-label", ":10001 unknown; :10002 no leader; :10003 unknown");
    }

    @Test
    void aHaltOnAnotherFollowerIsNamed() {
        open(FakeMember.of(member(1, "leader", "ok"), member(2, "voter", "ok"), member(3, "voter", "halted")));

        assertThat(verdict()).hasText("A state machine has halted on :10003");
    }

    @Test
    void alarmIsShownAsTextWithItsCommand() {
        FakeMember member =
                FakeMember.of(member(1, "leader", "ok"), member(2, "voter", "replaying"), member(3, "voter", "ok"));
        member.overrideStatus("""
                {"alarms": [{"kind": "disputed", "members": [], "message": "The results of '<b>seats' differ.",
                             "command": "pando replace-state MEMBER --yes --via :10001"}]}
                """);

        open(member);

        assertThat(verdict()).hasText("Alarm: the members' results differ");
        assertThat(page.locator("#verdict .detail")).hasText("The results of '<b>seats' differ.");
        assertThat(page.locator("#verdict")).containsText("run: pando replace-state MEMBER --yes --via :10001");
        assertThat(page.locator("#grove svg"))
                .hasAttribute("aria-label", ":10001 leading; :10002 replaying; :10003 following");
    }

    @Test
    void ongoingFailureIsShownAsTextWithItsMember() {
        FakeMember member =
                FakeMember.of(member(1, "leader", "ok"), member(2, "voter", "ok"), member(3, "voter", "ok"));
        member.overrideStatus("""
                {"failures": [{"kind": "snapshot", "member": "%s", "message": "A <b>bug."}]}
                """.formatted(FakeMember.LEADER));

        open(member);

        assertThat(verdict()).hasText("A snapshot has failed on :10001");
        assertThat(page.locator("#verdict .detail")).hasText("A <b>bug.");
    }

    @ParameterizedTest
    @CsvSource({"archive, An archive", "outbox, An outbox", "handler, A handler", "novelty, A novelty"})
    void failureOfAnyKindIsShown(String kind, String subject) {
        FakeMember member =
                FakeMember.of(member(1, "leader", "ok"), member(2, "voter", "ok"), member(3, "voter", "ok"));
        member.overrideStatus("""
                {"failures": [{"kind": "%s", "member": "%s", "message": "The cause."}]}
                """.formatted(kind, FakeMember.LEADER));

        open(member);

        assertThat(verdict()).hasText(subject + " has failed on :10001");
    }

    @ParameterizedTest
    @CsvSource({"0, The archive is up to date.", "42000, The archive is 42 s behind."})
    void summaryShowsTheArchivesLag(long lagMs, String sentence) {
        FakeMember member =
                FakeMember.of(member(1, "leader", "ok"), member(2, "voter", "ok"), member(3, "voter", "ok"));
        member.overrideStatus("""
                {"vitals": {"storage": {"firstIndex": 1, "logBytes": 1}, "waiting": {}, "appends": {"commit": {}},
                            "writes": {"sync": {}}, "archive": {"lastIndex": 5, "lagMs": %d}}}
                """.formatted(lagMs));

        open(member);

        assertThat(page.locator("#verdict")).containsText(sentence);
    }

    @Test
    void lostQuorumTakesPrecedenceOverAHalt() {
        FakeMember member = FakeMember.of(
                member(1, "leader", "ok"), member(2, "voter", "unreachable"), member(3, "voter", "unreachable"));
        member.overrideStatus(
                "{\"canCommit\": false, \"machines\": {\"haltedIndex\": 9, \"trouble\": \"no such seat\"}}");

        open(member);

        assertThat(verdict()).hasText("No quorum: appends are blocked");
        assertThat(page.locator("#verdict"))
                .containsText("2 of the 3 voters must respond. Unresponsive: :10002, :10003.");
        assertThat(page.locator("#verdict .also")).hasText("Also: A state machine has halted on :10001.");
    }

    @Test
    void stateMachinesAreListedAndTheJoinCommandNamesTheMap() {
        FakeMember member = threeVoters();
        member.overrideStatus("""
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
    void haltedStateMachineIsShownWithItsCause() {
        FakeMember member = threeVoters();
        member.overrideStatus("{\"machines\": {\"haltedIndex\": 9, \"trouble\": \"no such seat\"}}");

        open(member);

        assertThat(verdict()).hasText("A state machine has halted on :10001");
        assertThat(page.locator("#verdict .detail")).hasText("At entry 9: no such seat");
    }

    @Test
    void markupInPayloadsAndAddressesIsShownAsText() {
        String markup = "<img src=x onerror=alert(1)>";
        FakeMember member = FakeMember.of(
                member(FakeMember.LEADER, markup + ":1", "leader", "ok"),
                member("b".repeat(32), "\"><script>alert(1)</script>:1", "voter", "ok"));
        member.payload(markup + "\u202e\u0007");

        open(member);

        assertThat(page.locator("#entries .payload").first()).containsText(markup + "\\u202e\u2407");
        assertThat(page.locator("tbody .address").first()).containsText("<script>alert(1)</script>");
        assertThat(page.locator("img")).hasCount(1);
        assertThat(page.locator("script")).hasCount(2);
    }

    @Test
    void fastGrowingLogShowsGapsAndABoundedNumberOfRows() {
        FakeMember member = threeVoters();
        member.growPerStatus(100_000);

        open(member);

        Locator gaps = page.locator("#entries .gap");
        assertThat(gaps.nth(1)).isVisible();
        assertThat(page.locator("#entries tbody tr").count()).isBetween(200, 300);
    }

    @Test
    void theLogHasColumnHeadingsThatStayInViewAndARawLogHasNoKeys() {
        open(threeVoters());

        assertThat(page.locator("#entries .index").last()).hasText("1,000");
        page.locator("#entries").scrollIntoViewIfNeeded();
        Locator headings = page.locator("#entries").getByRole(AriaRole.COLUMNHEADER);
        assertThat(headings).hasText(new String[] {"Index", "Term", "Payload"});
        assertThat(headings.first()).isInViewport();
        assertThat(page.locator("#keys")).isHidden();
    }

    @Test
    void theLogStartsAtItsFirstRetainedEntry() {
        FakeMember member = threeVoters();
        member.overrideStatus("""
                {"vitals": {"storage": {"firstIndex": 990, "logBytes": 1}, "waiting": {},
                            "appends": {"count": 0, "commit": {}}, "writes": {"sync": {}}}}""");
        open(member);

        assertThat(page.locator("#entries .index").first()).hasText("990");
    }

    @Test
    void failedKeyListingShowsTheReason() {
        FakeMember member = threeVoters();
        member.overrideStatus("{\"map\": \"seats\"}");
        open(member);

        assertThat(page.locator("#keys [role=status]")).hasText("Cannot read the keys. The map is restoring.");

        member.overrideStatus("{\"canCommit\": false}");
        assertThat(page.locator("#keys [role=status]"))
                .hasText("Cannot read the keys. The cluster has no leader with a quorum.");
        page.navigate("about:blank");
        chromium.discardErrors("503");
    }

    @Test
    void removingLooksDestructiveAndAnUnavailableActionLooksDisabledAndSaysWhy() {
        FakeMember member =
                FakeMember.of(member(1, "leader", "ok"), member(2, "voter", "ok"), member(3, "voter", "unreachable"));
        open(member);

        assertThat(button("Remove: :10003")).isEnabled();
        assertThat(button("Remove: :10003")).hasCSS("color", "rgb(187, 45, 31)");
        assertThat(button("Demote: :10003")).hasCSS("color", "rgb(24, 33, 27)");
        assertThat(button("Remove: :10002")).isDisabled();
        assertThat(button("Remove: :10002")).hasCSS("color", "rgb(131, 143, 134)");
        assertThat(button("Remove: :10002")).hasCSS("border-top-style", "dashed");
        String quorum = "Too few of the other voters respond to form a quorum without this one.";
        assertThat(reasons())
                .containsExactly(
                        "Make leader: :10001: This member is already the leader.",
                        "Demote: :10001: " + quorum,
                        "Remove: :10001: " + quorum,
                        "Demote: :10002: " + quorum,
                        "Remove: :10002: " + quorum,
                        "Make leader: :10003: An unresponsive member cannot become the leader.");

        button("Remove: :10002").focus();
        page.keyboard().press("Enter");
        assertThat(page.locator("#news")).hasText(quorum);
        assertThat(page.getByRole(AriaRole.DIALOG)).hasCount(0);
        assertThat(member.adminRequests()).isEmpty();
    }

    @Test
    void theOnlyVoterLearnersAndReplicasHaveFewerActions() {
        open(FakeMember.of(member(1, "leader", "ok"), member(2, "learner", "ok"), member(3, "replica", "unreachable")));

        assertThat(button("Remove: :10003")).isEnabled();
        assertThat(reasons())
                .containsExactly(
                        "Make leader: :10001: This member is already the leader.",
                        "Demote: :10001: This member is the only voter.",
                        "Remove: :10001: This member is the only voter.",
                        "Make leader: :10002: Only a voter can become the leader.",
                        "Promote: :10002: A learner becomes a voter by itself once it has caught up.",
                        "Make leader: :10003: Only a voter can become the leader.",
                        "Promote: :10003: An unresponsive member cannot become a voter.");
    }

    @Test
    void withoutALeaderNoActionIsAvailable() {
        FakeMember member = FakeMember.of(member(2, "voter", "ok"), member(3, "voter", "unknown"));
        member.overrideStatus("{\"leader\": null, \"canCommit\": false}");
        open(member);

        assertThat(page.locator("#members-note")).hasText("Actions are unavailable without a leader.");
        assertThat(reasons()).hasSize(6).allMatch(reason -> reason.endsWith("without a leader."));
    }

    /** Returns the name and the description of each disabled button in the table of members. */
    private List<String> reasons() {
        return page
                .locator("#members")
                .getByRole(AriaRole.BUTTON, new Locator.GetByRoleOptions().setDisabled(true))
                .all()
                .stream()
                .map(button -> button.getAttribute("aria-label") + ": " + button.getAttribute("title"))
                .toList();
    }

    @Test
    void theJoinCommandIsCompleteAndFollowsTheTypedHost() {
        FakeMember member = FakeMember.of(
                member("b".repeat(32), "db1:7000", "voter", "unreachable"),
                member(FakeMember.LEADER, "db2:7000", "leader", "ok"),
                member("d".repeat(32), "db3:7000", "voter", "ok"));
        member.overrideStatus("{\"joinFlags\": [\"--max-entry\", \"4MiB\", \"--tls-dir\", \"tls\"]}");
        open(member);
        String rest = " --via db2:7000,db3:7000,db1:7000 --max-entry 4MiB --tls-dir tls";

        button("Add a member").click();
        Locator command = page.locator("dialog code");
        assertThat(command)
                .hasText("pando join --listen :7000 --advertise NEW-HOST:7000 --data pando-data/7000" + rest);
        page.keyboard().type("db4");
        assertThat(command).hasText("pando join --listen :7000 --advertise db4:7000 --data pando-data/7000" + rest);
        assertThat(page.getByRole(AriaRole.DIALOG)).containsText("First run “pando certs db4”");
        page.getByLabel("Address of the new member").fill(" [fd00::4]:7001 ");
        assertThat(command)
                .hasText("pando join --listen '[::]:7001' --advertise '[fd00::4]:7001' --data pando-data/7001" + rest);
    }

    @Test
    void aClusterWithPeersGetsTheSameRunCommandWithTheNewAddress() {
        FakeMember member = FakeMember.of(
                member(FakeMember.LEADER, "db1:7000", "leader", "ok"),
                member("b".repeat(32), "db2:7000", "voter", "ok"),
                member("d".repeat(32), "db3:7000", "voter", "ok"));
        member.overrideStatus("{\"peers\": [\"db1:7000\", \"db2:7000\"], \"joinFlags\": [\"--tls-dir\", \"tls\"]}");
        open(member);

        button("Add a member").click();
        page.keyboard().type("db4");

        assertThat(page.locator("dialog code"))
                .hasText("pando run --peers db1:7000,db2:7000 --advertise db4:7000 --tls-dir tls");
    }

    @Test
    void theLeaderIsNotBehindItself() {
        open(threeVoters());

        assertThat(page.locator("#members [data-label=Behind]")).hasText(new String[] {"–", "10", "10"});
    }

    @Test
    void aShellReadsTheJoinCommandAsTheIntendedArguments() throws IOException {
        FakeMember member = threeVoters();
        member.overrideStatus("""
                {"joinFlags": ["--tls-ca", "my certs/*.crt", "--tls-name", "a\\nb"],
                 "machines": {"details": [{"name": "-it's $HOME", "kind": "pando/map", "state": "running"}]}}
                """);
        open(member);

        button("Add a member").click();
        String script = "pando() { printf '%s|' \"$@\"; }; "
                + page.locator("dialog code").textContent();
        Process shell = new ProcessBuilder("bash", "-c", script).start();

        assertThat(new String(shell.getInputStream().readAllBytes(), UTF_8))
                .isEqualTo("join|--listen|127.0.0.1:10004|--data|pando-data/10004"
                        + "|--via|127.0.0.1:10001,127.0.0.1:10002,127.0.0.1:10003|--map=-it's $HOME"
                        + "|--tls-ca|my certs/*.crt|--tls-name|a\nb|");
    }

    @Test
    void membersComeBeforeTheDiagramAndTheChartsOnAPhoneOnly() {
        open(threeVoters());
        assertThat(verdict()).hasText("The cluster is healthy");
        String fromTheTop = """
                ["members", "grove", "charts", "log"]
                  .sort((a, b) => document.getElementById(a).offsetTop - document.getElementById(b).offsetTop).join()""";

        assertThat(page.evaluate(fromTheTop)).isEqualTo("grove,charts,members,log");
        page.setViewportSize(390, 844);
        page.waitForFunction("() => innerWidth === 390");
        assertThat(page.evaluate(fromTheTop)).isEqualTo("members,grove,charts,log");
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
    void removalWorksByKeyboardAndShowsItsEffectOnTheQuorum() {
        FakeMember member = threeVoters();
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
        assertThat(member.adminRequests()).isEmpty();

        page.keyboard().press("Enter");
        page.keyboard().press("Tab");
        page.keyboard().press("Enter");
        assertThat(page.locator("#news")).hasText(":10003 was removed.");
        assertThat(member.adminRequests()).isEqualTo(List.of("DELETE /members/" + "3".repeat(32) + " null"));
    }

    @Test
    void theTokenIsAskedForAndAWrongOneIsReported() {
        FakeMember member = threeVoters();
        member.token("correct horse battery");
        open(member);

        assertThat(verdict()).hasText("This member requires a token");
        page.keyboard().type("a wrong one");
        page.keyboard().press("Enter");
        assertThat(page.locator("dialog [role=alert]")).hasText("The token was not accepted. It is missing or wrong.");
        page.locator("dialog input").fill("“quoted”");
        page.keyboard().press("Enter");
        assertThat(page.locator("dialog [role=alert]"))
                .hasText("The token was not accepted. It has characters that no token can have.");
        page.keyboard().type("correct horse battery");
        page.keyboard().press("Enter");

        assertThat(verdict()).hasText("The cluster is healthy");
        chromium.discardErrors("401");
    }

    @Test
    void aLateRejectionOfAnEarlierRequestKeepsTheNewToken() {
        FakeMember member = threeVoters();
        member.token("correct horse battery");
        open(member);
        assertThat(verdict()).hasText("This member requires a token");
        List<Route> held = new ArrayList<>();
        page.route("**/status*", held::add, new Page.RouteOptions().setTimes(1));
        page.waitForCondition(() -> !held.isEmpty());

        page.keyboard().type("correct horse battery");
        page.keyboard().press("Enter");
        page.waitForRequest(
                request -> request.url().contains("/status"),
                () -> FakeMember.fulfil(held.get(0), 401, "application/problem+json", "{}"));

        assertThat(page.evaluate("sessionStorage.getItem('pando-token')")).isEqualTo("correct horse battery");
        assertThat(verdict()).hasText("The cluster is healthy");
        chromium.discardErrors("401");
    }

    @Test
    void pageFitsAPhoneAndFollowsTheDarkColourScheme() {
        page.setViewportSize(390, 844);
        page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(ColorScheme.DARK));
        open(FakeMember.of(
                member(1, "leader", "ok"),
                member("b".repeat(32), "a-very-long-name-of-a-host.in-a-long-domain.example.com:10240", "voter", "ok"),
                member(3, "replica", "ok")));

        assertThat(verdict()).hasText("The cluster is healthy");
        assertThat(page.evaluate("document.documentElement.scrollWidth")).isEqualTo(390);
        assertThat(page.evaluate("getComputedStyle(document.body).backgroundColor"))
                .isEqualTo("rgb(16, 21, 17)");
    }

    private static FakeMember threeVoters() {
        return FakeMember.of(member(1, "leader", "ok"), member(2, "voter", "ok"), member(3, "voter", "ok"));
    }

    private void open(FakeMember member) {
        member.serve(page);
        page.navigate(FakeMember.URL);
    }

    private Locator verdict() {
        return page.locator("#verdict h1");
    }

    private Locator button(String name) {
        return page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName(name));
    }
}
