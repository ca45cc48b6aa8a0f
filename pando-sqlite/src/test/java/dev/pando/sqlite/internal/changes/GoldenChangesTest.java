package dev.pando.sqlite.internal.changes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Pins the format of protocol level 7 to bytes that follow the reference, and do not come from the encoder. */
final class GoldenChangesTest {
    private static final String HEADER = "05" + "01" + "0303332e31" + "00";
    private static final String WITH_DATE = "030158" + "00" + "8401" + "e807" + "02" + "0a0b0c0d";
    private static final String WITHOUT_DATE = "0108" + "00" + "40" + "03";
    private static final byte[] GOLDEN = HexFormat.of().parseHex(HEADER + WITH_DATE + WITHOUT_DATE);

    @Test
    void datedWritesAreEncodedAsTheGoldenBytes() {
        Inputs dated = Inputs.forReplay();
        dated.recordDate(1_000);
        Changes changes = Changes.dated(/* hasForeignKeys= */ true, new SqlCode("3.1", /* hasExtensions= */ false));
        changes.add(new Write("X", List.of(), 4, null, dated, 2, new RowChecksum(0x0a0b0c0d, /* isSampled= */ false)));
        changes.add(new Write("X", List.of(), 0, null, Inputs.forReplay(), 3, null));

        assertThat(changes.toBytes()).isEqualTo(GOLDEN);
    }

    @Test
    void theGoldenBytesGiveOnlyTheFirstWriteADateOfItsOwn() {
        ChangesReader reader = new ChangesReader(GOLDEN);
        Write first = reader.next();
        Write second = reader.next();

        assertThat(List.of(first.inputs().dateMs(7), second.inputs().dateMs(7))).containsExactly(1_000L, 7L);
        assertThat(List.of(first.settings(), second.settings())).containsExactly(4, 0);
        assertThat(reader.offset()).isEqualTo(GOLDEN.length);
    }
}
