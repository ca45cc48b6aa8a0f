package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Data that was written under a higher maximum entry size is rejected at the start, or can be replicated. */
@Tag("real-clock")
final class EntryLimitTest {
    private static final String ANY_PORT = "127.0.0.1:0";

    @TempDir
    Path folder;

    private RaftOptions options(String directory, int maxEntryBytes) {
        return TestOptions.realClock()
                .dataDir(folder.resolve(directory))
                .segmentBytes(64 << 10)
                .maxEntryBytes(maxEntryBytes);
    }

    private Path backupWithEntryOf(int bytes) throws IOException {
        Path backup = folder.resolve("backup");
        try (Member old = options("old", bytes).start(ANY_PORT);
                PandoClient client = PandoClient.connect(old.self().address());
                OutputStream file = Files.newOutputStream(backup)) {
            old.log().append(new byte[bytes]);
            client.backup(file);
        }
        return backup;
    }

    @Test
    void aBackupIsRestoredOnlyWithALimitThatFitsItsPayloads() throws IOException {
        Path backup = backupWithEntryOf(10);

        assertThatThrownBy(() -> options("new", 9).restore(ANY_PORT, backup).close())
                .isInstanceOf(InvalidDataException.class)
                .hasMessageEndingWith("has 10 bytes, but this member's limit is 9 bytes. Set maxEntryBytes"
                        + " (--max-entry) to at least 10 on all members. Nothing was restored.");
        options("new", 10).restore(ANY_PORT, backup).close();
    }

    @Test
    void aLimitIsLoweredOnlyAsFarAsTheLogCanStillBeSent() {
        // A member can still send an entry that exceeds its limit by up to 4 MiB.
        int bytes = 5 << 20;
        int lowestLimit = 1 << 20;
        long index;
        try (Member member = options("first", bytes).start(ANY_PORT)) {
            index = member.log().append(new byte[bytes]).index();
        }

        assertThatThrownBy(
                        () -> options("first", lowestLimit - 1).resume(ANY_PORT).close())
                .isInstanceOf(InvalidDataException.class)
                .hasMessageStartingWith("Entry " + index + " of the log in ")
                .hasMessageEndingWith("until that entry is compacted. The data is unchanged.");

        try (Member first = options("first", lowestLimit).resume(ANY_PORT);
                Member second = options("second", lowestLimit)
                        .join(ANY_PORT, first.self().address());
                PandoClient client = PandoClient.connect(second.self().address());
                Listener tail = client.tail(index, true)) {
            assertThat(tail.next().payload()).hasSize(bytes);
        }
    }

    @Test
    void aHostRejectsABackupAboveTheGroupsLimitAndKeepsNothing() throws IOException {
        Path backup = backupWithEntryOf(10);
        try (Host host = options("host", 1 << 20)
                        .host(ANY_PORT, group -> Raft.options().maxEntryBytes(9));
                PandoClient client = PandoClient.connect(host.address())) {
            assertThatThrownBy(() -> client.groups().restore(Map.of("g", backup), 1, 0))
                    .isInstanceOf(InvalidDataException.class)
                    .hasMessageContaining("has 10 bytes, but this member's limit is 9 bytes.");
            assertThat(host.groups()).isEmpty();
        }
    }
}
