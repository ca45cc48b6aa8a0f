package dev.pando;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.pando.core.membership.MemberId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeoutException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a member reports once it has stopped. */
@Tag("real-clock")
@Tag("extended")
final class ClosedMemberTest {
    @TempDir
    Path dir;

    private RaftOptions at(String name) {
        return TestOptions.realClock().segmentBytes(256 << 10).dataDir(dir.resolve(name));
    }

    @Test
    void aClosedMemberReportsNoLeaderAndCannotCommit() throws InterruptedException {
        Member member = at("1").start(":0");
        BlockingQueue<Term> terms = new LinkedBlockingQueue<>();
        member.onTerm(terms::add);
        Term led = terms.take();
        assertThat(led.leader()).contains(member.self());

        member.close();

        Term ended = new Term(led.number(), Optional.empty());
        assertThat(member.term()).isEqualTo(ended);
        assertThat(terms.take()).isEqualTo(ended);
        for (Status status : List.of(member.status(), member.clusterStatus().join())) {
            assertThat(status)
                    .extracting(Status::canCommit, Status::leader, Status::term, Status::obstacle)
                    .containsExactly(false, Optional.empty(), led.number(), "The member is closed.");
            assertThat(status.members())
                    .extracting(Status.MemberStatus::role, Status.MemberStatus::state)
                    .containsExactly(tuple("voter", "unknown"));
        }
    }

    @Test
    void noCallerCanCompleteClosedForTheOthers() {
        Member member = at("1").start(":0");
        CompletableFuture<Void> other = member.closed();

        assertThat(member.closed().cancel(true)).isFalse();
        assertThat(member.closed().complete(null)).isFalse();
        assertThat(member.closed().completeExceptionally(new IllegalStateException()))
                .isFalse();
        assertThatExceptionOfType(UnsupportedOperationException.class)
                .isThrownBy(() -> member.closed().obtrudeValue(null));
        assertThatExceptionOfType(UnsupportedOperationException.class)
                .isThrownBy(() -> member.closed().obtrudeException(new IllegalStateException()));
        member.closed().completeAsync(() -> null).join();
        member.closed().completeOnTimeout(null, 1, MILLISECONDS).join();
        assertThatThrownBy(() -> member.closed().orTimeout(1, MILLISECONDS).join())
                .hasCauseInstanceOf(TimeoutException.class);

        assertThat(other).isNotDone();
        member.close();
        assertThat(other).isCompletedWithValue(null);
    }

    @Test
    void aStoppedMemberNamesTheCauseInItsStatusAndInEveryException() {
        try (Member leader = at("1").start(":0");
                Member member = at("2").join(":0", List.of(leader.self().address()))) {
            ClientSession session =
                    member.openClientSession(Duration.ofMinutes(1)).join();
            Listener listener = member.log().listen(1_000);
            CompletableFuture<Void> pending = member.sync().awaitAsync(1_000);

            leader.remove(member.self().id());

            Throwable cause = member.closed().handle((done, failure) -> failure).join();
            assertThat(cause).isInstanceOf(RemovedException.class);
            assertThat(member.status())
                    .extracting(Status::canCommit, Status::leader, Status::obstacle)
                    .containsExactly(false, Optional.empty(), "The member has stopped. Cause: " + cause.getMessage());
            Map<String, ThrowingCallable> calls = new LinkedHashMap<>();
            calls.put("append", () -> member.log().append(new byte[1]));
            calls.put("appendAll", () -> member.log().appendAll(List.of(new byte[1])));
            calls.put("compact", () -> member.log().compact(1, List.of()));
            calls.put("earlier listener", listener::next);
            calls.put("later listener", () -> member.log().listen(1).next());
            calls.put("barrier", () -> member.sync().barrier());
            calls.put("earlier await", pending::join);
            calls.put("later await", () -> member.sync().await(1_000));
            calls.put("open", () -> member.openClientSession(Duration.ZERO).join());
            calls.put("renew", () -> session.renew().join());
            calls.put("remove", () -> member.remove(new MemberId(1, 2)));
            calls.put("transfer", member::transferLeadership);
            calls.put("leave", member::leave);
            calls.forEach((name, call) -> assertThatThrownBy(call).as(name).hasMessageContaining(cause.getMessage()));
        }
    }
}
