package dev.pando.http.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftException;
import dev.pando.http.HttpServer;
import dev.pando.testsupport.RealClock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Three members on loopback, each with its console, and a client that appends one entry after another. */
final class ServedCluster implements AutoCloseable {
    private final List<Member> members = new ArrayList<>();
    private final List<HttpServer> servers = new ArrayList<>();
    private final PandoClient client;
    private final CompletableFuture<Void> appending;
    private volatile boolean isStopped;

    /** Starts all three members in this process. */
    ServedCluster(Path dir) {
        this(
                dir,
                Raft.options()
                        .electionTimeout(RealClock.ELECTION_TIMEOUT)
                        .dataDir(dir.resolve("0"))
                        .start(":0"));
    }

    /** Joins two members to the seed. The other methods cover only those two. */
    ServedCluster(Path dir, SeedProcess seed) {
        this(dir, List.of(), seed.address());
    }

    private ServedCluster(Path dir, Member seed) {
        this(dir, List.of(seed), address(seed));
    }

    private ServedCluster(Path dir, List<Member> here, String seed) {
        members.addAll(here);
        for (int i = 1; i < 3; i++) {
            members.add(Raft.options()
                    .electionTimeout(RealClock.ELECTION_TIMEOUT)
                    .dataDir(dir.resolve("" + i))
                    .join(":0", List.of(seed)));
        }
        members.forEach(member -> servers.add(HttpServer.start(member, ":0")));
        client =
                PandoClient.connect(members.stream().map(ServedCluster::address).toList());
        appending = CompletableFuture.runAsync(this::append);
    }

    private void append() {
        for (int i = 1; !isStopped; i++) {
            try {
                client.append(("order " + i).getBytes(UTF_8));
            } catch (RaftException e) {
                if (!isStopped) {
                    throw e;
                }
            }
        }
    }

    Member leader() {
        return members.stream().filter(ServedCluster::leads).findFirst().orElseThrow();
    }

    static boolean leads(Member member) {
        return member.term().leader().filter(member.self()::equals).isPresent();
    }

    List<Member> followers() {
        return members.stream().filter(member -> !leads(member)).toList();
    }

    Member member(int number) {
        return members.get(number);
    }

    /** Returns the URL of a member's console. */
    String console(Member member) {
        return servers.get(members.indexOf(member)).uri().toString();
    }

    /** Returns a member's name as the console shows it. */
    static String name(Member member) {
        return name(address(member));
    }

    static String name(String address) {
        return address.substring(address.lastIndexOf(':'));
    }

    private static String address(Member member) {
        return member.self().address();
    }

    @Override
    public void close() {
        isStopped = true;
        client.close();
        appending.join();
        servers.forEach(HttpServer::close);
        members.forEach(Member::close);
    }
}
