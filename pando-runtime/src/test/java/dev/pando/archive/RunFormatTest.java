package dev.pando.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.ArchiveStore;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.ClusterId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Archives outlive releases, so the name and the bytes of a run must stay readable. */
final class RunFormatTest {
    private static final ClusterId CLUSTER = new ClusterId(1, -2);
    private static final List<RunFormat.Dated> ENTRIES = List.of(
            dated(7, 2, 1_000, Proposal.noop()),
            dated(8, 2, 1_005, new Proposal(EntryKind.DATA, -5, 9, 65_535, "tea".getBytes(UTF_8))),
            dated(9, 3, 1_005, new Proposal(EntryKind.DATA, 4, 1, 0, new byte[0])));

    private static final String GOLDEN_NAME = "0000000000000001fffffffffffffffe/"
            + "0000000000000000007-0000000000000000009-1800000001000-1800000001005-1005-eb020dc1.run";
    private static final String GOLDEN = "H4sIAAAAAAAA/wtw9HPxDwr1Y2BgYGSAAMb/EPAPymdnZGRgesH+YvnHQxtN"
            + "gHym//+ZGVhZOX9D1f1nZC5JTWQC6f8BF/oPZzEAAOIHAJtjAAAA";

    @TempDir
    Path dir;

    private static RunFormat.Dated dated(long index, long term, long timeMs, Proposal proposal) {
        return new RunFormat.Dated(
                LogEntry.encode(0, index, term, timeMs, proposal), 1_800_000_000_000L + timeMs, true);
    }

    private static Piece goldenPiece() {
        return Piece.parse(new ArchiveStore.Item(GOLDEN_NAME, 0)).orElseThrow();
    }

    @Test
    void writtenRunHasTheStoredNameAndTheSameEntries() throws IOException {
        Piece piece;
        try (RunFormat.Writer writer = new RunFormat.Writer(
                CLUSTER, true, ENTRIES.get(0), ENTRIES.get(0).dateMs())) {
            writer.add(ENTRIES.get(1));
            writer.add(ENTRIES.get(2));
            piece = writer.putInto(new DirectoryStore(dir));
        }
        byte[] stored = Files.readAllBytes(dir.resolve(piece.name()));

        assertThat(piece.name()).isEqualTo(GOLDEN_NAME);
        assertThat(RunFormat.decode(piece, stored)).isEqualTo(new RunFormat.Run(ENTRIES, true));
    }

    @Test
    void runOfFormatOneIsRead() throws IOException {
        assertThat(RunFormat.decode(goldenPiece(), Base64.getDecoder().decode(GOLDEN)))
                .isEqualTo(new RunFormat.Run(ENTRIES, true));
    }

    @Test
    void noFlippedBitOrTruncationChangesTheEntriesUnnoticed() throws IOException {
        byte[] golden = Base64.getDecoder().decode(GOLDEN);
        for (int bit = 0; bit < golden.length * Byte.SIZE; bit++) {
            byte[] flipped = golden.clone();
            flipped[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
            try {
                assertThat(RunFormat.decode(goldenPiece(), flipped).entries()).isEqualTo(ENTRIES);
            } catch (BadPieceException e) {
                assertThat(e).hasMessageContaining(GOLDEN_NAME);
            }
            byte[] truncated = Arrays.copyOf(golden, bit / Byte.SIZE);
            assertThatThrownBy(() -> RunFormat.decode(goldenPiece(), truncated)).isInstanceOf(BadPieceException.class);
        }
    }

    @Test
    void runUnderAnotherNameIsRejected() {
        Piece renamed = Piece.parse(new ArchiveStore.Item(GOLDEN_NAME.replace("07-", "06-"), 0))
                .orElseThrow();

        assertThatThrownBy(() -> RunFormat.decode(renamed, Base64.getDecoder().decode(GOLDEN)))
                .hasMessageContaining("other entries than its name states");
    }
}
