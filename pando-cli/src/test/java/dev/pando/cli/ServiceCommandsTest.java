package dev.pando.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Member;
import dev.pando.NotDoneException;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.PandoFacade;
import dev.pando.service.Command;
import dev.pando.service.Outbox;
import dev.pando.service.Query;
import dev.pando.service.Service;
import dev.pando.service.Table;
import dev.pando.service.Tables;
import dev.pando.service.tools.AgendaRequests;
import dev.pando.service.tools.RemoteService;
import dev.pando.testsupport.ReservedPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Uses a transactional service and one on the heap through the CLI. Single quotes stand for double ones in JSON. */
@Tag("real-clock")
@Tag("extended")
final class ServiceCommandsTest {
    record Vote(String choice, int count) implements Command<Integer> {}

    record Votes(String choice) implements Query<Integer> {}

    record Reset() implements Command<Void> {}

    static final class TooMany extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public final int most = 10;

        TooMany() {
            super("Too many votes.");
        }
    }

    static final class Total {
        int votes;
    }

    private static final Table<String, Integer> TALLY = Table.of("tally", String.class, Integer.class);
    private static final String TWO_TEAS = "{'choice': 'tea', 'count': 2}";

    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path dir;

    private final Cli cli = new Cli(PandoFacade.PANDO);
    private final String address = ports.address();
    private Member member;

    private static Service declare(String name) {
        return Service.named(name)
                .command("vote", Vote.class)
                .command("reset", Reset.class)
                .query("votes", Votes.class)
                .error("too-many", TooMany.class);
    }

    private static int checked(Vote vote) {
        if (vote.count() > 10) {
            throw new TooMany();
        }
        return vote.count() * vote.count() / vote.count();
    }

    @BeforeEach
    void start() throws IOException {
        startGranting("admin");
    }

    private void startGranting(String role) throws IOException {
        RaftOptions options = declare("poll")
                .transactional(Tables.onHeap(TALLY))
                .onCommand(Vote.class, (tx, vote) -> tx.update(TALLY, vote.choice(), 0, n -> n + checked(vote)))
                .onVoidCommand(Reset.class, (tx, reset) -> {
                    tx.remove(TALLY, "tea");
                    tx.schedule("first", Instant.parse("2999-01-01T00:00:00Z"), new Vote("tea", 1));
                    tx.schedule("second", Instant.parse("2999-01-02T00:00:00Z"), new Reset());
                })
                .onQuery(
                        Votes.class,
                        (tx, query) -> tx.get(TALLY, query.choice()).orElseThrow())
                .register(Raft.options());
        member = declare("total")
                .onHeap(Total::new)
                .onCommand(Vote.class, (total, vote) -> total.votes += checked(vote))
                .onVoidCommand(Reset.class, (total, reset) -> total.votes = 0)
                .onQuery(Votes.class, (total, query) -> total.votes)
                .register(options)
                .dataDir(dir.resolve("data"))
                .accessFile(Files.writeString(dir.resolve("access"), "grant anonymous " + role + " *\n"))
                .peers(address)
                .run(address);
    }

    @AfterEach
    void stop() {
        member.close();
    }

    private int run(String... words) {
        Stream<String> quoted = Stream.of(words).map(word -> word.replace('\'', '"'));
        return cli.run(Stream.concat(quoted, Stream.of("--via", member.self().address()))
                .toArray(String[]::new));
    }

    private String output(String... words) {
        assertThat(run(words)).as(cli.err()).isZero();
        return cli.out().strip().replace('"', '\'');
    }

    @Test
    void agendaListsRetriesAndDropsWaitingWork() {
        output("call", "poll", "reset");

        assertThat(output("agenda", "poll").lines())
                .containsExactly(
                        "timer/first  vote  2999-01-01T00:00:00Z  {'choice':'tea','count':1}",
                        "timer/second  reset  2999-01-02T00:00:00Z  {}");
        assertThat(output("agenda", "poll", "retry", "--json")).isEqualTo("{'retried':true}");
        assertThat(output("agenda", "poll", "drop", "--outbox", "vote")).isEqualTo("dropped 0");
        assertThat(output("agenda", "poll", "drop", "--command", "vote")).isEqualTo("dropped 1");
        assertThat(run("agenda", "poll", "drop", "timer/first", "timer/second")).isOne();
        assertThat(cli.err()).contains("1 of the keys");
        assertThat(output("agenda", "poll")).isEmpty();
    }

    @Test
    void droppingAnOrderedOutboxDeliversNoneOfItsMessages() {
        Outbox<Integer> outbox = Outbox.of("ledger", Integer.class).strictlyOrdered();
        Service ledger = Service.named("ledger").command("reset", Reset.class);
        Set<Integer> attempted = ConcurrentHashMap.newKeySet();
        RaftOptions options = ledger.transactional(Tables.onHeap())
                .onVoidCommand(
                        Reset.class, (tx, reset) -> IntStream.range(0, 350).forEach(i -> tx.send(outbox, i)))
                .onOutbox(outbox, (id, number) -> {
                    attempted.add(number);
                    if (number == 0) {
                        throw new IOException("It is down.");
                    }
                })
                .register(Raft.options());
        member.close();
        member = options.ephemeral().start("127.0.0.1:0");
        ledger.of(member).submit(new Reset());

        assertThat(output("agenda", "ledger", "drop", "--outbox", "ledger")).isEqualTo("dropped 350");
        assertThat(attempted).isSubsetOf(0);
    }

    @Test
    void agendaRejectsMistakes() {
        assertThat(run("agenda", "poll", "drop")).isEqualTo(2);
        assertThat(run("agenda", "poll", "drop", "first")).isEqualTo(2);
        assertThat(cli.err()).contains("timer/ID");
        assertThat(run("agenda", "total", "retry")).isEqualTo(2);
        assertThat(cli.err()).contains("is not transactional");
    }

    @Test
    void operatorsCommandDoesNotHaltAServiceOnTheHeap() {
        try (PandoClient client = PandoClient.connect(member.self().address())) {
            assertThatThrownBy(() -> new RemoteService(client, "total").submit(AgendaRequests.retry()))
                    .isInstanceOf(NotDoneException.class);
        }

        assertThat(output("call", "total", "vote", TWO_TEAS)).isEqualTo("2");
    }

    @Test
    void agendaNeedsTheRoleAdmin() throws IOException {
        member.close();
        startGranting("write");

        assertThat(run("agenda", "poll")).isNotZero();
        assertThat(cli.err()).contains("admin");
        try (PandoClient client = PandoClient.connect(member.self().address())) {
            assertThatThrownBy(() -> new RemoteService(client, "poll").submit(AgendaRequests.retry()))
                    .hasMessageContaining("admin");
        }
    }

    @Test
    void callRunsCommandsAndQueriesInBothModes() {
        for (String service : new String[] {"poll", "total"}) {
            assertThat(output("call", service, "vote", TWO_TEAS, "--key", "a")).isEqualTo("2");
            assertThat(output("call", service, "vote", TWO_TEAS, "--key", "a")).isEqualTo("2");
            assertThat(output("call", service, "votes", "{'choice': 'tea'}", "--json"))
                    .isEqualTo("{'result':2}");
            assertThat(output("call", service, "reset")).isEmpty();
        }
    }

    @Test
    void jsonComesFromStandardInputAsAnEditorSavesIt() {
        cli.in(("\ufeff" + TWO_TEAS.replace('\'', '"') + "\r\n").getBytes(UTF_8));

        assertThat(output("call", "poll", "vote", "-")).isEqualTo("2");
    }

    @Test
    void unknownNameListsTheKnownOnes() {
        assertThat(output("call")).isEqualToIgnoringNewLines("polltotal");
        assertThat(run("call", "pol", "vote")).isEqualTo(2);
        assertThat(cli.err()).contains("it runs poll, total");
        assertThat(run("call", "poll", "vot")).isEqualTo(2);
        assertThat(cli.err()).contains("Commands: vote, reset. Queries: votes.");
    }

    @Test
    void badJsonNamesTheField() {
        assertThat(run("call", "poll", "vote", "{'choice': 'tea', 'count': 'two'}"))
                .isEqualTo(2);

        assertThat(cli.err()).contains("count", "integer").doesNotContain("Exception");
    }

    @Test
    void declaredErrorHasItsOwnExitCode() {
        assertThat(run("call", "poll", "vote", TWO_TEAS.replace("2", "11"), "--json"))
                .isEqualTo(14);

        assertThat(cli.out().strip().replace('"', '\''))
                .isEqualTo("{'error':'too-many','message':'Too many votes.','fields':{'most':10}}");
    }

    @Test
    void faultyHandlersShowInTheCallAndInTheList() {
        assertThat(run("call", "poll", "vote", TWO_TEAS.replace("2", "0"))).isOne();
        assertThat(cli.err()).contains("changed nothing", "ArithmeticException");
        assertThat(run("call", "poll", "votes", "{'choice': 'none'}")).isOne();
        assertThat(cli.err()).contains("NoSuchElementException").doesNotContain("unexpected error");

        assertThat(output("call", "poll"))
                .containsPattern("vote +command +1 +0 +1 ")
                .containsPattern("votes +query +1 +0 +1 ")
                .contains("last failure", "ArithmeticException");
    }

    @Test
    void rowsPrintsPagesAndKeepsStoredTextHarmless() {
        output("call", "poll", "vote", TWO_TEAS);
        output("call", "poll", "vote", "{'choice': '\\u001b[2J', 'count': 1}");

        assertThat(output("rows", "poll")).contains("tally");
        assertThat(output("rows", "poll", "tally", "--limit", "1"))
                .contains("\\u001b[2J")
                .doesNotContain("tea");
        String position = cli.err().strip().replaceFirst(".*--after ", "");
        assertThat(output("rows", "poll", "tally", "--after", position, "--json"))
                .contains("'rows':[['tea',2]]", "'more':false");
        output("rows", "poll", "tally", "--after", position);
        String earlier = cli.err().strip().replaceFirst("(?s).*--before ", "");
        assertThat(output("rows", "poll", "tally", "--before", earlier))
                .contains("\\u001b[2J")
                .doesNotContain("tea");
        assertThat(run("rows", "total")).isEqualTo(2);
        assertThat(run("sql", "poll", "select 1")).isEqualTo(2);
        assertThat(run("rows", "poll", "tally", "--limit", "1001")).isEqualTo(2);
    }

    @Test
    void readerRunsQueriesButNoCommandAndNoScan() throws IOException {
        output("call", "poll", "vote", TWO_TEAS);
        member.close();
        startGranting("read");

        assertThat(output("call", "poll", "votes", "{'choice': 'tea'}")).isEqualTo("2");
        assertThat(run("call", "poll", "vote", TWO_TEAS)).isEqualTo(12);
        assertThat(run("rows", "poll")).isEqualTo(12);
        assertThat(run("rows", "poll", "tally")).isEqualTo(12);
        assertThat(run("sql", "poll", "select 1")).isEqualTo(12);
    }

    @Test
    void tailAndDumpDecodeOnRequestAndKeepTheirOutputForScripts() {
        output("call", "poll", "vote", TWO_TEAS);
        output("call", "total", "vote", TWO_TEAS, "--key", "a");
        String change = "'result':2,'changes':[{'put':'tally','key':'tea','value':2}]}";
        String command = " total vote {'choice':'tea','count':2}";

        assertThat(output("tail", "--decode")).contains(" poll vote {", change, command);
        assertThat(output("tail")).doesNotContain("poll", "total");
        assertThat(Json.parse(output("tail", "-n", "1", "--json").replace('\'', '"'))
                        .at("/decoded/request/count")
                        .asInt())
                .isEqualTo(2);
        cli.onTerminal();
        assertThat(output("tail")).contains(command);

        member.close();
        assertThat(cli.run("dump", dir.resolve("data").toString())).isZero();
        assertThat(cli.out().replace('"', '\'')).contains(change, command);
    }
}
