package dev.pando;

import static dev.pando.HostedGroup.State.FAILED;
import static dev.pando.HostedGroup.State.RUNNING;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.pando.storage.FileDisk;
import dev.pando.storage.testing.ForwardingDisk;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One group's files are lost, corrupt, copied or in the way, on hosts with real threads, sockets and files. */
@Tag("real-clock")
@Tag("slow")
final class HostIsolationTest {
    private static final String SEGMENT = "groups/0000000000000000/log/0000000000000001.log";

    /** A snapshot at the close would let a replica repair its log alone. */
    private static final RaftOptions WORDS =
            Raft.options().machine(WordCount.TYPE, WordCount::new).compaction(CompactionPolicy.never());

    @TempDir
    private Path root;

    private final List<Host> hosts = new ArrayList<>();
    private RaftOptions base = TestOptions.realClock();
    private volatile Predicate<Path> isUndeletable = path -> false;

    @AfterEach
    void closeHosts() {
        hosts.forEach(Host::close);
    }

    private Host host(String name) {
        Host host = base.dataDir(root.resolve(name))
                .disk(new ForwardingDisk(new FileDisk()) {
                    @Override
                    public void delete(Path path) throws IOException {
                        if (isUndeletable.test(path)) {
                            throw new AccessDeniedException(path.toString());
                        }
                        super.delete(path);
                    }
                })
                .host("127.0.0.1:0", group -> WORDS);
        hosts.add(host);
        return host;
    }

    private static long count(Host host, String group, String word) {
        return host.member(group).orElseThrow().machine(WordCount.TYPE).submit(word);
    }

    private static void assertOnlyFailed(Host host, String problem) {
        assertThat(host.groups())
                .extracting(HostedGroup::name, HostedGroup::state)
                .containsExactly(tuple("g", FAILED), tuple("healthy", RUNNING));
        assertThat(host.groups().get(0).problem()).contains(problem);
        assertThat(count(host, "healthy", "x")).isEqualTo(1);
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> paths = Files.walk(from)) {
            for (Path path : paths.toList()) {
                Files.copy(path, to.resolve(from.relativize(path)));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {SEGMENT, "groups/0000000000000000/vote", "identity"})
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows cannot move open files")
    void aReplicaStopsAloneWhenAFileDisappearsAndResumesWhenItIsBack(String name) throws IOException {
        Host host = host("a");
        Member member = host.start("g");
        host.start("healthy");
        count(host, "g", "x");
        Path file = root.resolve("a/replicas/1-g").resolve(name);

        Files.move(file, root.resolve("away"));

        assertThatThrownBy(() -> member.closed().get(RealClock.TIMEOUT_MS, MILLISECONDS))
                .cause()
                .isInstanceOf(StorageFailedException.class);
        assertOnlyFailed(host, file + " is missing");
        Files.move(root.resolve("away"), file);
        host.resume("g");
        assertThat(count(host, "g", "x")).isEqualTo(2);
    }

    @Test
    void aCorruptLogThatNoOtherHostHasFailsOnlyItsGroup() throws IOException {
        Host first = host("a");
        first.start("g");
        first.start("healthy");
        count(first, "g", "needle");
        count(first, "g", "hay".repeat(2_000));
        first.close();
        Path segment = root.resolve("a/replicas/1-g").resolve(SEGMENT);
        Files.writeString(segment, Files.readString(segment, ISO_8859_1).replace("needle", "noodle"), ISO_8859_1);

        assertOnlyFailed(host("a"), segment.toString());
    }

    @Test
    void aCopyNeitherBecomesAGroupNorSupersedesOne() throws IOException {
        Host other = host("other");
        List.of("x", "y", "g").forEach(other::start);
        other.close();
        Host first = host("a");
        first.start("g");
        count(first, "g", "x");
        first.start("deleted").close();
        Path replicas = root.resolve("a/replicas");
        copy(replicas.resolve("2-deleted"), replicas.resolve("2-deleted.bak"));
        copy(root.resolve("other/replicas/3-g"), replicas.resolve("3-g"));
        first.discard("deleted");
        first.close();

        Host host = host("a");

        assertThat(host.groups()).containsExactly(new HostedGroup("g", RUNNING, ""));
        assertThat(count(host, "g", "x")).isEqualTo(2);
    }

    @Test
    void aPredecessorThatCannotBeDeletedDoesNotStopItsReplacement() {
        base =
                TestOptions
                        .shortElections(); // a member is replaced once it has been unresponsive for an election timeout
        Host a = host("a");
        Host b = host("b");
        Host c = host("c");
        a.start("g");
        b.join("g", a.address());
        c.join("g", a.address()).close();
        Path old = root.resolve("c/replicas/1-g");
        isUndeletable = path -> path.startsWith(old);

        c.replace("g", List.of(a.address())).close();
        c.resume("g");

        assertThat(count(c, "g", "x")).isEqualTo(1);
        assertThat(old).exists();
        isUndeletable = path -> false;
        c.close();
        assertThat(host("c").groups()).containsExactly(new HostedGroup("g", RUNNING, ""));
        assertThat(old).doesNotExist();
    }

    @Test
    void filesThatCannotBeDeletedAreReportedAndDoNotBlockTheirName() {
        Host host = host("a");
        host.start("g");
        count(host, "g", "x");
        Path old = root.resolve("a/replicas/1-g");
        isUndeletable = path -> path.startsWith(old);

        assertThatThrownBy(() -> host.delete("g")).hasMessageContaining(old.toString());
        assertThat(host.groups()).isEmpty();
        host.start("g");
        assertThat(count(host, "g", "x")).isEqualTo(1);

        assertThatThrownBy(() -> host.delete("g")).hasMessageContaining(old.toString());
        assertThat(root.resolve("a/replicas/2-g")).doesNotExist();
        host.close();
        assertThat(host("a").groups()).isEmpty();
    }
}
