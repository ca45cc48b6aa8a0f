package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Archives real members to a directory, and starts clusters from it. */
@Tag("real-clock")
@Tag("extended")
final class ArchiveTest extends ArchiveFixture {
    @Test
    void emptyMemberRefusesToBootstrapBesideAnArchiveUntilItIsToldToRestore() throws IOException {
        append(options("lost"), "a", "b");

        assertThatThrownBy(() -> options("new").start(":0"))
                .isInstanceOf(StartException.class)
                .hasMessageContainingAll(archive().toString(), "restore-to=latest");

        RaftOptions restoring = options("new").restoreTo("latest");
        assertThat(payloadsAfterStart(restoring)).containsExactly("a", "b");
        assertThat(payloadsAfterStart(restoring)).as("after a restart").containsExactly("a", "b", "end");
        assertThat(payloadsAfterStart(options("newer").restoreTo(endOfNewestHistory())))
                .as("after a second loss")
                .containsExactly("a", "b", "end", "end");
        assertThat(read(Archive::spans))
                .map(span -> span.first().cluster())
                .hasSize(3)
                .doesNotHaveDuplicates();
        assertThat(problems()).isEmpty();
    }

    @Test
    void allPeersRefuseAndThenRestoreTogether() throws IOException {
        append(options("lost"), "a");
        List<String> peers = List.of(ports.address(), ports.address(), ports.address());

        for (CompletableFuture<Member> start : runAll(peers, options -> options)) {
            assertThat(start)
                    .failsWithin(RealClock.TIMEOUT)
                    .withThrowableThat()
                    .withMessageContaining("restore-to=latest");
        }

        List<Member> members = runAll(peers, options -> options.restoreTo("latest")).stream()
                .map(CompletableFuture::join)
                .toList();
        try {
            assertThat(payloadsOf(members.getLast())).containsExactly("a");
        } finally {
            members.forEach(Member::close);
        }
        assertThat(payloadsAfterStart(options("again").restoreTo(endOfNewestHistory())))
                .containsExactly("a", "end");
    }

    private List<CompletableFuture<Member>> runAll(List<String> peers, UnaryOperator<RaftOptions> change) {
        return peers.stream()
                .map(peer -> TestOptions.shortElections()
                        .dataDir(dir.resolve("peer" + peers.indexOf(peer)))
                        .archive(archive().toString())
                        .peers(peers)
                        .advertise(peer))
                .map(change)
                .map(options -> CompletableFuture.supplyAsync(options::run, Thread::startVirtualThread))
                .toList();
    }

    @Test
    void pointIsNeitherIgnoredNorRestoredTwice() throws IOException {
        long good = append(options("old"), "good");
        append(options("old"), "mistake");
        String point = Long.toString(good);

        assertThatThrownBy(() -> options("old").restoreTo(point).start(":0"))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining("move their data directories away");
        assertThat(payloadsAfterStart(options("new").restoreTo(point))).containsExactly("good");
        assertThat(payloadsAfterStart(options("new").restoreTo(point))).containsExactly("good", "end");
        assertThatThrownBy(() -> options("newer").restoreTo(point).start(":0"))
                .isInstanceOf(StartException.class)
                .hasMessageContainingAll("has already started from the point " + point, endOfNewestHistory());
    }

    @Test
    void backupIsNotRestoredAgainBesideTheArchiveOfItsCluster() throws IOException {
        append(options("old"), "a");
        Path file = dir.resolve("point.backup");
        Backup written = read(opened -> opened.writeBackup(opened.find("latest"), file, Archive.Progress.NONE));
        assertThat(Backup.verify(file)).isEqualTo(written);

        try (Member restored = options("new").restore(":0", file)) {
            assertThat(payloadsOf(restored)).containsExactly("a");
        }

        assertThatThrownBy(() -> options("newer").restore(":0", file))
                .hasMessageContaining("has already started from this file");
    }

    @Test
    void twoClustersThatRanAtOnceNeedAChoice() throws IOException {
        append(options("production"), "a");
        append(options("trial").restoreTo("latest"), "trial");
        Instant during = Instant.now();
        append(options("trial"), "trial");
        append(options("production"), "b");
        Archive.Point end = read(Archive::spans).getFirst().last();

        assertThatThrownBy(() -> read(opened -> opened.find(during.toString())))
                .hasMessageContainingAll("several points", end.briefCluster());
        assertThatThrownBy(() -> options("new").restoreTo("latest").start(":0"))
                .hasMessageContainingAll("several points", end.toString());
        assertThat(payloadsAfterStart(options("new").restoreTo(end.briefCluster() + "@latest")))
                .containsExactly("a", "b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing", "flipped", "truncated", "empty"})
    void badRunFailsTheRestoreAndNamesTheLastGoodPoint(String fault) throws IOException {
        long good = append(options("old"), "a");
        long bad = append(options("old"), "b");
        append(options("old"), "c");
        Path run = runWith(bad);
        long lastGood = Long.parseLong(run.getFileName().toString().split("-", 2)[0]) - 1;
        spoil(run, fault);
        String name = run.getFileName().toString().substring(0, 20);

        assertThatThrownBy(() -> options("new").restoreTo("latest").start(":0"))
                .hasMessageContainingAll(name, "last good point", "@" + lastGood + " ");
        assertThat(problems()).singleElement().asString().contains(name);
        assertThat(payloadsAfterStart(options("new").restoreTo(Long.toString(good))))
                .containsExactly("a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing", "flipped", "truncated", "empty"})
    void badBaseFailsTheRestore(String fault) throws IOException {
        append(options("old"), "a");
        spoil(objects(".backup.gz").getFirst(), fault);

        assertThatThrownBy(() -> options("new").restoreTo("latest").start(":0"))
                .hasMessageContainingAll(".backup.gz", "No earlier point");
        assertThat(problems()).singleElement().asString().contains(".backup.gz");
    }

    private static void spoil(Path object, String fault) throws IOException {
        byte[] bytes = Files.readAllBytes(object);
        switch (fault) {
            case "missing" -> Files.delete(object);
            case "truncated" -> Files.write(object, Arrays.copyOf(bytes, bytes.length - 3));
            case "empty" -> Files.write(object, new byte[0]);
            default -> {
                // This bit is in the checksum of gzip. With another bit flipped, the content may stay the same.
                bytes[bytes.length - 8] ^= 4;
                Files.write(object, bytes);
            }
        }
    }

    @Test
    void memberUploadsALostRunAgain() throws IOException {
        long index = append(options("old"), "a");
        append(options("old"), "b");
        Files.delete(runWith(index));

        append(options("old"), "c");

        assertThat(problems()).isEmpty();
        assertThat(payloadsAfterStart(options("new").restoreTo("latest"))).containsExactly("a", "b", "c");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 20})
    void memberThatWasPutBackUploadsNothingOverItsFormerFuture(int laterWrites) throws IOException {
        append(options("old"), "a");
        copy(dir.resolve("old"), dir.resolve("copy"));
        append(options("old"), "b", "c", "d");
        append(
                TestOptions.realClock().dataDir(dir.resolve("copy")),
                Collections.nCopies(laterWrites, "other").toArray(String[]::new));
        List<Path> before = objects("");

        CompletableFuture<String> failure = new CompletableFuture<>();
        try (Member member = options("copy").start(":0")) {
            member.onEvent(event -> {
                if (event.kind() == MemberEvent.Kind.FAILURE) {
                    failure.complete(event.detail());
                }
            });
            member.status().lastFailure().ifPresent(event -> failure.complete(event.detail()));
            assertThat(failure).succeedsWithin(RealClock.TIMEOUT).asString().contains("put back to an earlier copy");
            assertThat(member.status().vitals().archive().lastIndex()).isZero();
        }

        assertThat(objects("")).isEqualTo(before);
    }

    @Test
    void uploadsOfTwoCopiesAreNeverMixed() throws IOException {
        append(options("old"), "a");
        copy(dir.resolve("old"), dir.resolve("copy"));
        copy(archive(), dir.resolve("other"));
        append(options("old"), "b");
        RaftOptions ofCopy = options("copy").archive(dir.resolve("other").toString());
        append(ofCopy, "x");
        append(ofCopy, "y");
        copy(dir.resolve("other"), archive());

        assertThatThrownBy(() -> options("new").restoreTo("latest").start(":0"))
                .hasMessageContainingAll("Two copies of cluster", "has another entry");
        assertThat(problems()).isNotEmpty().allMatch(problem -> problem.contains("Two copies"));
    }

    private static void copy(Path source, Path target) throws IOException {
        try (Stream<Path> files = Files.walk(source)) {
            for (Path file : files.toList()) {
                Path copy = target.resolve(source.relativize(file));
                if (Files.notExists(copy)) {
                    Files.copy(file, copy);
                }
            }
        }
    }

    @Test
    void backupOfAPointKeepsTheRecordOfAnAccessPolicy() throws IOException {
        append(options("old").authorizer((principal, role, group, resource) -> true), "a");

        assertThatThrownBy(() -> options("new").restoreTo("latest").start(":0")).hasMessageContaining("access policy");
        assertThat(payloadsAfterStart(options("new").restoreTo("latest").allowNoPolicy()))
                .containsExactly("a");
    }

    @Test
    void mistakesInTheOptionsFailTheStart() throws IOException {
        Path file = Files.createFile(dir.resolve("file"));

        assertThatThrownBy(() -> options("a").restoreTo("latest").start(":0")).hasMessageContaining("is empty");
        assertThatThrownBy(() -> Raft.options().ephemeral().restoreTo("latest").start(":0"))
                .hasMessageContaining("needs the option archive");
        assertThatThrownBy(() -> options("a")
                        .archive(dir.resolve("a/archive").toString())
                        .start(":0"))
                .hasMessageContaining("within the data directory");
        assertThatThrownBy(() -> options("a").archive(file.toString()).start(":0"))
                .hasMessageContaining("cannot be read");
        assertThatThrownBy(() -> options("a").host(":0", name -> Raft.options()))
                .hasMessageContaining("cannot have an archive");
        assertThat(dir.resolve("a/identity")).doesNotExist();
    }

    @Test
    void bucketWithoutTheModuleFailsTheStart() {
        // The mutants' class path has the module, which would contact AWS.
        assumeTrue(ServiceLoader.load(ArchiveStore.Provider.class).findFirst().isEmpty());

        assertThatThrownBy(() -> options("a").archive("s3://bucket/shop").start(":0"))
                .hasMessageContaining("dev.pando:pando-s3");
        assertThat(dir.resolve("a/identity")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"s3://KEY:SE/CRET@bucket/shop", "s3://bucket/shop?secretKey=SE/CRET"})
    void credentialsInALocationAreRejectedAndNotQuoted(String location) {
        assertThatThrownBy(() -> Raft.options().archive(location))
                .hasMessageContaining("neither credentials nor parameters")
                .hasMessageNotContaining("CRET")
                .hasNoCause();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "-", "s3:/bucket/shop", "s3:bucket", "~/archive"})
    void mistypedLocationDoesNotBecomeADirectory(String location) {
        assertThatThrownBy(() -> Raft.options().archive(location)).isInstanceOf(IllegalArgumentException.class);
    }
}
