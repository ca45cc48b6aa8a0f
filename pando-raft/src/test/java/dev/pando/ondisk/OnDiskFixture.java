package dev.pando.ondisk;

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

/** Starts members with a {@link FileCounter} on real files and sockets. */
@Tag("real-clock")
abstract class OnDiskFixture {

    static final String LISTEN = "127.0.0.1:0";

    @TempDir
    Path root;

    final List<String> calls = new CopyOnWriteArrayList<>();
    private final List<Member> members = new ArrayList<>();

    @AfterEach
    void closeMembers() {
        members.forEach(member -> ((LocalMember) member).closeImmediately());
    }

    RaftOptions bare(String name) {
        return TestOptions.realClock().dataDir(root.resolve(name)).segmentBytes(8 << 10);
    }

    RaftOptions options(String name) {
        return options(name, FileCounter::new);
    }

    RaftOptions options(String name, Function<MachineContext, FileCounter> factory) {
        return bare(name).machineInDirectory(FileCounter.TYPE, factory);
    }

    Member keep(Member member) {
        members.add(member);
        return member;
    }

    Member start(RaftOptions options) {
        return keep(options.start(LISTEN));
    }

    /** Joins as a read replica, so that the leader commits without it. */
    Member join(RaftOptions options, Member leader) {
        return keep(options.readReplica().join(LISTEN, leader.self().address()));
    }

    Member restart(Member member) {
        member.close();
        return keep(member.options().orElseThrow().resume(LISTEN));
    }

    static Member add(Member member, int count) {
        for (int i = 0; i < count; i++) {
            submit(member, "add");
        }
        return member;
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

    static Member compact(Member member) {
        member.compactAsync().join();
        return member;
    }

    static long halt(Member member) {
        return catchThrowableOfType(MachineHaltedException.class, () -> submit(member, "fail"))
                .index();
    }

    static CompletableFuture<MemberEvent> next(Member member, MemberEvent.Kind kind) {
        CompletableFuture<MemberEvent> found = new CompletableFuture<>();
        member.onEvent(event -> {
            if (event.kind() == kind) {
                found.complete(event);
            }
        });
        return found;
    }

    List<Path> files(String member, String suffix) throws IOException {
        try (Stream<Path> all = Files.walk(root.resolve(member)
                .resolve(suffix.startsWith(".") ? "groups/0000000000000000/snapshots" : "state-machines"))) {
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
