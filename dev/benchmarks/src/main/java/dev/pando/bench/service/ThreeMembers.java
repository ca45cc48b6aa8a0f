package dev.pando.bench.service;

import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.bench.load.LocalHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Three members in this JVM, on loopback sockets and real files. Closing them deletes their data. */
final class ThreeMembers implements AutoCloseable {
    private final Path directory;
    private final List<Member> members = new ArrayList<>();

    ThreeMembers(Path scratch, RaftOptions base) throws IOException {
        directory = Files.createTempDirectory(scratch, "pando-service-");
        RaftOptions options = base.electionTimeout(Duration.ofSeconds(5)); // a pause must not move the leader
        members.add(options.dataDir(directory.resolve("a")).start("127.0.0.1:0"));
        String via = members.get(0).self().address();
        members.add(options.dataDir(directory.resolve("b")).join("127.0.0.1:0", via));
        members.add(options.dataDir(directory.resolve("c")).join("127.0.0.1:0", via));
    }

    Path directory() {
        return directory;
    }

    Member leader() {
        return members.stream().filter(Member::isLeader).findFirst().orElseThrow();
    }

    Member follower() {
        return members.stream().filter(member -> !member.isLeader()).findFirst().orElseThrow();
    }

    @Override
    public void close() throws IOException {
        members.forEach(Member::close);
        LocalHost.deleteTree(directory);
    }
}
