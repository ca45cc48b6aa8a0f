package dev.pando.ondisk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pando.Consistency;
import dev.pando.MachineContext;
import dev.pando.MachineHaltedException;
import dev.pando.Member;
import dev.pando.MemberEvent;
import dev.pando.RaftOptions;
import dev.pando.TestOptions;
import dev.pando.runtime.local.LocalMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * The base of the tests of state machines on disk. It starts members with a {@link FileCounter} on real files and
 * sockets, and closes them after each test. A member's name, such as "a", is its data directory under {@link #root}.
 */
@Tag("real-clock")
abstract class OnDiskFixture {

    static final String LISTEN = "127.0.0.1:0";

    @TempDir
    Path root;

    /** The events that a test's state machines have recorded, in order. */
    final List<String> calls = new CopyOnWriteArrayList<>();

    private final List<Member> members = new ArrayList<>();

    @AfterEach
    void closeMembers() {
        members.forEach(member -> ((LocalMember) member).closeImmediately());
    }

    RaftOptions withoutStateMachine(String name) {
        return TestOptions.realClock().dataDir(root.resolve(name)).segmentBytes(8 << 10);
    }

    RaftOptions options(String name) {
        return options(name, FileCounter::new);
    }

    RaftOptions options(String name, Function<MachineContext, FileCounter> factory) {
        return withoutStateMachine(name).machineInDirectory(FileCounter.TYPE, factory);
    }

    Member closedLater(Member member) {
        members.add(member);
        return member;
    }

    Member start(RaftOptions options) {
        return closedLater(options.start(LISTEN));
    }

    /** Starts a member whose latest checkpoint holds this count. */
    Member startWithCheckpoint(String name, int count) {
        Member member = start(options(name));
        add(member, count);
        compact(member);
        return member;
    }

    /** Joins as a read replica, so that the leader commits without it. */
    Member join(RaftOptions options, Member leader) {
        return closedLater(options.readReplica().join(LISTEN, leader.self().address()));
    }

    Member restart(Member member) {
        member.close();
        return closedLater(member.options().orElseThrow().resume(LISTEN));
    }

    void assertCountAfterRestart(Member member, long expected) {
        Member restarted = restart(member);
        assertThat(count(restarted)).isEqualTo(expected);
    }

    /** Increments the counter this many times, one command at a time. */
    static void add(Member member, int count) {
        for (int i = 0; i < count; i++) {
            submit(member, "add");
        }
    }

    static long submit(Member member, String command) {
        return member.machine(FileCounter.TYPE).submit(command);
    }

    static long count(Member member) {
        return read(member, "").join();
    }

    static CompletableFuture<Long> read(Member member, String query) {
        return member.machine(FileCounter.TYPE).queries(FileCounter.QUERIES).readAsync(query, Consistency.LINEARIZABLE);
    }

    static void compact(Member member) {
        member.compactAsync().join();
    }

    /** Halts the state machine with a command that throws, and returns that command's index. */
    static long halt(Member member) {
        return catchThrowableOfType(MachineHaltedException.class, () -> submit(member, "fail"))
                .index();
    }

    static CompletableFuture<MemberEvent> nextEvent(Member member, MemberEvent.Kind kind) {
        CompletableFuture<MemberEvent> found = new CompletableFuture<>();
        member.onEvent(event -> {
            if (event.kind() == kind) {
                found.complete(event);
            }
        });
        return found;
    }

    /** Returns the files in a member's snapshot directory. A checkpoint's files have the suffix ".file". */
    List<Path> snapshotFiles(String member, String suffix) throws IOException {
        return filesUnder(root.resolve(member).resolve("groups/0000000000000000/snapshots"), suffix);
    }

    /** Returns the files in the working directories of a member's state machines. */
    List<Path> workingFiles(String member, String suffix) throws IOException {
        return filesUnder(root.resolve(member).resolve("state-machines"), suffix);
    }

    private static List<Path> filesUnder(Path directory, String suffix) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(path -> path.toString().endsWith(suffix)).sorted().toList();
        }
    }

    /** Replaces a file's content as a failing disk would, without changing its modification time. */
    static void corrupt(Path file, String content) throws IOException {
        var modified = Files.getLastModifiedTime(file);
        Files.writeString(file, content);
        Files.setLastModifiedTime(file, modified);
    }
}
