package dev.pando.recipes;

import static dev.pando.recipes.DirectMap.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Golden bytes of the map's stored formats, written from the storage format reference. */
@Tag("extended")
final class MapFormatTest {
    private static final String TABLE = "01 01  0162 0179 03 00";

    private final DirectMap direct = new DirectMap();

    private static byte[] hex(String text) {
        return HexFormat.of().parseHex(text.replace(" ", ""));
    }

    @Test
    void aMapThatWasNeverWatchedWritesFormat1() {
        direct.put("a", "x");
        direct.map.list("", 1);
        direct.map.remove("a");
        direct.map.transaction().put("b", bytes("y")).commit();

        assertThat(direct.snapshot()).isEqualTo(hex(TABLE));
    }

    @Test
    void format1MayHaveKeysInAnyOrder() {
        direct.restore(hex("01 02  0162 0179 03 00  0161 0178 01 00"));

        assertThat(direct.snapshot()).isEqualTo(hex("01 02  0161 0178 01 00  0162 0179 03 00"));
    }

    @Test
    void format2HasTheChangesSinceTheFirstWatch() {
        byte[] golden = hex("02 00 03 02 02  03 0161 01 0178 01 00 00 00  03 0162 00 01 0179 03 00 00" + TABLE);
        direct.put("a", "x");
        direct.submit(MapCommand.CODEC.decode(hex("68")));
        direct.submit(MapCommand.CODEC.decode(hex("74  01 0161 00 01 01 01 0178  02 72 0161 00  70 0162 0179 00 00")));

        assertThat(direct.snapshot()).isEqualTo(golden);
        direct.restore(golden);
        assertThat(direct.snapshot()).isEqualTo(golden);
    }

    @Test
    void format2StartsWithTheLastIndexThatARestoreSkipped() {
        byte[] golden = hex("02 64  64 64 00" + TABLE);
        MapMachine machine = DirectMap.newMachine();
        Twins.restore(machine, hex(TABLE));
        machine.onIndexAdvanced(100);

        assertThat(Twins.bytes(machine)).isEqualTo(golden);
        direct.restore(golden);
        assertThat(direct.snapshot()).isEqualTo(golden);
        assertThat(direct.map.watch("b", 3).nextAsync())
                .as("a watch from the current value's version")
                .isNotDone();
        assertThat(direct.map.watch("b", 4).nextAsync()).isCompletedExceptionally();
    }

    /** A member that has restored a snapshot has less history than one that has not. */
    @Test
    void membersWithDifferentHistoriesWriteTheSameSnapshot() {
        DirectMap restarted = new DirectMap();
        for (int i = 0; i < 60; i++) {
            MapCommand command = i == 5
                    ? new MapCommand.PersistHistory()
                    : new MapCommand.Put("key " + i % 3, new byte[(i % 7) * 70_000], MapCommand.ANY, 0);
            direct.submit(command);
            restarted.submit(command);
            assertThat(restarted.snapshot()).isEqualTo(direct.snapshot());
            if (i % 4 == 0) {
                restarted.restore(restarted.snapshot());
            }
        }
    }

    /** A retry may go to an upgraded member, which must compute the same fingerprint. */
    @Test
    void aNumberedTransactionEndsWithAStableFingerprint() {
        List<MapCommand> changes = List.of(new MapCommand.Remove("a", MapCommand.ANY));
        long fingerprint = MapCommand.fingerprintOf(new MapCommand.Transaction(List.of(), changes));
        MapCommand command = new MapCommand.Transaction(List.of(), changes, fingerprint);
        byte[] golden = hex("54 00 01 72 0161 00 3dd4d5dd78302391");

        assertThat(MapCommand.CODEC.encode(command)).isEqualTo(golden);
        assertThat(MapCommand.CODEC.decode(golden)).isEqualTo(command);
    }

    @Test
    void onlyTheFirstReleasesCommandsAreAllowedAtLevel1() {
        assertThat(List.of(
                        new MapCommand.Put("a", new byte[1], 0, 0),
                        new MapCommand.Remove("a", 0),
                        new MapCommand.Size(),
                        new MapCommand.Transaction(List.of(), List.of()),
                        new MapCommand.PersistHistory()))
                .map(MapCommand.CODEC::requiredProtocolLevel)
                .containsExactly(1, 1, 1, 2, 2);
    }
}
