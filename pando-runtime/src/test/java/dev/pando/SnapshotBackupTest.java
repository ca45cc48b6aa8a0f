package dev.pando;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.testsupport.RealClock;
import dev.pando.testsupport.ReservedPorts;
import dev.pando.transport.testing.TestAuthority;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Clients back up and replay a raw log that the application compacts. */
@Tag("real-clock")
@Tag("slow")
final class SnapshotBackupTest {
    private static final String LISTEN = "127.0.0.1:0";

    /** Several chunks on the wire, so that a download is still running at its first write. */
    private static final List<byte[]> EVENTS =
            IntStream.range(0, 5).mapToObj(i -> filled(i, 900_000)).toList();

    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path dir;

    private final List<Member> members = new ArrayList<>();

    @AfterEach
    void close() {
        members.forEach(Member::close);
    }

    private RaftOptions options(String name) {
        return TestOptions.realClock().dataDir(dir.resolve(name)).segmentBytes(64 << 10);
    }

    private Member keep(Member member) {
        members.add(member);
        return member;
    }

    private static byte[] filled(int value, int length) {
        byte[] bytes = new byte[length];
        Arrays.fill(bytes, (byte) value);
        return bytes;
    }

    /** Appends entries that each fill a segment, and returns the last index. */
    private static long append(Member member, int count) {
        long last = 0;
        for (int i = 0; i < count; i++) {
            last = member.log().append(filled(i, 200_000)).index();
        }
        return last;
    }

    private static long appendAndCompact(Member member) {
        long last = append(member, 4);
        member.log().compact(last, EVENTS);
        return last;
    }

    private static List<Entry> take(Listener listener, long last) {
        try (listener) {
            List<Entry> entries = new ArrayList<>(List.of(listener.next()));
            while (entries.get(entries.size() - 1).index() < last) {
                entries.add(listener.next());
            }
            return entries;
        }
    }

    private static void assertReplays(Replay replay, long snapshotIndex, List<Entry> entries) {
        try (replay) {
            Snapshot snapshot = replay.snapshot().orElseThrow();
            assertThat(snapshot.index()).isEqualTo(snapshotIndex);
            List<byte[]> events = new ArrayList<>();
            snapshot.forEach(events::add);
            assertThat(Arrays.deepEquals(events.toArray(), EVENTS.toArray())).isTrue();
            assertThat(take(replay.entries(), entries.get(entries.size() - 1).index()))
                    .isEqualTo(entries);
        }
    }

    private static PandoClient connect(Member member) {
        return PandoClient.connect(List.of(member.self().address()));
    }

    /** A destination that blocks its first write until an action has finished. */
    private static final class Stalling extends ByteArrayOutputStream {
        private final Runnable action;

        Stalling(Runnable action) {
            this.action = action;
        }

        @Override
        public synchronized void write(byte[] bytes, int offset, int length) {
            if (size() == 0) {
                action.run();
            }
            super.write(bytes, offset, length);
        }
    }

    private Path save(ByteArrayOutputStream out) throws IOException {
        return Files.write(dir.resolve("backup"), out.toByteArray());
    }

    @Test
    void aBackupOutlastsCompactionsWhileItsDestinationStalls() throws IOException {
        Member member = keep(options("old").start(LISTEN));
        long snapshotIndex = appendAndCompact(member);
        long last = append(member, 12);
        List<Entry> entries = take(member.log().listen(snapshotIndex + 1), last);
        Stalling out = new Stalling(() -> {
            appendAndCompact(member);
            appendAndCompact(member);
        });
        Backup backup;
        try (PandoClient client = connect(member)) {
            backup = client.backup(out);
        }

        long term = member.term().number();
        assertThat(backup).isEqualTo(new Backup(member.status().cluster(), last, term, out.size(), snapshotIndex));
        assertThat(Backup.verify(save(out))).isEqualTo(backup);
        Member restored = keep(options("new").restore(LISTEN, save(out)));
        assertReplays(restored.log().listenFromSnapshot(), snapshotIndex, entries);
        assertThat(restored.log().append(new byte[1]).index()).isGreaterThan(last);
        assertThat(restored.roster().voters()).containsExactly(restored.self());
    }

    @Test
    void aClientWithACertificateBacksUpAndReplays() throws IOException {
        TestAuthority authority = new TestAuthority("authority");
        Member member = keep(options("old")
                .tls(authority.member().in(dir, "member", authority))
                .start(LISTEN));
        long snapshotIndex = appendAndCompact(member);
        long last = append(member, 1);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (PandoClient client = PandoClient.connect(
                List.of(member.self().address()),
                RealClock.TIMEOUT,
                authority.client().in(dir, "client", authority))) {
            assertThat(client.backup(out)).isEqualTo(Backup.verify(save(out)));
            assertReplays(
                    client.listenFromSnapshot(),
                    snapshotIndex,
                    take(member.log().listen(last), last));
        }
    }

    private List<Member> threeMembers() {
        Member first = keep(options("1").start(LISTEN));
        List<String> via = List.of(first.self().address());
        return List.of(
                first, keep(options("2").join(LISTEN, via)), keep(options("3").join(LISTEN, via)));
    }

    @Test
    void aBackupFailsClearlyIfItsMemberStopsAndNoOtherHasTheSnapshot() throws IOException {
        Member serving = threeMembers().get(2);
        long snapshotIndex = appendAndCompact(serving);
        String address = serving.self().address();
        Stalling out = new Stalling(serving::close);
        try (PandoClient client = connect(serving)) {
            assertThatThrownBy(() -> client.backup(out))
                    .isInstanceOf(NotDoneException.class)
                    .hasMessage("The member at " + address + " stopped sending its snapshot up to index "
                            + snapshotIndex + ", and the download could not continue on another connection. Discard"
                            + " the incomplete backup, and start a new one.");
            assertThatThrownBy(() -> Backup.verify(save(out)))
                    .isInstanceOf(InvalidDataException.class)
                    .hasMessageContaining("is truncated");

            ByteArrayOutputStream again = new ByteArrayOutputStream();
            assertThat(client.backup(again)).isEqualTo(Backup.verify(save(again)));
        }
    }

    @Test
    void theEntriesOfABackupContinueOnAnotherMember() throws IOException {
        List<Member> cluster = threeMembers();
        long last = append(cluster.get(0), 12);
        Stalling out = new Stalling(cluster.get(2)::close);
        try (PandoClient client = connect(cluster.get(2))) {
            assertThat(client.backup(out)).isEqualTo(Backup.verify(save(out)));
        }
        Member restored = keep(options("new").restore(LISTEN, save(out)));
        assertThat(take(restored.log().listen(1), last))
                .isEqualTo(take(cluster.get(0).log().listen(1), last));
    }

    @Test
    void aSnapshotContinuesAfterItsMemberRestarts() throws IOException {
        Member member = keep(options("old").start(ports.address()));
        long snapshotIndex = appendAndCompact(member);
        long last = append(member, 1);
        List<Entry> entries = take(member.log().listen(last), last);
        try (PandoClient client = connect(member)) {
            Replay replay = client.listenFromSnapshot();
            Snapshot snapshot = replay.snapshot().orElseThrow();
            List<byte[]> events = new ArrayList<>();
            for (byte[] event : snapshot) {
                events.add(event);
                if (events.size() == 2) {
                    String address = member.self().address();
                    member.close();
                    keep(options("old").resume(address));
                }
            }
            assertThat(snapshot.index()).isEqualTo(snapshotIndex);
            assertThat(Arrays.deepEquals(events.toArray(), EVENTS.toArray())).isTrue();
            assertThat(take(replay.entries(), last)).isEqualTo(entries);
        }
    }

    @Test
    void aReplayStartsAtIndexOneWithoutASnapshotAndReportsLaterCompaction() {
        Member member = keep(options("old").start(LISTEN));
        try (PandoClient client = connect(member);
                Replay replay = client.listenFromSnapshot()) {
            assertThat(replay.snapshot()).isEmpty();
            assertThat(replay.entries().next().index()).isEqualTo(1);
            append(member, 30); // more than the listener buffers
            long snapshotIndex = appendAndCompact(member);
            assertThatThrownBy(() -> take(replay.entries(), snapshotIndex))
                    .isInstanceOfSatisfying(
                            CompactedException.class,
                            e -> assertThat(e.snapshotIndex()).isEqualTo(snapshotIndex));
            assertThatThrownBy(() -> take(client.tail(1, true), snapshotIndex))
                    .isInstanceOf(CompactedException.class)
                    .hasMessageContaining("Entry 1 was compacted");
        }
    }

    @Test
    void theIndexOfARawLogAdvancesOnlyIfItsSnapshotCoversAllData() throws IOException {
        Member member = keep(options("old").start(LISTEN));
        long snapshotIndex = appendAndCompact(member);
        try (PandoClient client = connect(member)) {
            ByteArrayOutputStream covered = new ByteArrayOutputStream();
            client.backup(covered);
            Member restored = keep(options("new").restore(LISTEN, save(covered), 1_000));
            long next = restored.log().append("next".getBytes(UTF_8)).index();
            long first = restored.log().firstIndex();
            assertThat(first).isGreaterThan(snapshotIndex + 1_000);
            assertReplays(
                    restored.log().listenFromSnapshot(),
                    first - 1,
                    take(restored.log().listen(first), next));

            long raw = append(member, 1);
            ByteArrayOutputStream uncovered = new ByteArrayOutputStream();
            client.backup(uncovered);
            assertThatThrownBy(() -> options("other").restore(LISTEN, save(uncovered), 1_000))
                    .isInstanceOf(InvalidDataException.class)
                    .hasMessageContaining("because entry " + raw + " is a raw entry");
            keep(options("other").restore(LISTEN, save(uncovered)));
        }
    }
}
