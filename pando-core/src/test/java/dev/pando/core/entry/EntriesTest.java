package dev.pando.core.entry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class EntriesTest {
    private static final LogEntry FIRST = entry(10, 2, 500, EntryKind.DATA, 7, 20, 3);

    /** Runs of 5, 1, 1 and 3 entries, no two of the same length. */
    private final List<LogEntry> plain = IntStream.range(0, 10)
            .mapToObj(i -> LogEntry.encode(0, 1 + i, 1, Math.min(Math.max(i, 4), 7), Proposal.data(new byte[i])))
            .toList();

    private static LogEntry entry(
            long index, long term, long timeMs, EntryKind kind, long session, long sequence, int machine) {
        return LogEntry.encode(0, index, term, timeMs, new Proposal(kind, session, sequence, machine, new byte[1]));
    }

    private static byte[] records(List<LogEntry> entries) {
        ByteBuffer records = ByteBuffer.allocate((int) bytes(entries));
        entries.forEach(entry -> entry.writeTo(records));
        return records.array();
    }

    private static long bytes(List<LogEntry> entries) {
        return entries.stream().mapToLong(LogEntry::length).sum();
    }

    /** Decodes the entries from one array, as from a message. */
    private static Entries contiguous(List<LogEntry> entries) throws InvalidEntryException {
        byte[] records = records(entries);
        Entries.Builder builder = new Entries.Builder();
        for (int offset = 0; offset < records.length; ) {
            offset += builder.decode(0, records, offset, records.length);
        }
        return builder.build();
    }

    private static List<Integer> sizes(List<LogEntry> entries) {
        return Arrays.stream(Entries.runsOf(entries)).map(EntryRun::size).toList();
    }

    @Test
    void nestedSubListsEqualThoseOfAPlainList() throws InvalidEntryException {
        Entries all = contiguous(plain);
        assertThat(sizes(all)).containsExactly(5, 1, 1, 3);
        Entries middle = all.subList(1, 9);
        for (int from = 0; from <= 8; from++) {
            for (int to = from; to <= 8; to++) {
                List<LogEntry> expected = plain.subList(1 + from, 1 + to);
                Entries part = middle.subList(from, to);

                assertThat(part).isEqualTo(expected).hasSameHashCodeAs(expected);
                assertThat(part.iterator()).toIterable().containsExactlyElementsOf(expected);
                assertThat(Entries.bytesOf(part)).isEqualTo(bytes(expected));
            }
        }
    }

    @Test
    void subListRejectsAccessOutsideItsBounds() throws InvalidEntryException {
        Entries one = contiguous(plain).subList(2, 3);

        assertThatThrownBy(() -> one.get(1)).isInstanceOf(IndexOutOfBoundsException.class);
        assertThatThrownBy(() -> one.get(-1)).isInstanceOf(IndexOutOfBoundsException.class);
        assertThatThrownBy(() -> one.subList(0, 2)).isInstanceOf(IndexOutOfBoundsException.class);
        assertThatThrownBy(() -> one.subList(1, 1).iterator().next()).isInstanceOf(NoSuchElementException.class);
        assertThatThrownBy(() -> Entries.runsOf(one)[0].part(1, 1)).isInstanceOf(IndexOutOfBoundsException.class);
    }

    @Test
    void anyHeaderDiscontinuityStartsAnotherRun() throws InvalidEntryException {
        assertThat(sizes(contiguous(List.of(FIRST, entry(11, 2, 500, EntryKind.DATA, 7, 21, 3)))))
                .containsExactly(2);

        Map<String, LogEntry> others = Map.of(
                "index", entry(12, 2, 500, EntryKind.DATA, 7, 21, 3),
                "term", entry(11, 3, 500, EntryKind.DATA, 7, 21, 3),
                "time", entry(11, 2, 501, EntryKind.DATA, 7, 21, 3),
                "kind", entry(11, 2, 500, EntryKind.NOOP, 7, 21, 3),
                "session", entry(11, 2, 500, EntryKind.DATA, 8, 21, 3),
                "repeated sequence", entry(11, 2, 500, EntryKind.DATA, 7, 20, 3),
                "no sequence", entry(11, 2, 500, EntryKind.DATA, 7, 0, 3),
                "machine", entry(11, 2, 500, EntryKind.DATA, 7, 21, 4));
        for (Map.Entry<String, LogEntry> other : others.entrySet()) {
            assertThat(sizes(contiguous(List.of(FIRST, other.getValue()))))
                    .as(other.getKey())
                    .containsExactly(1, 1);
        }
    }

    @Test
    void onlyDataEntriesShareARun() throws InvalidEntryException {
        for (EntryKind kind : EntryKind.values()) {
            Entries two = contiguous(List.of(entry(1, 1, 0, kind, 0, 0, 0), entry(2, 1, 0, kind, 0, 0, 0)));

            assertThat(sizes(two)).isEqualTo(kind == EntryKind.DATA ? List.of(2) : List.of(1, 1));
        }
    }

    @Test
    void nonAdjacentRecordsDoNotShareARun() throws InvalidEntryException {
        Entries once = contiguous(plain);
        Entries apart = contiguous(List.of(plain.get(0), FIRST, plain.get(1)));

        assertThat(sizes(List.of(once.get(0), once.get(1)))).containsExactly(2);
        assertThat(sizes(List.of(once.get(0), contiguous(plain).get(1)))).containsExactly(1, 1);
        assertThat(sizes(List.of(apart.get(0), apart.get(2)))).containsExactly(1, 1);
    }

    @Test
    void runHoldsAtMost256Entries() {
        assertThat(sizes(LogEntry.encodeAll(0, 1, 1, 0, Proposal.data(new byte[600][0]))))
                .containsExactly(256, 256, 88);
    }

    @Test
    void runCountsTheEntriesThatFitAByteLimit() throws InvalidEntryException {
        EntryRun run = Entries.runsOf(contiguous(plain))[0];
        for (int count = 0; count <= 5; count++) {
            long bytes = bytes(plain.subList(0, count));

            assertThat(run.bytesOf(count)).isEqualTo(bytes);
            assertThat(run.sizeWithin(bytes)).isEqualTo(count);
            assertThat(run.sizeWithin(bytes - 1)).isEqualTo(Math.max(0, count - 1));
        }
    }

    @Test
    void runCanBeWrittenInSeveralChunks() throws InvalidEntryException {
        EntryRun run = Entries.runsOf(contiguous(plain))[3];
        ByteBuffer written = ByteBuffer.allocate(run.bytes() + 1).limit(60);

        assertThat(run.writeTo(written, 0)).isEqualTo(60);
        assertThat(run.writeTo(written.limit(written.capacity()), 60)).isEqualTo(run.bytes() - 60);
        assertThat(written.flip()).isEqualTo(ByteBuffer.wrap(records(plain.subList(7, 10))));
    }

    @Test
    void builtEntriesAreUnaffectedByLaterAdditions() {
        Entries.Builder builder = new Entries.Builder();
        List<Entries> built = new ArrayList<>();
        for (LogEntry entry : plain) {
            builder.addAll(List.of(entry));
            built.add(builder.build());
        }

        for (int i = 0; i < plain.size(); i++) {
            assertThat(built.get(i).iterator()).toIterable().containsExactlyElementsOf(plain.subList(0, i + 1));
        }
    }
}
