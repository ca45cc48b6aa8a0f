package dev.pando;

import static dev.pando.SumFile.TYPE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores an imported database as a group, on real hosts. */
@Tag("real-clock")
final class FleetImportTest {
    private static final RaftOptions OPTIONS = Raft.options().machineInDirectory(TYPE, SumFile::new);

    @TempDir
    Path dir;

    @Tag("slow")
    @Test
    void importedDatabaseReachesEveryReplicaOfAGroup() throws IOException {
        Path database = Files.createDirectory(dir.resolve("old"));
        Files.writeString(database.resolve("sum"), "1000");
        OPTIONS.importDatabases(Map.of(TYPE, database), dir.resolve("import.backup"));
        try (LoopbackHosts hosts = new LoopbackHosts(dir)) {
            List<Host> all = addThreeHosts(hosts, OPTIONS);
            PandoClient client = hosts.connect(all);

            for (long advanceIndexBy : List.of(0L, 1_000_000L)) {
                String name = "sum-" + advanceIndexBy;
                client.groups().restore(Map.of(name, dir.resolve("import.backup")), 3, advanceIndexBy);

                assertThat(client.group(name).machine(TYPE).submit(1L)).isEqualTo(1_001);
                assertThat(all)
                        .map(host ->
                                host.member(name).orElseThrow().machine(TYPE).read(0L))
                        .containsOnly(1_001L);
            }
        }
    }

    @Tag("slow")
    @Test
    void newGroupStartsFromTheFilesOfOneFactory() throws IOException {
        RaftOptions importing = withImport(Raft.options(), Optional.empty());
        try (LoopbackHosts hosts = new LoopbackHosts(dir)) {
            List<Host> all = addThreeHosts(hosts, importing);
            PandoClient client = hosts.connect(all);

            client.groups().create("sum", 3);

            long sum = client.group("sum").machine(TYPE).submit(1L);
            assertThat(all)
                    .map(host -> host.member("sum").orElseThrow().machine(TYPE).read(0L))
                    .containsOnly(sum);
        }
    }

    @Tag("slow")
    @Test
    void stateMachineAddedToAGroupStartsFromTheFilesOfOneFactory() {
        RaftOptions before = Raft.options().machine(WordCount.TYPE, WordCount::new);
        RaftOptions after = withImport(before, Optional.of(true));
        List<String> addresses;
        try (LoopbackHosts hosts = new LoopbackHosts(dir)) {
            List<Host> all = addThreeHosts(hosts, before);
            hosts.groups(all).create("sum", 3);
            addresses = all.stream().map(Host::address).toList();
        }
        try (LoopbackHosts hosts = new LoopbackHosts(dir)) {
            List<Host> all = addresses.stream()
                    .map(address -> hosts.add(address, name -> after))
                    .toList();

            long sum = hosts.connect(all).group("sum").machine(TYPE).submit(1L);

            assertThat(sum).isGreaterThan(1_000);
            assertThat(all)
                    .map(host -> host.member("sum").orElseThrow().machine(TYPE).read(0L))
                    .containsOnly(sum);
        }
    }

    private static List<Host> addThreeHosts(LoopbackHosts hosts, RaftOptions groupOptions) {
        List<Host> added = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            added.add(hosts.add("127.0.0.1:0", name -> groupOptions));
        }
        return added;
    }

    /**
     * Adds a store whose factory writes a different sum into each empty directory: 1,000, then 2,000, and so on. The
     * replicas therefore agree only if they all start from the files of one of them.
     */
    private static RaftOptions withImport(RaftOptions options, Optional<Boolean> declaration) {
        AtomicLong imported = new AtomicLong();
        return options.machineInDirectory(TYPE, context -> {
            SumFile store = new SumFile(context) {
                @Override
                public Optional<Boolean> hasInitialState() {
                    return declaration;
                }
            };
            if (store.load() == 0) {
                long initialSum = imported.addAndGet(1_000);
                store.store(initialSum);
            }
            return store;
        });
    }
}
