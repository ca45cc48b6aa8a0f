package dev.pando;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.testsupport.RealClock;
import dev.pando.testsupport.ReservedPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Recovery turns one member's data into a new cluster after its peers are lost. Uses real files. */
@Tag("real-clock")
@Tag("slow")
final class RecoveryTest {
    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path dir;

    private RaftOptions options(String name) {
        return TestOptions.realClock().segmentBytes(256 << 10).dataDir(dir.resolve(name));
    }

    @Test
    void aJoinThatBeganInTheOldClusterContinuesInTheRecoveredOne() {
        String address = ports.address();
        Member survivor = options("1").start(address);
        options("2").join(":0", List.of(address)).close();
        survivor.close();
        survivor = options("1").resume(address); // has no quorum
        RaftOptions joiner = options("3");
        assertThatThrownBy(() -> joiner.joinTimeout(Duration.ofSeconds(3)).join(":0", List.of(address)))
                .isInstanceOf(JoinException.class);
        survivor.close();
        try (Recovery recovery = options("1").recovery()) {
            recovery.run();
        }

        try (Member recovered = options("1").resume(address);
                Member joined = joiner.join(":0", List.of(address))) {
            assertThat(joined.roster().voters()).containsExactlyInAnyOrder(recovered.self(), joined.self());
        }
    }

    @Test
    void survivorBecomesANewClusterThatExcludesFormerMembers() throws Exception {
        Member first = options("1").start(ports.address());
        String address = first.self().address();
        Member second = options("2").join(ports.address(), List.of(address));
        String secondAddress = second.self().address();
        Member third = options("3").join(":0", List.of(address));
        first.log().append("before".getBytes(UTF_8));
        var cluster = first.status().cluster();
        for (Member member : List.of(third, second, first)) {
            member.close();
        }

        Path aside;
        try (Recovery recovery = options("1").recovery()) {
            assertThat(recovery.member()).isEqualTo(first.self().id());
            assertThat(recovery.cluster()).isEqualTo(cluster);
            assertThat(recovery.lastIndex()).isGreaterThanOrEqualTo(recovery.commitIndex());
            assertThatThrownBy(() -> options("1").recovery())
                    .isInstanceOf(InvalidDataException.class)
                    .hasMessageContaining("in use");
            long lastIndex = recovery.lastIndex();
            Recovery.Recovered done = recovery.run();
            assertThat(recovery.lastIndex()).isEqualTo(lastIndex);
            assertThat(done.cluster()).isNotEqualTo(cluster);
            aside = done.aside();
        }
        assertThat(aside).isEqualTo(dir.resolve("1.before-recovery"));
        assertThat(Files.readString(aside.resolve("identity"))).contains("cluster " + cluster);

        Member alone = options("1").resume(address);
        alone.log().append("afterwards".getBytes(UTF_8));
        assertThat(GrowingTest.read(alone, 2)).containsExactly("before", "afterwards");
        assertThat(alone.roster().voters()).containsExactly(alone.self());

        Member old = options("2").resume(secondAddress); // the recovered member rejects its connections
        Member grown = options("4").join(":0", List.of(address));
        assertThat(grown.roster().voters()).containsExactlyInAnyOrder(alone.self(), grown.self());
        assertThat(GrowingTest.read(grown, 2)).containsExactly("before", "afterwards");
        assertThat(old.closed())
                .failsWithin(RealClock.TIMEOUT)
                .withThrowableThat()
                .withMessageContaining("replaced by cluster " + alone.status().cluster());
        assertThatThrownBy(() -> options("2").resume(secondAddress))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining("has stopped permanently");
        assertThat(Files.readString(dir.resolve("2/identity"))).contains("state REMOVED", "displaced-by ");
        grown.close();
        alone.close();
    }

    @Test
    void clientWithAddressesOfTwoClustersFailsAndNamesBoth() {
        try (Member one = options("1").start(":0");
                Member other = options("2").start(":0")) {
            assertThatThrownBy(() -> PandoClient.connect(
                            List.of(one.self().address(), other.self().address())))
                    .isInstanceOf(NotDoneException.class)
                    .hasMessageContainingAll(
                            one.status().cluster().toString(),
                            other.status().cluster().toString());
        }
    }

    @Test
    void crashCleanUpWaitsUntilTheRecoveryRunsAndHasCopiedTheData() throws IOException {
        try (Member member = options("1").segmentBytes(64 << 10).start(":0")) {
            member.log().append("a line".getBytes(UTF_8));
        }
        Path data = dir.resolve("1");
        Path segment = checksums(data).keySet().stream()
                .filter(file -> file.toString().endsWith(".log"))
                .findFirst()
                .orElseThrow();
        Files.writeString(data.resolve(segment), "a torn write", StandardOpenOption.APPEND);
        Map<Path, Integer> before = checksums(data);

        try (Recovery recovery = options("1").recovery()) {
            assertThat(recovery.lastIndex()).isPositive();
        }
        assertThat(checksums(data)).isEqualTo(before);

        try (Recovery recovery = options("1").recovery()) {
            assertThat(checksums(recovery.run().aside())).isEqualTo(before);
        }
        try (Member member = options("1").resume(":0")) {
            assertThat(GrowingTest.read(member, 1)).containsExactly("a line");
        }
    }

    private static Map<Path, Integer> checksums(Path data) throws IOException {
        Map<Path, Integer> checksums = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(data)) {
            for (Path path : paths.filter(Files::isRegularFile).toList()) {
                checksums.put(data.relativize(path), Arrays.hashCode(Files.readAllBytes(path)));
            }
        }
        checksums.remove(Path.of("lock"));
        return checksums;
    }

    @Test
    void repeatedRecoveryKeepsTheDataAndACopyPerRun() {
        Member member = options("1").start(ports.address());
        String address = member.self().address();
        member.log().append("a line".getBytes(UTF_8));
        member.close();
        for (int i = 0; i < 3; i++) {
            try (Recovery recovery = options("1").recovery()) {
                recovery.run();
            }
        }
        assertThat(dir.resolve("1.before-recovery.3")).isDirectory();
        Member again = options("1").resume(address);
        assertThat(GrowingTest.read(again, 1)).containsExactly("a line");
        again.close();
        Member before = TestOptions.realClock()
                .segmentBytes(256 << 10)
                .dataDir(dir.resolve("1.before-recovery"))
                .resume(address);
        assertThat(GrowingTest.read(before, 1)).containsExactly("a line");
        before.close();
    }

    @Test
    void recoveryWithoutAnEstablishedMembersDataIsRejected() {
        assertThatThrownBy(() -> options("nothing").recovery())
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining("There is no member data in " + dir.resolve("nothing"));
        Member first = options("1").start(":0");
        Member second = options("2").join(":0", List.of(first.self().address()));
        second.leave();
        assertThatThrownBy(() -> options("2").recovery())
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContainingAll(
                        "was removed from its cluster, or left it", "If none is left", "`pando export`");
        assertThatThrownBy(() -> options("3").joinTimeout(Duration.ofMillis(50)).join(":0", List.of(ports.address())))
                .isInstanceOf(JoinException.class);
        assertThatThrownBy(() -> options("3").recovery())
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining("has not joined a cluster yet")
                .hasMessageNotContaining("export");
        assertThatThrownBy(() -> Raft.options().recovery()).isInstanceOf(IllegalStateException.class);
        first.close();
    }
}
