package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pando.storage.testing.MemoryLogStore;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster of state machines is backed up and restored, with and without advancing its index. */
@Tag("real-clock")
@Tag("slow")
final class MachineBackupTest {
    private static final String LISTEN = "127.0.0.1:0";
    private static final MachineType<String, Long> TOKENS = new MachineType<>("tokens", Codec.strings(), Codec.longs());

    @TempDir
    Path dir;

    private final List<Member> members = new ArrayList<>();
    private final Map<String, MemoryLogStore> stores = new HashMap<>();
    private boolean hasCustomStores;

    /** Issues the index of each command as a token. A query returns the latest one. */
    private static final class Tokens implements StateMachine<String, Long> {
        private long latest;

        @Override
        public Long apply(CommandContext context, String command) {
            latest = context.index();
            return latest;
        }

        @Override
        public Long query(String query) {
            return latest;
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(latest);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            latest = new DataInputStream(in).readLong();
        }
    }

    @AfterEach
    void close() {
        members.forEach(Member::close);
    }

    private RaftOptions wordsOnly(String name) {
        return TestOptions.realClock()
                .dataDir(dir.resolve(name))
                .segmentBytes(64 << 10)
                .machine(WordCount.TYPE, WordCount::new);
    }

    private RaftOptions options(String name) {
        RaftOptions options = wordsOnly(name).machine(TOKENS, Tokens::new);
        return hasCustomStores ? options.logStore(stores.computeIfAbsent(name, key -> new MemoryLogStore())) : options;
    }

    private Member keep(Member member) {
        members.add(member);
        return member;
    }

    private static void awaitSnapshot(Member member, Runnable cause) {
        CompletableFuture<Void> taken = new CompletableFuture<>();
        var unused = member.onEvent(event -> {
            if (event.kind() == MemberEvent.Kind.SNAPSHOT_TAKEN) {
                taken.complete(null);
            }
        });
        cause.run();
        taken.join();
    }

    private Path file() {
        return dir.resolve("backup");
    }

    private Backup backUp(Member member) throws IOException {
        try (PandoClient client = PandoClient.connect(List.of(member.self().address()));
                OutputStream out = Files.newOutputStream(file())) {
            return client.backup(out);
        }
    }

    private static long halt(Member member) {
        return catchThrowableOfType(
                        MachineHaltedException.class,
                        () -> member.machine(WordCount.TYPE).submit("?"))
                .index();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stateSessionsSkipsAndCatalogSurvive(boolean customStores) throws IOException {
        hasCustomStores = customStores;
        Member old = keep(options("old").compaction(CompactionPolicy.never()).start(LISTEN));
        ClientSession session = old.openClientSession(Duration.ofHours(1)).join();
        session.machine(WordCount.TYPE, 1).submit("word");
        long skipped = halt(old);
        awaitSnapshot(old, () -> old.skip(skipped)); // a skip causes a snapshot
        session.machine(WordCount.TYPE, 2).submit("word");
        long token = old.machine(TOKENS).submit("");
        Backup backup = backUp(old);
        assertThat(backup.snapshotIndex()).isBetween(skipped, token - 2);

        Member restored = keep(options("new").restore(LISTEN, file()));
        assertThat(restored.machine(TOKENS).read("")).isEqualTo(token);
        ClientSession continued = restored.clientSession(session.id());
        assertThat(continued.machine(WordCount.TYPE, 1).submit("word")).isEqualTo(1);
        assertThat(continued.machine(WordCount.TYPE, 2).submit("word")).isEqualTo(2);
        assertThat(continued.machine(WordCount.TYPE, 3).submit("word")).isEqualTo(3);
        try (PandoClient client = PandoClient.connect(List.of(restored.self().address()))) {
            client.skip(skipped); // fails unless the entry is known to be skipped
        }
        assertThatThrownBy(() -> wordsOnly("lacking")
                        .join(LISTEN, List.of(restored.self().address())))
                .isInstanceOf(JoinException.class)
                .hasMessageContaining("tokens");
        long next = restored.machine(TOKENS).submit("");
        assertThat(next).isGreaterThan(token + 1_000_000_000);

        restored.close();
        Member resumed = keep(options("new").resume(LISTEN));
        Member joined =
                keep(options("joined").join(LISTEN, List.of(resumed.self().address())));
        assertThat(joined.machine(TOKENS).read("")).isEqualTo(next);
        assertThat(joined.machine(WordCount.TYPE).submit("word")).isEqualTo(4);
    }

    /** Its snapshots fail, so a skip request stays in the log after the entry that it skips. */
    private static final class WithoutSnapshots extends WordCount {
        @Override
        public void snapshot(OutputStream out) throws IOException {
            throw new IOException("No snapshots.");
        }
    }

    @Test
    void restoreWithoutTheStateMachinesReportsHowToContinue() throws IOException {
        Member old = keep(options("old").start(LISTEN));
        long token = old.machine(TOKENS).submit("");
        backUp(old);
        assertThatThrownBy(() -> wordsOnly("new").restore(LISTEN, file()))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining("it uses the state machine 'tokens'. Register the same state machines");
        Member restored = keep(options("new").restore(LISTEN, file()));
        assertThat(restored.machine(TOKENS).read("")).isEqualTo(token);
    }

    @Test
    void anAdvanceHonoursSkipRequestsAndRejectsWhatWouldHalt() throws IOException {
        Member old = keep(TestOptions.realClock()
                .segmentBytes(64 << 10)
                .dataDir(dir.resolve("old"))
                .machine(WordCount.TYPE, WithoutSnapshots::new)
                .machine(TOKENS, Tokens::new)
                .start(LISTEN));
        old.machine(TOKENS).submit("");
        old.machine(WordCount.TYPE).submit("other");
        long failing = halt(old);
        backUp(old);
        assertThatThrownBy(() -> options("new").restore(LISTEN, file(), 1_000))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining("state machine words failed to apply entry " + failing);

        old.skip(failing);
        old.machine(WordCount.TYPE).submit("word");
        assertThat(backUp(old).snapshotIndex()).isZero();
        assertThatThrownBy(() -> wordsOnly("new").restore(LISTEN, file(), 1_000))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining("it uses the state machine 'tokens'");
        assertThatThrownBy(() -> options("new").restore(LISTEN, file(), -1))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("The index can be advanced by 0 to 1000000000000000, not by -1.");
        assertThatThrownBy(() -> TestOptions.realClock()
                        .segmentBytes(64 << 10)
                        .dataDir(dir.resolve("half"))
                        .machine(WordCount.TYPE, WithoutSnapshots::new)
                        .machine(TOKENS, Tokens::new)
                        .restore(LISTEN, file(), 1_000))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining("state machine words failed to write its snapshot")
                .hasMessageEndingWith("Correct the state machine, empty the data directory, and restore again.");
        Member restored = keep(options("new").restore(LISTEN, file(), 1_000));
        assertThat(restored.machine(WordCount.TYPE).submit("word")).isEqualTo(2);
        assertThat(restored.machine(TOKENS).submit("")).isGreaterThan(failing + 1_000);
    }
}
