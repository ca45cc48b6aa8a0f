package dev.pando.campaigns.hosts;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.HostedGroup;
import dev.pando.StorageFailedException;
import dev.pando.testkit.situation.Situation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulated hosts whose journals are replayed, fail or are corrupt. */
@Tag("extended")
class HostJournalTest {
    private static final List<String> GROUPS = List.of("a", "b");

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void acknowledgedEntriesSurviveAPowerCutOfAllHosts(long seed) {
        HostScenario s = HostScenario.of(3, seed);
        GROUPS.forEach(s::grow);
        List<String> texts = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            texts.add("entry " + i);
            for (String group : GROUPS) {
                s.append(s.host(i % 3), group, "entry " + i);
            }
        }
        s.hosts().forEach(SimulatedHost::crash);
        s.hosts().forEach(s::restart);
        texts.add("after");
        for (String group : GROUPS) {
            s.append(s.host(0), group, "after");
            assertThat(s.read(s.host(0), group)).isEqualTo(texts);
        }
    }

    @Test
    void anEntrySurvivesPowerCutsRightAfterItsAcknowledgementAndItsReplay() {
        HostScenario s = HostScenario.of(1, 1);
        SimulatedHost host = s.host(0);
        s.grow("a");
        List<String> texts = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            texts.add("entry " + i);
            s.append(host, "a", "entry " + i);
            host.crash();
            assertThat(host.start()).isNull();
            host.crash();
            s.restart(host);
        }
        s.append(host, "a", "after");

        texts.add("after");
        assertThat(s.read(host, "a")).isEqualTo(texts);
        assertThat(s.count(Situation.JOURNAL_REPLAYED)).isEqualTo(10);
    }

    @Test
    void entriesSurviveAPowerCutRightAfterACheckpoint() {
        HostScenario s = HostScenario.of(1, 1);
        SimulatedHost host = s.host(0);
        s.grow("a");
        List<String> texts = new ArrayList<>();
        while (s.count(Situation.JOURNAL_CHECKPOINTED) == 0) {
            texts.add("entry " + texts.size() + " ".repeat(100));
            s.append(host, "a", texts.get(texts.size() - 1));
        }
        host.crash();
        s.restart(host);
        s.append(host, "a", "after");

        texts.add("after");
        assertThat(s.read(host, "a")).isEqualTo(texts);
    }

    @Test
    void aReplayDoesNotNeedASegmentThatWasCompacted() {
        HostScenario s = HostScenario.of(1, 1);
        SimulatedHost host = s.host(0);
        s.grow("a");
        long last = 0;
        for (int i = 0; i < 8; i++) {
            last = s.append(host, "a", " ".repeat(20_000)).index();
        }
        s.await(HostScenario.member(host, "a").log().compactAsync(last, List.of()));
        s.runFor(100);

        host.crash();
        s.restart(host);

        assertThat(s.count(Situation.LOG_COMPACTED)).isPositive();
        assertThat(s.count(Situation.JOURNAL_CHECKPOINTED)).isZero();
        assertThat(s.append(host, "a", "after").index()).isGreaterThan(last);
    }

    @Test
    void aTornBatchLosesNoAcknowledgedEntryAndNoReplica() {
        HostScenario s = HostScenario.of(1, 1);
        SimulatedHost host = s.host(0);
        s.grow("a");
        s.append(host, "a", "acknowledged");

        host.disk().tearNextWrite(".journal");
        var torn = s.appendAsync(host, "a", "torn".repeat(5_000));
        s.runUntil(() -> !host.isUp(), 1_000, "the crash");
        s.restart(host);
        s.append(host, "a", "after");

        assertThat(torn).isNotDone();
        assertThat(s.count(Situation.JOURNAL_TORN)).isOne();
        assertThat(s.read(host, "a")).containsExactly("acknowledged", "after");
    }

    @Test
    void aFailedCommitStopsTheHost() {
        HostScenario s = HostScenario.of(3, 1);
        s.grow("a");
        s.append(s.host(0), "a", "before");
        s.runFor(100);
        SimulatedHost victim = s.host(2);
        victim.disk().failSync(1);
        s.append(s.host(0), "a", "during");
        s.runUntil(() -> victim.failure() != null, 5_000, "the host stops");
        assertThat(victim.failure())
                .isInstanceOf(StorageFailedException.class)
                .hasMessageContaining("Writing the journal");
        s.restart(victim);
        s.append(victim, "a", "after");
        assertThat(s.read(victim, "a")).containsExactly("before", "during", "after");
    }

    @Test
    void aReplicaThatLostARecordIsReplacedWhileTheOthersContinue() throws IOException {
        HostScenario s = HostScenario.of(3, 1);
        GROUPS.forEach(s::grow);
        SimulatedHost victim = s.host(2);
        s.append(victim, "a", "corrupted");
        s.runFor(100);
        s.append(victim, "b", "intact");
        s.runFor(100);
        victim.crash();
        for (String name : List.of("0.journal", "1.journal")) {
            Path file = victim.dataDir().resolve("journal").resolve(name);
            int offset = new String(victim.disk().bytes(file), ISO_8859_1).indexOf("corrupted");
            if (offset >= 0) {
                victim.disk().flip(file, offset, 1);
            }
        }
        s.history("a").damaged(victim.machine());
        s.restart(victim);

        assertThat(victim.state("a").state()).isEqualTo(HostedGroup.State.FAILED);
        assertThat(victim.state("a").problem()).contains("must be replaced");
        s.append(victim, "b", "after");
        assertThat(s.read(victim, "b")).containsExactly("intact", "after");

        s.await(victim.runtime().replace("a", HostScenario.addresses(s.othersThan(victim))));
        s.append(victim, "a", "after");
        assertThat(s.read(victim, "a")).containsExactly("corrupted", "after");
        assertThat(victim.disk().list(victim.dataDir().resolve("journal"))).noneMatch(name -> name.endsWith(".lost"));
    }
}
