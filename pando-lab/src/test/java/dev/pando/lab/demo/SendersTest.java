package dev.pando.lab.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Entry;
import dev.pando.NotDoneException;
import dev.pando.PandoClient;
import dev.pando.cli.FakeCluster;
import dev.pando.cli.support.CommandException;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-clock")
final class SendersTest {

    private final FakeCluster cluster = new FakeCluster();

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @Test
    void everyLineIsAppendedByItsSenderInASessionOfItsOwn() throws Exception {
        Input input = numbers(1000);
        try (Senders senders = new Senders(input, clients(3), new Gate(input.lines()), count -> {})) {
            senders.start();
            senders.acknowledgements().awaitCount(input.lines(), RealClock.TIMEOUT);

            assertThat(senders.acknowledgements().lastIndex())
                    .isEqualTo(cluster.log().size());
            Verification verification =
                    new Verification(input, 3, sessions(senders), cluster.log().size(), () -> {});
            Verification.Findings findings = verification.verify(
                    List.of((last, consumer) -> cluster.log().forEach(consumer)));
            assertThat(findings.difference()).isEqualTo(Difference.NONE);
        }
    }

    @Test
    void linesBehindTheGateWaitUntilItOpens() throws Exception {
        Input input = numbers(10);
        Gate gate = new Gate(4);
        try (Senders senders = new Senders(input, clients(2), gate, count -> {})) {
            senders.start();
            senders.acknowledgements().awaitCount(4, RealClock.TIMEOUT);
            assertThat(senders.acknowledgements().count()).isEqualTo(4);

            senders.acknowledgements().mark(System.nanoTime());
            gate.openTo(5);
            senders.acknowledgements().awaitFirstSinceMark(RealClock.TIMEOUT);
            senders.acknowledgements().awaitCount(5, RealClock.TIMEOUT);
            assertThat(senders.acknowledgements().count()).isEqualTo(5);

            gate.openTo(10);
            senders.acknowledgements().awaitCount(10, RealClock.TIMEOUT);
        }
    }

    @Test
    void awaitEachAcknowledgedIgnoresEarlierAppends() throws Exception {
        Input input = numbers(10);
        try (Senders senders = new Senders(input, clients(2), new Gate(4), count -> {})) {
            senders.start();
            senders.acknowledgements().awaitCount(4, RealClock.TIMEOUT);

            assertThatThrownBy(() -> senders.awaitEachAcknowledged(Duration.ofMillis(5)))
                    .isInstanceOf(CommandException.class)
                    .hasMessage("timed out after 0 s waiting until every sender has received an acknowledgement");
        }
        RateLimiter rateLimiter = new RateLimiter(1000, System::nanoTime);
        try (Senders senders = new Senders(input.repeated(Long.MAX_VALUE), clients(2), rateLimiter, count -> {})) {
            senders.start();
            senders.awaitEachAcknowledged(RealClock.TIMEOUT);

            senders.acknowledgements().awaitCount(rateLimiter.end(), RealClock.TIMEOUT);
        }
    }

    @Test
    void longestGapExcludesIdleTime() {
        Acknowledgements acknowledgements = new Acknowledgements(count -> {});
        acknowledgements.submitted(100);
        acknowledgements.acknowledged(1, 100, 130);
        acknowledgements.submitted(500);
        acknowledgements.acknowledged(2, 500, 510);

        assertThat(acknowledgements.longestGap()).isEqualTo(Duration.ofNanos(30));
    }

    @Test
    void anAppendThatFailsEndsTheWaitWithItsReason() throws Exception {
        Input input = Input.of(Files.writeString(folder.resolve("input"), "x".repeat((1 << 20) + 1)), 2 << 20);
        try (Senders senders = new Senders(input, clients(1), new Gate(1), count -> {})) {
            senders.start();
            assertThatThrownBy(() -> senders.acknowledgements().awaitCount(1, RealClock.TIMEOUT))
                    .isInstanceOf(CommandException.class)
                    .hasMessageStartingWith("a sender failed: The payload has 1048577 bytes");
        }
    }

    @Test
    void awaitFirstSinceMarkIgnoresAppendsSubmittedBeforeTheMark() throws Exception {
        Acknowledgements acknowledgements = new Acknowledgements(count -> {});
        acknowledgements.acknowledged(1, 10, 11);
        acknowledgements.mark(100);
        acknowledgements.acknowledged(2, 99, 150); // in flight when the mark was set
        acknowledgements.acknowledged(3, 100, 170);
        acknowledgements.acknowledged(4, 101, 160);

        assertThat(acknowledgements.awaitFirstSinceMark(RealClock.TIMEOUT)).isEqualTo(170);
        assertThat(acknowledgements.count()).isEqualTo(4);
    }

    @Test
    void waitTimesOutWithoutAcknowledgements() {
        Acknowledgements acknowledgements = new Acknowledgements(count -> {});
        acknowledgements.acknowledged(1, 0, 0);
        acknowledgements.mark(1);

        assertThatThrownBy(() -> acknowledgements.awaitCount(2, Duration.ofMillis(5)))
                .isInstanceOf(CommandException.class)
                .hasMessage("no append was acknowledged for 0 s (1 acknowledged so far)");
        assertThatThrownBy(() -> acknowledgements.awaitFirstSinceMark(Duration.ofMillis(5)))
                .isInstanceOf(CommandException.class);
    }

    @Test
    void onlyTheFirstFailureIsReported() {
        Acknowledgements acknowledgements = new Acknowledgements(count -> {});
        acknowledgements.failed(new NotDoneException("first"));
        acknowledgements.failed(new NotDoneException("second"));

        assertThatThrownBy(() -> acknowledgements.awaitCount(1, RealClock.TIMEOUT))
                .hasMessage("a sender failed: first");
    }

    private Map<Long, Integer> sessions(Senders senders) {
        Map<Long, Integer> sessions = new HashMap<>();
        List<OptionalLong> first = senders.firstIndexes();
        for (int i = 0; i < first.size(); i++) {
            Entry entry = cluster.log().get((int) first.get(i).orElseThrow() - 1);
            sessions.put(entry.session(), i);
        }
        return sessions;
    }

    private List<PandoClient> clients(int count) {
        List<PandoClient> clients = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            clients.add(cluster.connect(List.of("h:1"), RealClock.TIMEOUT));
        }
        return clients;
    }

    private Input numbers(int count) throws IOException {
        List<String> lines = IntStream.range(0, count).mapToObj(String::valueOf).toList();
        return Input.of(Files.write(folder.resolve("input"), lines), 100);
    }
}
