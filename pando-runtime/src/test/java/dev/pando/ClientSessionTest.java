package dev.pando;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pando.testsupport.RealClock;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sessions that real members open and use on behalf of external clients. */
@Tag("real-clock")
@Tag("extended")
final class ClientSessionTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private static Member start(RaftOptions options) {
        return options.ephemeral().start(":0");
    }

    private static List<byte[]> payloads(String... texts) {
        return List.of(texts).stream().map(text -> text.getBytes(UTF_8)).toList();
    }

    @Test
    void retryThroughAnotherMemberAndLeaderTakesEffectOnce() {
        try (Member first = start(TestOptions.realClock());
                Member second = TestOptions.realClock()
                        .ephemeral()
                        .join(":0", List.of(first.self().address()))) {
            ClientSession session = first.openClientSession(HOUR).join();
            List<Appended> where = session.append(1, payloads("a", "b")).join();
            first.transferLeadership();

            ClientSession elsewhere = second.clientSession(session.id());
            assertThat(elsewhere.append(1, payloads("a", "b")).join()).isEqualTo(where);
            long next = elsewhere.append(2, payloads("b", "c")).join().get(1).index();
            assertThat(session.append(3, payloads("c")).join().get(0).index()).isEqualTo(next);
            assertThat(session.renew()).succeedsWithin(RealClock.TIMEOUT);
            assertThat(first.log().committed()).isGreaterThanOrEqualTo(next);
        }
    }

    @Test
    void laterSequenceNumberWaitsForItsPredecessor() {
        try (Member member = start(TestOptions.realClock())) {
            ClientSession session = member.openClientSession(HOUR).join();
            CompletableFuture<List<Appended>> second = session.append(2, payloads("b"));
            long first = session.append(1, payloads("a")).join().get(0).index();

            assertThat(second.join().get(0).index()).isEqualTo(first + 1);
        }
    }

    @Test
    void interruptEndsTheWaitForACommandWhoseRetryTakesEffectOnce() {
        try (Member member = start(TestOptions.realClock().machine(WordCount.TYPE, WordCount::new))) {
            ClientSession session = member.openClientSession(HOUR).join();
            Machine<String, Long> waitingForNumberOne = session.machine(WordCount.TYPE, 2);

            Thread.currentThread().interrupt();
            Throwable failure = catchThrowable(() -> waitingForNumberOne.submit("tree"));

            assertThat(Thread.interrupted()).isTrue();
            assertThat(failure)
                    .isInstanceOf(OutcomeUnknownException.class)
                    .hasCauseInstanceOf(InterruptedException.class);
            assertThat(session.machine(WordCount.TYPE, 1).submit("tree")).isEqualTo(1);
            assertThat(session.machine(WordCount.TYPE, 2).submit("tree")).isEqualTo(2);
        }
    }

    @Test
    void duplicateCommandReturnsItsFirstResult() {
        try (Member member = start(TestOptions.realClock().machine(WordCount.TYPE, WordCount::new))) {
            ClientSession session = member.openClientSession(HOUR).join();
            assertThat(session.machine(WordCount.TYPE, 1).submit("tree")).isEqualTo(1);
            assertThat(session.machine(WordCount.TYPE, 1).submit("tree")).isEqualTo(1);
            Machine<String, Long> further = session.machine(WordCount.TYPE, 2);
            assertThat(further.submit("tree")).isEqualTo(2);
            assertThat(further.submit("tree")).isEqualTo(3);
            assertThat(further.read("tree")).isEqualTo(3);
            String tooLong = "x".repeat(member.log().maxEntryBytes() + 1);
            assertThatThrownBy(() -> further.submit(tooLong)).isInstanceOf(EntryTooLargeException.class);
            assertThatThrownBy(() -> further.submit("!")).isInstanceOf(CommandRejectedException.class);
            assertThatThrownBy(() -> session.append(5, payloads("raw")).join())
                    .hasCauseInstanceOf(NotDoneException.class);
        }
    }

    @Test
    void duplicateOutsideTheWindowFailsButReportsThatItTookEffect() {
        try (Member member = start(TestOptions.realClock())) {
            ClientSession session = member.openClientSession(HOUR).join();
            session.append(1, payloads("first")).join();
            session.append(2, Collections.nCopies(ClientSession.REMEMBERED, new byte[1]))
                    .join();

            assertThatThrownBy(() -> session.append(1, payloads("first")).join())
                    .hasCauseInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining("A request with this sequence number took effect exactly once");
        }
    }

    @Test
    void unknownSessionAndInvalidArgumentsAreRejected() {
        try (Member member = start(TestOptions.realClock().maxEntryBytes(10))) {
            ClientSession unknown = member.clientSession("00000000000000aa-1");
            assertThatThrownBy(() -> unknown.append(1, payloads("x")).join())
                    .hasCauseInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining("is not open");
            assertThatThrownBy(
                            () -> unknown.append(1, payloads("more than ten")).join())
                    .hasCauseInstanceOf(EntryTooLargeException.class);
            assertThatThrownBy(() -> unknown.append(0, payloads("x"))).hasMessageContaining("start at 1");
            assertThatThrownBy(() -> unknown.append(1, List.of())).hasMessageContaining("1 to 1024");
            assertThatThrownBy(() -> member.clientSession("x")).hasMessageContaining("is not a valid session id");
        }
    }

    @Test
    void closingTheMemberFailsPendingAndLaterCalls() {
        // The close waits for at least two election timeouts. A lone member cannot lose an election.
        Member member = start(TestOptions.realClock().electionTimeout(Duration.ofSeconds(1)));
        ClientSession session = member.openClientSession(HOUR).join();
        CompletableFuture<List<Appended>> waiting = session.append(2, payloads("its predecessor never comes"));
        member.close();

        assertThatThrownBy(waiting::join).hasCauseInstanceOf(RaftException.class);
        assertThatThrownBy(() -> session.append(1, payloads("late")).join()).hasCauseInstanceOf(RaftException.class);
        assertThatThrownBy(() -> member.openClientSession(HOUR).join()).hasCauseInstanceOf(ClosedException.class);
    }
}
