package dev.pando.core.entry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import org.junit.jupiter.api.Test;

final class EntriesTest {
    private final List<LogEntry> plain = new ArrayList<>(LogEntry.encodeAll(
            0, 1, 1, 0, Proposal.data(new byte[1], new byte[2], new byte[4], new byte[8], new byte[16])));

    @Test
    void everyPartOfAPartIsWhatAnyListWouldGive() {
        Entries middle = Entries.of(plain).subList(1, 4);
        for (int from = 0; from <= 3; from++) {
            for (int to = from; to <= 3; to++) {
                List<LogEntry> expected = plain.subList(1 + from, 1 + to);
                Entries part = middle.subList(from, to);
                List<LogEntry> each = new ArrayList<>();
                part.forEach(each::add);

                assertThat(part).isEqualTo(expected).hasSameHashCodeAs(expected);
                assertThat(part.iterator()).toIterable().containsExactlyElementsOf(expected);
                assertThat(part.toArray()).isEqualTo(expected.toArray());
                assertThat(each).isEqualTo(expected);
                assertThat(Entries.bytesOf(part))
                        .isEqualTo(expected.stream().mapToLong(LogEntry::length).sum());
            }
        }
    }

    @Test
    void aPartShowsNothingOfWhatIsAroundIt() {
        Entries none = Entries.of(plain).subList(2, 2);

        assertThatThrownBy(() -> none.get(0)).isInstanceOf(IndexOutOfBoundsException.class);
        assertThatThrownBy(() -> none.get(-1)).isInstanceOf(IndexOutOfBoundsException.class);
        assertThatThrownBy(() -> none.subList(0, 1)).isInstanceOf(IndexOutOfBoundsException.class);
        assertThatThrownBy(() -> none.iterator().next()).isInstanceOf(NoSuchElementException.class);
    }
}
