package dev.pando;

import dev.pando.testsupport.RealClock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Real hosts on loopback and clients of them, all of which it closes. */
final class LoopbackHosts implements AutoCloseable {
    private final Path folder;
    private final List<Host> hosts = new ArrayList<>();
    private final List<PandoClient> clients = new ArrayList<>();

    private RaftOptions options = TestOptions.realClock();

    LoopbackHosts(Path folder) {
        this.folder = folder;
    }

    /** Replaces the options of the hosts that are added from now on. */
    void use(RaftOptions hostOptions) {
        options = hostOptions;
    }

    /** Starts a host with an empty data directory. */
    Host add() {
        return add("127.0.0.1:0", group -> Raft.options());
    }

    Host add(String listen, Function<String, RaftOptions> groups) {
        Host host = options.dataDir(folder.resolve("host" + hosts.size())).host(listen, groups);
        hosts.add(host);
        return host;
    }

    List<Host> add(int count) {
        List<Host> added = new ArrayList<>();
        while (added.size() < count) {
            added.add(add());
        }
        return added;
    }

    PandoClient connect(List<Host> via) {
        PandoClient client = PandoClient.connect(via.stream().map(Host::address).toList(), RealClock.TIMEOUT);
        clients.add(client);
        return client;
    }

    Groups groups(List<Host> via) {
        return connect(via).groups();
    }

    @Override
    public void close() {
        clients.forEach(PandoClient::close);
        hosts.forEach(Host::close);
    }
}
