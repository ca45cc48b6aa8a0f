package dev.pando.http;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.testsupport.RealClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Members in this process, each with a server of its own, on loopback. */
public final class ServedCluster implements AutoCloseable {
    private final List<Member> members = new ArrayList<>();
    private final List<HttpServer> servers = new ArrayList<>();

    /** @param hasMap whether the log belongs to a map, called {@code settings} */
    public ServedCluster(int size, boolean hasMap) {
        for (int i = 0; i < size; i++) {
            ServedMap map = new ServedMap("settings");
            RaftOptions plain = Raft.options().ephemeral().electionTimeout(RealClock.ELECTION_TIMEOUT);
            RaftOptions options = hasMap ? map.register(plain) : plain;
            Member member = i == 0
                    ? options.start(":0")
                    : options.join(":0", List.of(members.get(0).self().address()));
            members.add(member);
            HttpOptions http = HttpServer.options().keepAlive(Duration.ofMillis(200));
            servers.add((hasMap ? http.map(map) : http).start(member, ":0"));
        }
    }

    public Member member(int number) {
        return members.get(number);
    }

    public HttpServer server(int number) {
        return servers.get(number);
    }

    public Client client(int number) {
        return new Client(servers.get(number));
    }

    /** Waits until all members agree on a leader, and returns its number. */
    int leader() {
        String leader = await(() -> members.stream()
                .map(member ->
                        member.term().leader().map(peer -> peer.id().toString()).orElse("?"))
                .distinct()
                .reduce((one, other) -> "?")
                .orElse("?"));
        for (int i = 0; i < members.size(); i++) {
            if (members.get(i).self().id().toString().equals(leader)) {
                return i;
            }
        }
        throw new IllegalStateException("The leader " + leader + " is not a member of this cluster.");
    }

    /** Waits until the supplier returns a value other than "?". Checks whenever any member's term changes. */
    private String await(Supplier<String> supplier) {
        CompletableFuture<String> known = new CompletableFuture<>();
        List<Member.Subscription> subscriptions = members.stream()
                .map(member -> member.onTerm(term -> {
                    String now = supplier.get();
                    if (!now.equals("?")) {
                        known.complete(now);
                    }
                }))
                .toList();
        try {
            return known.join();
        } finally {
            subscriptions.forEach(Member.Subscription::close);
        }
    }

    @Override
    public void close() {
        servers.forEach(HttpServer::close);
        members.forEach(Member::close);
    }
}
