package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which history a restore chooses, and what a start does with {@code restoreTo} after an earlier one has failed. */
@Tag("real-clock")
@Tag("extended")
final class ArchiveChoiceTest extends ArchiveFixture {
    private void deleteRunWith(Archive.Point ofHistory, long index) throws IOException {
        try (Stream<Path> files =
                Files.list(archive().resolve(ofHistory.cluster().toString()))) {
            Files.delete(files.filter(file -> file.toString().endsWith(".run"))
                    .filter(run -> Long.parseLong(run.getFileName().toString().split("-", 3)[1]) >= index)
                    .sorted()
                    .findFirst()
                    .orElseThrow());
        }
    }

    @Test
    void missingRunDoesNotSelectTheAbandonedHistory() throws IOException {
        long good = append(options("old"), "good");
        for (int i = 0; i < 5; i++) {
            append(options("old"), "mistake");
        }
        append(options("new").restoreTo(Long.toString(good)), "x");
        long wanted = append(options("new"), "y");
        append(options("new"), "z");
        deleteRunWith(read(Archive::spans).getLast().last(), wanted);

        assertThatThrownBy(() -> payloadsAfterStart(options("newer").restoreTo(Long.toString(wanted))))
                .isInstanceOf(StartException.class)
                .hasMessageContainingAll("are missing", "Another cluster has the point");
    }

    @Test
    void missingRunDoesNotSelectTheTrialsTime() throws IOException {
        append(options("production"), "a");
        append(options("trial").restoreTo("latest"), "trial");
        long before = append(options("production"), "b");
        Instant wanted = Instant.now();
        append(options("production"), "c");
        append(options("trial"), "trial");
        deleteRunWith(read(Archive::spans).getFirst().last(), before);

        assertThatThrownBy(() -> payloadsAfterStart(options("new").restoreTo(wanted.toString())))
                .isInstanceOf(StartException.class)
                .hasMessageContainingAll("are missing", "Another cluster has the point");
    }

    @Test
    void unrelatedClusterThatBeganLaterIsNotTakenForTheLatest() {
        append(options("shop"), "shop");
        append(TestOptions.realClock().dataDir(dir.resolve("blog")), "blog");
        append(options("blog"), "blog");

        assertThatThrownBy(() -> options("new").restoreTo("latest").start(":0")).hasMessageContaining("several points");
    }

    @Test
    void trialIsNotTakenForTheLatestOfAnIdleCluster() throws IOException {
        append(options("production"), "a");
        append(options("trial").restoreTo("latest"), "trial");
        List<Archive.Span> spans = read(Archive::spans);
        String production = spans.getFirst().last().toString();
        String trial = spans.getLast().last().toString();

        assertThatThrownBy(() -> payloadsAfterStart(options("new").restoreTo("latest")))
                .isInstanceOf(StartException.class)
                .hasMessageContainingAll("several points", production, trial);
        assertThatThrownBy(() -> payloadsAfterStart(options("new")))
                .hasMessageContainingAll("restore-to", production, trial);

        assertThatThrownBy(() -> payloadsAfterStart(options("new").restoreTo(production)))
                .hasMessageContaining(
                        "move the folder " + spans.getLast().last().cluster());

        deleteObjectsOf(spans.getLast().last());
        assertThat(payloadsAfterStart(options("new").restoreTo("latest"))).containsExactly("a");
    }

    @Test
    void expiredPointDoesNotSelectAnOldTrial() throws IOException {
        append(options("production"), "a");
        append(options("trial").restoreTo("latest"), "trial");
        Instant wanted = Instant.now();
        append(options("production"), "b");
        long index = append(options("trial"), "trial");
        Archive.Point production = read(Archive::spans).getFirst().last();
        append(options("production").archive(dir.resolve("unused").toString()), "c", "d", "e", "f", "g", "h");
        deleteObjectsOf(production); // with the member's next base, the history looks as it does after an expiry
        append(options("production"), "i");

        for (String point : List.of(wanted.toString(), Long.toString(index))) {
            assertThatThrownBy(() -> payloadsAfterStart(options("new").restoreTo(point)))
                    .isInstanceOf(StartException.class)
                    .hasMessageContainingAll(production.briefCluster(), "expired", "Another cluster has the point");
        }
    }

    @Test
    void expiredPointDoesNotSelectAnAncestorThatKeptRunning() throws IOException {
        append(options("old"), "a");
        append(options("production").restoreTo("latest"), "b");
        append(options("old"), "abandoned");
        Instant wanted = Instant.now();
        append(options("old"), "abandoned");
        Archive.Point production = read(Archive::spans).getLast().last();
        expire(production, options("production"));

        assertThatThrownBy(() -> payloadsAfterStart(options("new").restoreTo(wanted.toString())))
                .isInstanceOf(StartException.class)
                .hasMessageContainingAll(production.briefCluster(), "expired", "Another cluster has the point");
    }

    /** Leaves a history as retention does: a later base has replaced all its present objects. */
    private void expire(Archive.Point ofHistory, RaftOptions member) throws IOException {
        append(member, "expired");
        List<Path> expired = objectsOf(ofHistory, "");
        for (Path base : objectsOf(ofHistory, ".backup.gz")) {
            Files.delete(base);
        }
        append(member, "kept");
        for (Path object : expired) {
            Files.deleteIfExists(object);
        }
    }

    private List<Path> objectsOf(Archive.Point ofHistory, String extension) throws IOException {
        return objects(extension).stream()
                .filter(object ->
                        object.getParent().endsWith(ofHistory.cluster().toString()))
                .toList();
    }

    private void deleteObjectsOf(Archive.Point ofHistory) throws IOException {
        for (Path object : objectsOf(ofHistory, "")) {
            Files.delete(object);
        }
    }

    @Test
    void pointBeforeSeveralRestoresNeedsNoChoice() throws IOException {
        long index = append(options("first"), "a");
        append(options("first"), "b");
        append(options("second").restoreTo("latest"), "c");
        append(options("third").restoreTo(endOfNewestHistory()), "d");

        assertThat(payloadsAfterStart(options("new").restoreTo(Long.toString(index))))
                .containsExactly("a");
    }

    @Test
    void recoveredClusterHasAHistoryOfItsOwn() throws IOException {
        append(options("member"), "a");
        try (Recovery recovery = options("member").recovery()) {
            recovery.run();
        }
        append(options("member"), "b");
        String recovered = read(Archive::spans).getLast().last().briefCluster();

        assertThat(payloadsAfterStart(options("new").restoreTo(recovered + "@latest")))
                .containsExactly("a", "b");
    }

    @Test
    void memberWhoseJoinHadNotBegunJoinsTheRestoredCluster() {
        String point = Long.toString(append(options("old"), "good"));
        String address = ports.address();
        RaftOptions joiner = options("joiner").restoreTo(point);
        assertThatThrownBy(() -> joiner.joinTimeout(Duration.ofSeconds(1)).join(":0", address))
                .isInstanceOf(JoinException.class);

        try (Member _ = options("new").restoreTo(point).start(address);
                Member second = joiner.join(":0", address)) {
            assertThat(second.status().lastIndex()).isPositive();
        }
    }

    @Test
    void peerWithoutDataJoinsAlthoughItsLeftoverLatestIsAmbiguous() throws IOException {
        append(options("old"), "a");
        String address = ports.address();
        append(options("first").restoreTo("latest"), "b");
        assertThat(read(Archive::spans)).hasSize(2);

        try (Member _ = options("first").restoreTo("latest").start(address);
                Member replica = options("replica")
                        .restoreTo("latest")
                        .peers(address)
                        .readReplica()
                        .advertise(ports.address())
                        .run()) {
            assertThat(payloadsOf(replica)).containsExactly("a", "b");
        }
    }

    @Test
    void secondOfTwoRacingClosersReportsNoLostEntries() throws ReflectiveOperationException {
        try (CapturedLog log = new CapturedLog()) {
            for (int i = 0; i < 3; i++) {
                Member member = options("member").start(":0");
                member.log().append(new byte[1]);
                Stream.generate(() -> CompletableFuture.runAsync(member::close, Thread::startVirtualThread))
                        .limit(2)
                        .toList()
                        .forEach(CompletableFuture::join);
            }
            assertThat(log.lines()).noneMatch(line -> line.contains("did not take the last entries"));
        }
    }
}
