package dev.pando.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Fleet;
import dev.pando.GroupListing;
import dev.pando.PandoClient;
import dev.pando.Trouble;
import dev.pando.cli.Main;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.PandoFacade;
import dev.pando.lab.process.Await;
import dev.pando.testsupport.RealClock;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs every shell line of the two pages on fleets, in order, in this process. Only ports, directories and the election
 * timeout differ. The test interprets four kinds of lines: an assignment, the start of a host in the background, the
 * stop of hosts, and any other {@code pando} command.
 *
 * <p>A command must exit with 0, unless its comment ends in "exits with 1". The comment "prints WORD" states its
 * output. Before a line with the comment "repeat until ...", the test waits for the fleet to settle. Before a line with
 * the comment "the loss", it also waits until the metadata group has all its voters.
 */
@Tag("slow")
@Tag("real-clock")
final class GroupsPageTest {
    private static final Pattern ASSIGNMENT = Pattern.compile("(?:export )?(\\w+)=(\\S+)");
    private static final Pattern START = Pattern.compile("(bin/pando host .*) & (\\w+)=\\$!");
    private static final Pattern STOP = Pattern.compile("kill (.*); wait \\1");
    private static final Pattern PORT = Pattern.compile(":102\\d\\d");

    /** A fleet waits for ten election timeouts each time that it replaces a voter. */
    private static final Duration SETTLE_TIMEOUT =
            RealClock.ELECTION_TIMEOUT.multipliedBy(20).plus(RealClock.TIMEOUT);

    @TempDir
    private Path folder;

    private final Map<String, String> variables =
            new HashMap<>(Map.of("PANDO_ELECTION_TIMEOUT", RealClock.ELECTION_TIMEOUT.toMillis() + "ms"));

    private final Map<String, String> ports = new HashMap<>();
    /** The running hosts, by the shell variable in which the page keeps their process id. */
    private final Map<String, RunningHost> hosts = new HashMap<>();

    private final StringBuilder transcript = new StringBuilder();

    /** A host on a thread of its own. Closing its input stops it. */
    private record RunningHost(Pipe input, CompletableFuture<Integer> exitCode) {}

    @AfterEach
    void stopHosts() throws IOException {
        stop(List.copyOf(hosts.keySet()));
    }

    @Test
    @Timeout(600)
    void allCommandsWorkFromTopToBottom() {
        runPage("docs/operations/groups.md");

        GroupListing listing = list();
        assertThat(listing.hosts()).hasSize(5);
        assertThat(listing.groups())
                .hasSize(5)
                .allMatch(group -> group.canServe() && group.replicas().size() == 3);
    }

    @Test
    @Timeout(600)
    void theRunbookEndsInAHealthyFleetThatKeepsItsOrphan() {
        runPage("docs/operations/fleet-recovery.md");

        assertThat(list().troubles()).map(Trouble::kind).containsExactly(Trouble.Kind.ORPHAN);
        assertThat(transcript)
                .contains(
                        "[no-metadata-quorum]", "[group-down] orders: The group has no quorum.", "[group-lost] notes");
    }

    private void runPage(String name) {
        List<String> lines = Documentation.PAGES.stream()
                .filter(page -> page.name().equals(name))
                .flatMap(page -> page.snippets().stream())
                .filter(snippet -> snippet.language().equals("sh"))
                .flatMap(snippet -> snippet.text().lines())
                .toList();
        for (String line : withUnusedPorts(lines)) {
            transcript.append("$ ").append(line).append('\n');
            String[] parts = line.split(" +# ", 2);
            String command = parts[0];
            String comment = parts.length > 1 ? parts[1] : "";
            try {
                run(command, comment);
            } catch (Exception | AssertionError e) {
                throw new AssertionError("The last of these lines failed:\n" + transcript, e);
            }
        }
        assertThat(transcript).doesNotContain("recovered 0 group", "nothing was changed\n", "_fleet");
    }

    /** Replaces each port of the page with an unused one, which is the same in every line. */
    private List<String> withUnusedPorts(List<String> lines) {
        List<String> replaced = new ArrayList<>();
        for (String line : lines) {
            replaced.add(PORT.matcher(line).replaceAll(port -> replacementFor(port.group())));
        }
        return replaced;
    }

    private String replacementFor(String documentedPort) {
        return ports.computeIfAbsent(documentedPort, unused -> unusedPort());
    }

    private String unusedPort() {
        String port = ":" + Scene.freePort();
        return ports.containsValue(port) ? unusedPort() : port;
    }

    private void run(String command, String comment) throws Exception {
        Matcher assignment = ASSIGNMENT.matcher(command);
        Matcher start = START.matcher(command);
        Matcher stop = STOP.matcher(command);
        if (comment.startsWith("repeat until")) {
            Await.until(() -> "the fleet has settled: " + list(), SETTLE_TIMEOUT, () -> isSettled(list()));
        } else if (comment.equals("the loss")) {
            Await.until(() -> "the fleet has its voters: " + list(), SETTLE_TIMEOUT, () -> hasAllVoters(list()));
        }
        if (assignment.matches()) {
            variables.put(assignment.group(1), assignment.group(2));
        } else if (start.matches()) {
            RunningHost host = start(start.group(1));
            hosts.put("$" + start.group(2), host);
        } else if (stop.matches()) {
            stop(List.of(stop.group(1).split(" ")));
        } else {
            ByteArrayOutputStream output = new ByteArrayOutputStream();
            int exitCode = execute(command, InputStream.nullInputStream(), output);
            transcript.append(output.toString(UTF_8));
            assertThat(exitCode).isEqualTo(comment.endsWith("exits with 1") ? 1 : 0);
            if (comment.matches("prints \\w+")) {
                assertThat("prints " + output.toString(UTF_8).strip()).isEqualTo(comment);
            }
        }
    }

    private GroupListing list() {
        try (PandoClient client = PandoClient.connect(variables.get("PANDO_VIA"))) {
            return client.groups().list();
        }
    }

    private boolean isSettled(GroupListing listing) {
        List<Fleet.HostState> ok = listing
                .fleet()
                .filter(fleet -> fleet.controller().isPresent())
                .stream()
                .flatMap(fleet -> fleet.hosts().stream())
                .filter(host -> host.condition().equals("ok"))
                .toList();
        return ok.size() == hosts.size()
                && listing.troubles().stream()
                        .map(Trouble::kind)
                        .noneMatch(kind -> kind == Trouble.Kind.GROUP_DOWN || kind == Trouble.Kind.RECOVERY_PENDING);
    }

    private boolean hasAllVoters(GroupListing listing) {
        long voters = listing.fleet().orElseThrow().hosts().stream()
                .filter(Fleet.HostState::isVoter)
                .count();
        int expectedVoters = hosts.size() < 5 ? 3 : 5;
        return isSettled(listing) && voters == expectedVoters;
    }

    private String orphanId() {
        return list().groups().stream()
                .filter(GroupListing.Group::isOrphan)
                .flatMap(group -> group.cluster().stream())
                .findFirst()
                .orElseThrow()
                .toString();
    }

    private RunningHost start(String command) throws Exception {
        Pipe input = Pipe.open();
        CompletableFuture<Void> printed = new CompletableFuture<>();
        ByteArrayOutputStream output = new ByteArrayOutputStream() {
            @Override
            public void flush() {
                printed.complete(null);
            }
        };
        CompletableFuture<Integer> exitCode = CompletableFuture.supplyAsync(
                () -> execute(command + " --exit-with-stdin", Channels.newInputStream(input.source()), output),
                task -> new Thread(task, "host").start());
        CompletableFuture.anyOf(printed, exitCode).get();
        assertThat(output.toString(UTF_8)).startsWith("host listens");
        return new RunningHost(input, exitCode);
    }

    private void stop(List<String> names) throws IOException {
        List<RunningHost> stopping = names.stream().map(hosts::get).toList();
        names.forEach(hosts::remove);
        for (RunningHost host : stopping) {
            host.input().sink().close();
        }
        for (RunningHost host : stopping) {
            assertThat(host.exitCode().join()).isZero();
            host.input().source().close();
        }
    }

    /** Replaces a variable, the placeholder for the orphan's cluster id, or a relative path. */
    private String expand(String word) {
        String value = word.startsWith("$") ? variables.get(word.substring(1)) : word;
        if (value.equals("ID")) {
            return orphanId();
        }
        boolean isPath = value.matches("h\\d|backups.*");
        return isPath ? folder.resolve(value).toString() : value;
    }

    private int execute(String command, InputStream input, ByteArrayOutputStream output) {
        assertThat(command).startsWith("bin/pando ");
        String[] arguments =
                Stream.of(command.split(" ")).skip(1).map(this::expand).toArray(String[]::new);
        PrintStream stream = new PrintStream(output, false, UTF_8);
        return Main.commandLine(new CliContext(PandoFacade.PANDO, input, stream, stream, false, Map.copyOf(variables)))
                .execute(arguments);
    }
}
