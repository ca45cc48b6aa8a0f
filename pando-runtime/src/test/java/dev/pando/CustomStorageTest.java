package dev.pando;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.storage.CustomLogStore;
import dev.pando.storage.DiskFullException;
import dev.pando.storage.StorageException;
import dev.pando.storage.offline.OfflineDirectory;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.testing.MemoryLogStore;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real members with a custom log store or disk, and the mistakes that are possible with them. */
@Tag("real-clock")
@Tag("slow")
final class CustomStorageTest {
    private static final String ANY_PORT = "127.0.0.1:0";

    private final MemoryLogStore store = new MemoryLogStore();

    @TempDir
    Path dir;

    private RaftOptions builtIn(String name) {
        return TestOptions.realClock().dataDir(dir.resolve(name)).segmentBytes(64 << 10);
    }

    private RaftOptions custom(String name, CustomLogStore.Factory factory) {
        return builtIn(name).logStore(factory);
    }

    private static void startAndAppend(RaftOptions options, String payload) {
        try (Member member = options.start(ANY_PORT)) {
            member.log().append(payload.getBytes(UTF_8));
        }
    }

    /** Appends a marker, and returns the payloads from an index up to it. */
    private static List<String> payloads(Member member, long from) {
        member.log().append("end".getBytes(UTF_8));
        List<String> payloads = new ArrayList<>();
        try (Listener entries = member.log().listen(from)) {
            for (Entry entry : entries) {
                if (entry.kind() == Entry.Kind.DATA) {
                    String payload = new String(entry.payload(), UTF_8);
                    if (payload.equals("end")) {
                        break;
                    }
                    payloads.add(payload);
                }
            }
        }
        return payloads;
    }

    private static void assertResumesWith(RaftOptions options, String... expected) {
        try (Member member = options.resume(ANY_PORT)) {
            assertThat(payloads(member, 1)).containsExactly(expected);
        }
    }

    /** Uses {@code start} too, which would bootstrap a second cluster if it took the data for empty. */
    private static void assertRejected(RaftOptions options, String message) {
        assertThatThrownBy(() -> options.start(ANY_PORT))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining(message);
        assertThatThrownBy(() -> options.resume(ANY_PORT)).hasMessageContaining(message);
        assertThatThrownBy(options::recovery).hasMessageContaining(message);
    }

    @Test
    void aMemberKeepsItsLogInTheStoreAndClosesIt() {
        startAndAppend(custom("a", store), "one");

        assertThat(store.isOpen()).isFalse();
        assertThat(store.indexes()).isNotEmpty();
        assertThat(dir.resolve("a/groups").toFile().listFiles()[0].list())
                .containsExactlyInAnyOrder("store-version", "committed");
        assertResumesWith(custom("a", store), "one");
    }

    @Test
    void aMemberWithAStoreJoinsACompactedClusterOfBuiltInLogs() {
        try (Member first = builtIn("a").segmentBytes(8 << 10).start(ANY_PORT)) {
            long index = 0;
            for (int i = 0; i < 10; i++) {
                index = first.log().append(new byte[4000]).index();
            }
            first.log().compact(index, List.of("state".getBytes(UTF_8)));
            first.log().append("later".getBytes(UTF_8));
            try (Member second =
                    custom("b", store).join(ANY_PORT, List.of(first.self().address()))) {
                assertThat(payloads(second, index + 1)).containsExactly("later");
                assertThat(store.indexes().get(0)).isEqualTo(index + 1);
            }
        }
    }

    @Test
    void theWrongKindOfLogIsRejected() {
        startAndAppend(custom("custom", store), "one");
        startAndAppend(builtIn("built-in"), "two");
        MemoryLogStore unused = new MemoryLogStore();

        assertRejected(builtIn("custom"), "keeps its log in a custom log store");
        assertRejected(custom("built-in", unused), "Resume it without logStore()");

        assertThat(unused.metadata()).isNull();
        assertResumesWith(custom("custom", store), "one");
        assertResumesWith(builtIn("built-in"), "two");
    }

    @Test
    void anEmptyOlderOrForeignStoreIsRejected() {
        MemoryLogStore foreign = new MemoryLogStore();
        startAndAppend(custom("b", foreign), "other");
        startAndAppend(custom("a", store), "one");
        MemoryLogStore older = store.copy();
        startAndAppend(custom("a", store), "two");

        assertRejected(custom("a", new MemoryLogStore()), "is empty, although the member has run before");
        assertRejected(custom("a", older), "is an older copy");
        assertRejected(custom("a", foreign), "belongs to member");

        assertResumesWith(custom("a", store), "one", "two");
        assertResumesWith(custom("b", foreign), "other");
    }

    @Test
    void aUsedStoreNeverGetsANewMember() {
        startAndAppend(custom("a", store), "one");

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> custom("new", store).start(ANY_PORT))
                    .isInstanceOf(InvalidDataException.class)
                    .hasMessageContaining("A new member needs an empty store.");
        }
        assertThat(dir.resolve("new/identity")).doesNotExist();
        assertResumesWith(custom("a", store), "one");
    }

    @Test
    void aFailingFactoryFailsOnlyThatStart() {
        RaftOptions unreachable = custom("a", folder -> {
            throw new IllegalStateException("wrong password");
        });
        assertThatThrownBy(() -> unreachable.start(ANY_PORT))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContainingAll("could not be opened", "wrong password");

        startAndAppend(custom("a", store), "one");
        assertRejected(unreachable, "wrong password");
        assertResumesWith(custom("a", store), "one");
    }

    @Test
    void offlineToolsRejectTheDirectory() {
        startAndAppend(custom("a", store), "one");

        assertThatThrownBy(() -> OfflineDirectory.open(dir.resolve("a")))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("keeps its log in a custom log store");
        assertThatThrownBy(() -> OfflineDirectory.repair(dir.resolve("a"), false))
                .hasMessageContaining("keeps its log in a custom log store");
        assertResumesWith(custom("a", store), "one");
    }

    @Test
    void aSurvivorIsRecoveredWithItsStore() {
        try (Member first = custom("a", store).start(ANY_PORT);
                Member second = builtIn("b").join(ANY_PORT, List.of(first.self().address()))) {
            second.log().append("one".getBytes(UTF_8));
        }
        byte[] before = store.metadata();
        try (Recovery recovery = custom("a", store).recovery()) {
            assertThat(store.metadata()).isEqualTo(before);
            recovery.run();
        }
        assertResumesWith(custom("a", store), "one");
    }

    @Test
    void aBackupIsRestoredIntoAnEmptyStoreOnly() throws IOException {
        Path backup = dir.resolve("backup");
        try (Member member = custom("a", store).start(ANY_PORT);
                PandoClient client = PandoClient.connect(List.of(member.self().address()));
                OutputStream out = Files.newOutputStream(backup)) {
            member.log().append("one".getBytes(UTF_8));
            client.backup(out);
        }
        assertThatThrownBy(() -> custom("b", store).restore(ANY_PORT, backup))
                .hasMessageContaining("A new member needs an empty store.");
        assertThatThrownBy(() -> custom("a", store).restore(ANY_PORT, backup))
                .hasMessageContaining("already contains a member's data");

        MemoryLogStore empty = new MemoryLogStore();
        custom("b", empty).restore(ANY_PORT, backup).close();
        assertResumesWith(custom("b", empty), "one");
    }

    @Test
    void anAppendWaitsForAFullStore() throws Exception {
        CompletableFuture<Void> wasFull = new CompletableFuture<>();
        CustomLogStore observed = new CustomLogStore() {
            @Override
            public byte @Nullable [] metadata() {
                return store.metadata();
            }

            @Override
            public void write(Transaction transaction) throws IOException {
                try {
                    store.write(transaction);
                } catch (DiskFullException e) {
                    wasFull.complete(null);
                    throw e;
                }
            }

            @Override
            public List<byte[]> read(long from, long to, int maxBytes) {
                return store.read(from, to, maxBytes);
            }

            @Override
            public void close() {}
        };
        try (Member member = custom("a", folder -> observed).start(ANY_PORT)) {
            member.log().append("one".getBytes(UTF_8));
            store.setFull(true);
            CompletableFuture<?> waiting = member.log().appendAsync("two".getBytes(UTF_8));
            wasFull.get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);
            assertThat(waiting).isNotCompleted();

            store.setFull(false);
            waiting.get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);
        }
        assertResumesWith(custom("a", store), "one", "two");
    }

    @Test
    void aFailingStoreStopsTheMember() {
        try (Member member = custom("a", store).start(ANY_PORT)) {
            member.log().append("one".getBytes(UTF_8));
            store.failWrites(new IOException("connection lost"));
            member.log().appendAsync("two".getBytes(UTF_8));

            assertThatThrownBy(() -> member.closed().get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS))
                    .cause()
                    .isInstanceOf(StorageFailedException.class)
                    .hasMessageContainingAll("custom log store", "connection lost");
        }
        assertThat(store.isOpen()).isFalse();
        store.failWrites(null);
        assertResumesWith(custom("a", store), "one");
    }

    @Test
    void aCustomDiskHoldsAllFiles() {
        MemoryDisk disk = new MemoryDisk();
        RaftOptions options = builtIn("a").disk(disk);
        startAndAppend(options, "one");
        try (Recovery recovery = options.recovery()) {
            recovery.run();
        }

        assertResumesWith(options, "one");
        assertThat(dir).isEmptyDirectory();
    }

    @Test
    void anEphemeralMemberHasNeitherStoreNorDisk() {
        RaftOptions options = TestOptions.realClock();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> options.ephemeral().logStore(store));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> options.ephemeral().disk(new MemoryDisk()));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> options.logStore(store).ephemeral());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> options.disk(new MemoryDisk()).ephemeral());
    }
}
