package dev.pando.http;

import dev.pando.Host;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.testsupport.RealClock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;

/**
 * Hosts on loopback, each with a server. A group has the map {@code data} unless its name starts with {@code raw}, and
 * fails to start if its name is in {@link #broken}.
 */
public final class ServedHosts implements AutoCloseable {
    final List<String> broken = new CopyOnWriteArrayList<>();

    private final List<Host> hosts = new ArrayList<>();
    private final List<HttpServer> servers = new ArrayList<>();

    public ServedHosts(Path dir, int count, int shards) {
        this(dir, count, shards, UnaryOperator.identity());
    }

    public ServedHosts(Path dir, int count, int shards, UnaryOperator<HttpOptions> adjust) {
        for (int i = 0; i < count; i++) {
            ServedMap map = new ServedMap("data");
            Host host = Raft.options()
                    .dataDir(dir.resolve("host" + i))
                    .electionTimeout(RealClock.ELECTION_TIMEOUT)
                    .host(":0", group -> {
                        if (broken.contains(group)) {
                            throw new IllegalStateException("broken on purpose");
                        }
                        return group.startsWith("raw") ? Raft.options() : map.registerForGroup(Raft.options(), group);
                    });
            hosts.add(host);
            HttpOptions options =
                    HttpServer.options().map(map).shards(shards, () -> PandoClient.connect(host.address()));
            servers.add(adjust.apply(options).start(host, ":0"));
        }
    }

    /** Starts a group on the first of the given hosts, and joins it on the others. Returns its first member. */
    public Member create(String group, int first, int... others) {
        Member member = host(first).start(group);
        for (int other : others) {
            host(other).join(group, host(first).address());
        }
        return member;
    }

    public Host host(int number) {
        return hosts.get(number);
    }

    HttpServer server(int number) {
        return servers.get(number);
    }

    public Client client(int number) {
        return new Client(servers.get(number));
    }

    @Override
    public void close() {
        servers.forEach(HttpServer::close);
        hosts.forEach(Host::close);
    }
}
