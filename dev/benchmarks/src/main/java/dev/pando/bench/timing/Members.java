package dev.pando.bench.timing;

import dev.pando.Member;
import dev.pando.Raft;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Starts members on loopback, each in a new subdirectory. Thread-safe. */
final class Members {
    private final Path directory;
    private final AtomicInteger started = new AtomicInteger();

    Members(Path directory) {
        this.directory = directory;
    }

    Member bootstrap() {
        return Raft.options().dataDir(nextDirectory()).start(":0");
    }

    Member join(Member via) {
        return Raft.options()
                .dataDir(nextDirectory())
                .join(":0", List.of(via.self().address()));
    }

    /** Returns a mutable list of the seed and two members that have joined it. */
    List<Member> growToThree(Member seed) {
        return new ArrayList<>(List.of(seed, join(seed), join(seed)));
    }

    static Member leaderOf(List<Member> cluster) {
        return cluster.stream()
                .filter(member ->
                        member.term().leader().map(member.self()::equals).orElse(false))
                .findFirst()
                .orElseThrow();
    }

    private Path nextDirectory() {
        return directory.resolve("member" + started.incrementAndGet());
    }
}
