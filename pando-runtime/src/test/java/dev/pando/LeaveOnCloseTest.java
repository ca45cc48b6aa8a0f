package dev.pando;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.storage.testing.MemoryLogStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A durable member that leaves, above all through {@link RaftOptions#leaveOnClose}, and what its directory allows then. */
@Tag("real-clock")
@Tag("slow")
final class LeaveOnCloseTest {
    @TempDir
    Path dir;

    private RaftOptions base = TestOptions.realClock();

    private RaftOptions staying(String name) {
        return base.segmentBytes(256 << 10).dataDir(dir.resolve(name));
    }

    private RaftOptions leaving(String name) {
        return base.leaveOnClose().segmentBytes(256 << 10).dataDir(dir.resolve(name));
    }

    private static List<String> via(Member member) {
        return List.of(member.self().address());
    }

    private static long append(Member member, String text) {
        return member.log().append(text.getBytes(UTF_8)).index();
    }

    private static String read(Member member, long index) {
        try (Listener entries = member.log().listen(index)) {
            return new String(entries.next().payload(), UTF_8);
        }
    }

    /** Returns the voters once the member has applied every membership change that is committed. */
    private static List<Peer> voters(Member member) {
        read(member, append(member, "barrier"));
        return member.roster().voters();
    }

    @Test
    void aFollowerLeavesAndJoinsAgainAsANewMemberInTheSameDirectory() {
        try (Member seed = staying("1").start(":0")) {
            Member first = leaving("2").join(":0", via(seed));
            long index = append(first, "kept");
            first.close();
            first.close();
            assertThat(first.closed()).isCompletedWithValue(null);
            assertThat(voters(seed)).containsExactly(seed.self());

            try (Member again = leaving("2").join(":0", via(seed))) {
                assertThat(again.self().id()).isNotEqualTo(first.self().id());
                assertThat(voters(seed)).containsExactlyInAnyOrder(seed.self(), again.self());
                assertThat(read(again, index)).isEqualTo("kept");
            }
        }
    }

    @Test
    void aLeaderLeavesAndItsDirectoryNeverBootstrapsASecondCluster() {
        Member seed = leaving("1").start(":0");
        try (seed;
                Member second = staying("2").join(":0", via(seed))) {
            seed.close();
            assertThat(voters(second)).containsExactly(second.self());

            for (Runnable restart : List.<Runnable>of(
                    () -> leaving("1").start(":0"), () -> leaving("1").resume(":0"))) {
                assertThatThrownBy(restart::run)
                        .isInstanceOf(InvalidDataException.class)
                        .hasMessage("Member " + seed.self().id() + " was removed from its cluster, or left it, so it"
                                + " can't be resumed from " + dir.resolve("1") + ". Join the cluster through a running"
                                + " member instead.");
            }
        }
    }

    @Test
    void aMemberThatCalledLeaveJoinsAgainFromTheSameDirectory() {
        try (Member seed = staying("1").start(":0")) {
            Member first = staying("2").join(":0", via(seed));
            long index = append(first, "kept");
            first.leave();

            try (Member again = staying("2").join(":0", via(seed))) {
                assertThat(again.self().id()).isNotEqualTo(first.self().id());
                assertThat(voters(seed)).containsExactlyInAnyOrder(seed.self(), again.self());
                assertThat(read(again, index)).isEqualTo("kept");
                assertThat(dir.resolve("2/before-rejoin/identity")).exists();
            }
        }
    }

    @Test
    void theLastVoterStaysAndKeepsTheLog() {
        Member last = leaving("1").start(":0");
        long index = append(last, "kept");
        last.close();

        try (Member resumed = leaving("1").start(":0")) {
            assertThat(resumed.self().id()).isEqualTo(last.self().id());
            assertThat(read(resumed, index)).isEqualTo("kept");
        }
    }

    @Test
    void withoutAQuorumTheMemberClosesAndKeepsItsData() {
        base = TestOptions.shortElections(); // the restarted members have to elect a leader
        Member seed = staying("1").start(":0");
        Member joined = staying("2").join(":0", via(seed));
        long index = append(joined, "kept");
        joined.close();
        seed.close();

        Member alone = leaving("2").joinTimeout(TestOptions.BEYOND_A_STALL).resume(":0");
        alone.close();
        assertThat(alone.closed()).isCompletedWithValue(null);

        try (Member seedAgain = staying("1").resume(":0");
                Member resumed = leaving("2").join(":0", via(seedAgain))) {
            assertThat(resumed.self().id()).isEqualTo(joined.self().id());
            assertThat(read(resumed, index)).isEqualTo("kept");
        }
    }

    @Test
    void aFailureInTheBlockIsNotMaskedAndTheMemberLeaves() {
        try (Member seed = staying("1").start(":0")) {
            IllegalStateException failure = new IllegalStateException("The application failed.");
            assertThatThrownBy(() -> {
                        try (Member second = leaving("2").join(":0", via(seed))) {
                            append(second, "last");
                            Thread.currentThread().interrupt();
                            throw failure;
                        }
                    })
                    .isSameAs(failure)
                    .hasNoSuppressedExceptions();
            assertThat(Thread.interrupted()).isTrue();
            assertThat(voters(seed)).containsExactly(seed.self());
        }
    }

    private void assertStaysOut(String name, Member seed) {
        assertThatThrownBy(() -> leaving(name).join(":0", via(seed)).close())
                .isInstanceOf(InvalidDataException.class)
                .hasMessageEndingWith("Join as a new member with an empty data directory.");
        assertThat(voters(seed)).containsExactly(seed.self());
    }

    @Test
    void aMemberThatAnOperatorRemovedClosesQuietlyAndStaysOut() {
        try (Member seed = staying("1").start(":0")) {
            try (Member removed = leaving("2").join(":0", via(seed))) {
                seed.remove(removed.self().id());
                assertThatThrownBy(removed.closed()::join).hasCauseInstanceOf(RemovedException.class);
            }
            assertStaysOut("2", seed);
        }
    }

    @Test
    void aMemberThatAnOperatorAskedToLeaveStaysOut() {
        try (Member seed = staying("1").start(":0")) {
            try (Member asked = leaving("2").join(":0", via(seed));
                    PandoClient operator = PandoClient.connect(via(asked))) {
                operator.leave();
                asked.closed().join();
            }
            assertStaysOut("2", seed);
        }
    }

    /** Returns the hash codes of a member's identity, vote and segments, by relative path. */
    private static Map<Path, Integer> files(Path directory) throws IOException {
        Map<Path, Integer> files = new HashMap<>();
        try (Stream<Path> groups = Files.walk(directory.resolve("groups"))) {
            for (Path file : Stream.concat(groups, Stream.of(directory.resolve("identity")))
                    .filter(path ->
                            Files.isRegularFile(path) && !path.toString().endsWith(".new"))
                    .toList()) {
                files.put(directory.relativize(file), Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return files;
    }

    @Test
    void failedJoinsLoseNothing() throws IOException {
        try (Member seed = staying("1").start(":0")) {
            RaftOptions guest = leaving("2").segmentBytes(64 << 10);
            try (Member first = guest.join(":0", via(seed))) {
                append(first, "kept");
            }
            Map<Path, Integer> before = files(dir.resolve("2"));

            RaftOptions mismatched = guest.machine(WordCount.TYPE, WordCount::new); // the cluster's log is raw
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThatThrownBy(() -> mismatched.join(":0", via(seed))).isInstanceOf(JoinException.class);
                assertThat(files(dir.resolve("2/before-rejoin"))).isEqualTo(before);
            }
            guest.join(":0", via(seed)).close();
        }
    }

    @Test
    void aMemberWithACustomStoreLeavesAndKeepsItsData() throws IOException {
        MemoryLogStore store = new MemoryLogStore();
        try (Member seed = staying("1").start(":0")) {
            leaving("2").logStore(store).join(":0", via(seed)).close();
            assertThat(voters(seed)).containsExactly(seed.self());
            Map<Path, Integer> before = files(dir.resolve("2"));
            byte[] metadata = store.metadata();

            assertThatThrownBy(() -> leaving("2").logStore(store).join(":0", via(seed)))
                    .isInstanceOf(InvalidDataException.class)
                    .hasMessageEndingWith("Join as a new member with an empty data directory and an empty log store.");
            assertThat(files(dir.resolve("2"))).isEqualTo(before);
            assertThat(store.metadata()).isEqualTo(metadata);
        }
    }
}
