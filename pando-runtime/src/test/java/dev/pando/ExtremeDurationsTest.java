package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.pando.transport.TlsOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A very long duration means no timeout. A zero or negative one has already expired, or is rejected as an option. */
@Tag("real-clock")
@Tag("extended")
final class ExtremeDurationsTest {
    @TempDir
    Path dir;

    static List<Duration> veryLong() {
        return List.of(
                ChronoUnit.FOREVER.getDuration(),
                Duration.ofSeconds(Long.MAX_VALUE),
                Duration.ofMillis(Long.MAX_VALUE),
                Duration.ofNanos(Long.MAX_VALUE),
                Duration.ofDays(365L * 300));
    }

    static List<Duration> expired() {
        return List.of(Duration.ZERO, Duration.ofMillis(-1), Duration.ofSeconds(Long.MIN_VALUE));
    }

    private RaftOptions waiting(String name, Duration timeout) {
        return TestOptions.realClock()
                .segmentBytes(256 << 10)
                .dataDir(dir.resolve(name))
                .appendTimeout(timeout)
                .joinTimeout(timeout)
                .removeSilentAfter(timeout)
                .compaction(CompactionPolicy.never().orAfter(timeout));
    }

    @ParameterizedTest
    @MethodSource("veryLong")
    void aLogWorksWithoutTimeouts(Duration forever) {
        try (Member leader = waiting("1", forever).start(":0");
                Member member =
                        waiting("2", forever).join(":0", List.of(leader.self().address()))) {
            member.log().append(new byte[] {1});
            long index = member.log().append(new byte[] {2}, forever).index();
            assertThat(member.sync().barrier()).isGreaterThanOrEqualTo(index);
            try (Listener listener = member.log().listen(index)) {
                assertThat(listener.poll(forever).orElseThrow().payload()).containsExactly(2);
            }
            member.sync().ack(index);
            member.sync().await(index, forever);
            ClientSession session = member.openClientSession(forever).join();
            assertThat(session.append(1, List.of(new byte[] {3})).join()).hasSize(1);
            member.leave();
            assertThat(leader.roster().voters()).containsExactly(leader.self());
        }
    }

    @ParameterizedTest
    @MethodSource("veryLong")
    void aStateMachineWorksWithoutTimeouts(Duration forever) {
        try (Member member = waiting("1", forever)
                        .machine(WordCount.TYPE, WordCount::new)
                        .start(":0");
                PandoClient client = PandoClient.connect(List.of(member.self().address()), forever)) {
            assertThat(member.machine(WordCount.TYPE).submit("a", forever)).isEqualTo(1);
            assertThat(client.machine(WordCount.TYPE).submit("a", forever)).isEqualTo(2);
            assertThat(member.machine(WordCount.TYPE).read("a")).isEqualTo(2);
        }
    }

    @ParameterizedTest
    @MethodSource("veryLong")
    void aBoundedSettingRejectsAVeryLongDuration(Duration forever) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Raft.options().electionTimeout(forever))
                .withMessageStartingWith("The election timeout must be 50 ms to 1 min, but was ");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TlsOptions.of(dir, dir, dir).checkInterval(forever));
    }

    @ParameterizedTest
    @MethodSource("expired")
    void aSettingRejectsADurationThatIsNotPositive(Duration expired) {
        RaftOptions options = TestOptions.realClock();
        for (Function<Duration, Object> setter : List.<Function<Duration, Object>>of(
                options::electionTimeout,
                options::appendTimeout,
                options::joinTimeout,
                options::removeSilentAfter,
                TlsOptions.of(dir, dir, dir)::checkInterval)) {
            assertThatIllegalArgumentException().isThrownBy(() -> setter.apply(expired));
        }
    }

    @ParameterizedTest
    @MethodSource("expired")
    void aCallWithAnExpiredTimeoutDoesNotWait(Duration expired) {
        try (Member member = TestOptions.realClock().ephemeral().start(":0");
                Listener listener = member.log().listen(1_000)) {
            assertThat(listener.poll(expired)).isEmpty();
            assertThatExceptionOfType(NotDoneException.class)
                    .isThrownBy(() -> member.sync().await(1_000, expired));
            assertThat(member.openClientSession(expired).join().id()).isNotEmpty();
        }
    }
}
