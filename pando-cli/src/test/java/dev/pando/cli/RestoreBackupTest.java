package dev.pando.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.cli.support.PandoFacade;
import dev.pando.recipes.ReplicatedLock;
import dev.pando.recipes.ReplicatedMap;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code pando start --restore --advance-index} with backups that it cannot replay. */
@Tag("real-clock")
@Tag("extended")
final class RestoreBackupTest {
    @TempDir
    Path dir;

    private final Cli cli = new Cli(PandoFacade.PANDO);

    private Path file() {
        return dir.resolve("backup");
    }

    private void backUp(RaftOptions options, Consumer<Member> use) throws IOException {
        try (Member member = options.ephemeral().start("127.0.0.1:0");
                PandoClient client = PandoClient.connect(List.of(member.self().address()));
                OutputStream out = Files.newOutputStream(file())) {
            use.accept(member);
            client.backup(out);
        }
    }

    private void assertRejected(String reason, String... options) throws IOException {
        Path data = dir.resolve("data");
        Stream<String> start = Stream.of("start", "--listen=127.0.0.1:0", "--data=" + data, "--exit-with-stdin");
        Stream<String> restore = Stream.of("--restore=" + file(), "--advance-index=1000");

        int code = cli.run(
                Stream.concat(Stream.concat(start, restore), Stream.of(options)).toArray(String[]::new));

        assertThat(code).isEqualTo(1);
        assertThat(cli.err()).contains(file() + " cannot be restored, because " + reason);
        try (Stream<Path> left = Files.list(data)) {
            assertThat(left.map(path -> path.getFileName().toString())).isSubsetOf("lock");
        }
    }

    @Test
    void aStateMachineThatTheCliLacksIsNamed() throws IOException {
        backUp(ReplicatedLock.register(ReplicatedMap.register(Raft.options(), "m"), "locks"), member -> {
            ReplicatedMap.of(member, "m").put("key", new byte[1]);
            ReplicatedLock.of(member, "locks").tryLock("lock", "owner", Duration.ofMinutes(1));
        });
        String remedy = ". Register the same state machines as in the original cluster. The CLI can register maps,"
                + " lock tables, queues and counters (--map, --locks, --queue, --counter);"
                + " restore anything else from the application, with RaftOptions.restore.";

        assertRejected("it uses the state machine 'm' of kind 'pando/map'" + remedy);
        assertRejected("it uses the state machine 'locks' of kind 'pando/lock'" + remedy, "--map=m");
    }

    @Test
    void aRawEntryAfterTheSnapshotIsNamed() throws IOException {
        long[] index = new long[1];
        backUp(
                Raft.options(),
                member -> index[0] = member.log().append(new byte[1]).index());

        assertRejected("entry " + index[0] + " is a raw entry, and the index cannot be advanced after one. Continue"
                + " without advancing the index. To advance it then, cover the whole log with Log.compact, make a new"
                + " backup, and restore that.");
    }
}
