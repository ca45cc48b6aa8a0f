package dev.pando;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Closing a durable member that has {@link RaftOptions#leaveOnClose}, and what its directory allows afterwards. */
@Timeout(120)
final class LeaveOnCloseTest {
    @TempDir
    Path dir;

    private RaftOptions staying(String name) {
        return Raft.options().dataDir(dir.resolve(name));
    }

    private RaftOptions leaving(String name) {
        return Raft.options().leaveOnClose().dataDir(dir.resolve(name));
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
                                + " member instead, which replaces the data.");
            }
            assertThatThrownBy(() -> staying("1").join(":0", via(second)))
                    .isInstanceOf(InvalidDataException.class)
                    .hasMessageEndingWith("Join as a new member with an empty data directory.");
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
        Member seed = staying("1").start(":0");
        Member joined = staying("2").join(":0", via(seed));
        long index = append(joined, "kept");
        joined.close();
        seed.close();

        Member alone = leaving("2").joinTimeout(Duration.ofSeconds(5)).resume(":0");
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

    @Test
    void aMemberThatWasRemovedClosesQuietlyAndCanJoinAgain() {
        try (Member seed = staying("1").start(":0")) {
            try (Member removed = leaving("2").join(":0", via(seed))) {
                seed.remove(removed.self().id());
                assertThatThrownBy(removed.closed()::join).hasCauseInstanceOf(RemovedException.class);
            }
            try (Member again = leaving("2").join(":0", via(seed))) {
                assertThat(voters(seed)).containsExactlyInAnyOrder(seed.self(), again.self());
            }
        }
    }
}
