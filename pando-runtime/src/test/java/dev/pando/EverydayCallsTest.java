package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.io.InputStream;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Separate query types, waiting queries, timeouts and descriptions, on real threads and sockets. */
@Tag("real-clock")
@Tag("slow")
final class EverydayCallsTest {
    private static final MachineType<String, String> WORDS =
            new MachineType<>("words", Codec.strings(), Codec.strings());
    private static final MachineType<String, String> ECHO = new MachineType<>("echo", Codec.strings(), Codec.strings());
    private static final QueryType<Long, byte[]> WORD_AT = new QueryType<>(Codec.longs(), Codec.bytes());
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final Duration SHORT = Duration.ofMillis(50);

    @TempDir
    Path dir;

    private Member member;
    private PandoClient client;

    private static class Echo implements StateMachine<String, String> {
        final ArrayList<String> words = new ArrayList<>();

        @Override
        public String apply(CommandContext context, String word) {
            words.add(word);
            return word;
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            new ObjectOutputStream(out).writeObject(words.toArray(new String[0]));
        }

        @Override
        public void restore(InputStream in) throws IOException {
            try {
                words.clear();
                words.addAll(List.of((String[]) new ObjectInputStream(in).readObject()));
            } catch (ClassNotFoundException e) {
                throw new IOException(e);
            }
        }
    }

    private static final class Words extends Echo implements Queryable<Long, byte[]> {
        @Override
        public QueryType<Long, byte[]> queryType() {
            return WORD_AT;
        }

        @Override
        public byte[] read(Long position) {
            return position < words.size() ? Codec.strings().encode(words.get(position.intValue())) : null;
        }
    }

    private RaftOptions at(String name) {
        return TestOptions.realClock()
                .segmentBytes(256 << 10)
                .dataDir(dir.resolve(name))
                .machine(WORDS, Words::new)
                .machine(ECHO, Echo::new);
    }

    @BeforeEach
    void start() {
        member = at("1").start(":0");
        client = PandoClient.connect(member.self().address());
    }

    @AfterEach
    void close() {
        client.close();
        member.close();
    }

    private Machine<String, String> machine(MachineType<String, String> type, boolean isRemote) {
        return isRemote ? client.machine(type) : member.machine(type);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void queriesHaveTheirOwnTypes(boolean isRemote) throws Exception {
        Machine<String, String> words = machine(WORDS, isRemote);
        Queries<Long, byte[]> wordAt = words.queries(WORD_AT);
        CompletableFuture<Optional<byte[]>> second = wordAt.awaitAsync(1L, LONG);
        words.submit("one");
        assertThat(wordAt.read(0L)).asString().isEqualTo("one");
        assertThat(wordAt.read(1L, LONG)).isNull();
        assertThat(wordAt.await(1L, SHORT)).isEmpty();
        assertThat(second).isNotDone();
        words.submit("two");
        assertThat(second.get(1, TimeUnit.MINUTES).orElseThrow()).asString().isEqualTo("two");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theWrongWayToQueryNamesTheRightOne(boolean isRemote) {
        assertThatExceptionOfType(UnsupportedOperationException.class)
                .isThrownBy(() -> machine(WORDS, isRemote).read("x"))
                .withMessageEndingWith("does not implement query(). Read through Machine.queries(queryType) instead.");
        assertThatExceptionOfType(NotDoneException.class)
                .isThrownBy(() -> machine(ECHO, isRemote).queries(WORD_AT).read(0L))
                .withMessageEndingWith("does not implement Queryable. Use Machine.read() instead.");
        assertThat(machine(WORDS, isRemote).submit("unharmed")).isEqualTo("unharmed");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anInterruptOrACloseEndsAWait(boolean isRemote) {
        Queries<Long, byte[]> wordAt = machine(WORDS, isRemote).queries(WORD_AT);
        Thread.currentThread().interrupt();
        assertThatExceptionOfType(InterruptedOperationException.class).isThrownBy(() -> wordAt.await(0L, LONG));
        assertThat(Thread.interrupted()).isTrue();

        CompletableFuture<Optional<byte[]>> waiting = wordAt.awaitAsync(0L, Duration.ofDays(Integer.MAX_VALUE));
        close();
        assertThat(waiting).failsWithin(LONG).withThrowableThat().withCauseInstanceOf(ClosedException.class);
    }

    @Test
    void eachCallHasItsOwnTimeout() {
        ClientSession session = member.openClientSession(LONG).join();
        at("2").join(":0", member.self().address()).close();
        for (boolean isRemote : new boolean[] {false, true}) {
            assertThatExceptionOfType(NoLeaderException.class)
                    .isThrownBy(() -> machine(WORDS, isRemote).queries(WORD_AT).read(0L, SHORT))
                    .withMessageContaining(" 50 ms");
        }
        assertThatExceptionOfType(OutcomeUnknownException.class)
                .isThrownBy(() -> session.machine(WORDS, 1).submit("x", SHORT))
                .withMessageContaining(" 50 ms");
        assertThatExceptionOfType(RaftException.class)
                .isThrownBy(() -> client.append(new byte[1], SHORT))
                .withMessageContaining(" 50 ms");
    }

    @Test
    void addressesAreVarargsAndOnlyTheLeaderIsLeader() {
        try (Member second =
                at("2").join(":0", member.self().address(), member.self().address())) {
            member.transferLeadership(second.self().id());
            second.machine(WORDS).submit("committed by the new leader");
            assertThat(List.of(member.isLeader(), second.isLeader())).containsExactly(false, true);
            assertThat(member)
                    .hasToString(
                            "Member[%s, term=%d, leader=%s]",
                            member.self(), member.term().number(), second.self());
        }
        assertThatExceptionOfType(JoinException.class).isThrownBy(() -> at("3").join(":0"));
        assertThatIllegalArgumentException().isThrownBy(PandoClient::connect);
    }

    @Test
    void handlesDescribeThemselves() {
        Peer self = member.self();
        assertThat(member).hasToString("Member[%s, term=1, leader]", self);
        assertThat(member.machine(WORDS)).hasToString("Machine[words, member=%s]", self);
        assertThat(client.machine(WORDS).queries(WORD_AT)).hasToString("Queries[words, through a client]");
        assertThat(client.toString()).startsWith("PandoClient[via=").contains(self.address());
        assertThat(member.log().toString()).matches("Log\\[committed=\\d+, head=\\d+]");
        assertThat(at("1"))
                .hasToString(
                        "RaftOptions[dataDir=%s, tls=false, electionTimeoutMs=%d, machines=[words, echo]]",
                        dir.resolve("1"), RealClock.ELECTION_TIMEOUT.toMillis());
        member.close();
        assertThat(member).hasToString("Member[%s, term=1, closed]", self);
        assertThat(member.isLeader()).isFalse();
    }
}
