package dev.pando.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.pando.Codec;
import dev.pando.rocksdb.RocksReader;
import dev.pando.service.Bank.Balance;
import dev.pando.service.Bank.Deposit;
import dev.pando.service.Bank.Place;
import dev.pando.service.Bank.Receipt;
import dev.pando.service.calls.CommandCodec;
import dev.pando.service.calls.QueryCodec;
import dev.pando.service.declarations.ServiceOutcome;
import dev.pando.service.keys.RequestKey;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Logs and snapshots hold these bytes, so they never change. */
final class FormatsTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final Deposit DEPOSIT = new Deposit("a", 5);
    private static final String ID_OF_K = "f6dc1034b093dd79d1b96f328cb1e489";
    private static final String RECEIPT = "{'type':'deposit','value':{'balance':5}}";

    @TempDir
    Path directory;

    private static String hex(String text) {
        return HEX.formatHex(text.replace('\'', '"').getBytes(UTF_8));
    }

    private static <T> void assertFormat(Codec<T> codec, T value, String hex) {
        assertThat(HEX.formatHex(codec.encode(value))).isEqualTo(hex);
        assertThat(codec.decode(HEX.parseHex(hex))).isEqualTo(value);
    }

    @Test
    void commandHasItsNameKeyAndFieldsButNoGetters() {
        Codec<Command<?>> codec = Bank.SERVICE.definition().type().commands();
        RequestKey key = new RequestKey(
                RequestKey.idOf("k"), 9, Bank.SERVICE.definition().keyLimits());
        String json = hex("{'account':'a','amount':5}");
        assertFormat(codec, DEPOSIT, "0107" + hex("deposit") + json);
        assertFormat(
                codec,
                new CommandCodec.Keyed(key, DEPOSIT),
                "0207" + hex("deposit") + ID_OF_K + "0000000000000009" + "00000e10" + "000f4240" + json);
    }

    @Test
    void waitingQueryHasTheKnownChecksum() {
        assertFormat(
                Bank.SERVICE.definition().queries().queries(),
                new QueryCodec.Changed(9, new Balance("a")),
                "0307" + hex("balance") + "0000000000000009" + hex("{'account':'a'}"));
    }

    @Test
    void outcomeIsAJsonObject() {
        Codec<ServiceOutcome> codec = Bank.SERVICE.definition().type().results();
        assertFormat(codec, new ServiceOutcome.Result("deposit", new Receipt(5), null), hex(RECEIPT));
        assertFormat(
                codec,
                new ServiceOutcome.Failure("overdrawn", Map.of("missing", 1L), "No."),
                hex("{'type':'overdrawn','value':{'missing':1},'@uncompared':'No.'}"));
        assertFormat(
                codec, new ServiceOutcome.Stored("{}"), hex("{'type':'@duplicate','value':null,'@uncompared':'{}'}"));
    }

    private static String snapshotOf(Replica replica) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        replica.machine.snapshot(out);
        return HEX.formatHex(out.toByteArray());
    }

    @Test
    void snapshotHasTheKeysAndThenTheState() throws IOException {
        String key = ID_OF_K + "f6525a0e5745097a" + "000000000036f268" + "00000028" + hex(RECEIPT);
        String snapshot = "01" + "00000001" + key + hex("[0,{'numbers':[1,['TreeMap','a',5]]}]");
        try (Replica writer = new Replica(Place.HEAP.handlers(), directory);
                Replica reader = new Replica(Place.HEAP.handlers(), directory)) {
            writer.client(Bank.SERVICE).withKey("k").submit(DEPOSIT);
            assertThat(snapshotOf(writer)).isEqualTo(snapshot);

            reader.machine.restore(new ByteArrayInputStream(HEX.parseHex(snapshot)));
            assertThat(reader.client(Bank.SERVICE).withKey("k").submit(DEPOSIT)).isEqualTo(new Receipt(5));
            assertThat(reader.client(Bank.SERVICE).submit(DEPOSIT)).isEqualTo(new Receipt(10));
        }
    }

    @Test
    void ownCodecWritesOnlyTheState() throws IOException {
        try (Replica replica = new Replica(Service.named("s").onHeap(() -> new byte[1], Codec.bytes()), directory)) {
            replica.machine.restore(new ByteArrayInputStream(HEX.parseHex("0100000000ff")));
            assertThat(snapshotOf(replica)).isEqualTo("0100000000ff");
        }
    }

    @Test
    void storeKeepsKeysInItsOwnFamilyAndRejectsASnapshotOfTheHeap() throws Exception {
        try (Replica replica = new Replica(Place.ROCKSDB.handlers(), directory)) {
            replica.client(Bank.SERVICE).withKey("k").submit(DEPOSIT);
            List<String> names = replica.machine.inspect(reader -> ((RocksReader) reader)
                    .family("pando-service")
                    .scan(new byte[0], null)
                    .map(entry -> new String(entry.getKey(), UTF_8))
                    .toList());
            assertThat(names).containsExactly("count", "k" + ID_OF_K, "x000000000036f268" + ID_OF_K);
            assertThatIOException()
                    .isThrownBy(() -> replica.machine.restore(new ByteArrayInputStream(new byte[] {1})))
                    .withMessageContaining("another name");
        }
    }
}
