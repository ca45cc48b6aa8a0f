package dev.pando.service.keys;

import dev.pando.StateMachine;
import dev.pando.service.store.Records;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The request keys of a service, in the {@link Records} of its store. Numbers in names are hexadecimal.
 *
 * <ul>
 *   <li>{@code count} holds the number of keys.
 *   <li>{@code k ID} holds a key's fingerprint, expiry and outcome.
 *   <li>{@code x EXPIRY ID} is empty, and orders the keys by their expiry. These names sort last.
 * </ul>
 */
public final class StoredKeys implements KeyTable {
    private static final HexFormat HEX = HexFormat.of();
    private static final String COUNT = "count";
    private static final String KEY = "k";
    private static final String EXPIRY = "x";
    private static final int EXPIRY_END = EXPIRY.length() + 2 * Long.BYTES;

    private final Records records;
    private int size;
    private long earliestExpiryMs;

    public StoredKeys(Records records) {
        byte[] count = records.read(COUNT);
        this.records = records;
        this.size = count == null ? 0 : ByteBuffer.wrap(count).getInt();
        this.earliestExpiryMs = expiryAt(records.list(EXPIRY, 1), 0);
    }

    @Override
    public @Nullable UsedKey find(UUID id) {
        byte[] stored = records.read(KEY + hex(id));
        if (stored == null) {
            return null;
        }
        ByteBuffer bytes = ByteBuffer.wrap(stored);
        long fingerprint = bytes.getLong();
        long expiryMs = bytes.getLong();
        return new UsedKey(id, fingerprint, expiryMs, Arrays.copyOfRange(stored, bytes.position(), stored.length));
    }

    @Override
    public void add(UsedKey key) {
        byte[] stored = ByteBuffer.allocate(2 * Long.BYTES + key.outcome.length)
                .putLong(key.fingerprint)
                .putLong(key.expiryMs)
                .put(key.outcome)
                .array();
        String id = hex(key.id);
        String place = EXPIRY + HEX.toHexDigits(key.expiryMs) + id;
        size++;
        earliestExpiryMs = Math.min(earliestExpiryMs, key.expiryMs);
        records.write(Map.of(KEY + id, stored, place, new byte[0], COUNT, encodedSize()), List.of());
    }

    @Override
    public void expire(long nowMs) {
        if (earliestExpiryMs > nowMs) {
            return;
        }
        // Starting at the earliest expiry spares the store the records that were deleted before.
        List<String> places = records.list(EXPIRY + HEX.toHexDigits(earliestExpiryMs), MAX_EXPIRED_AT_ONCE + 1);
        List<String> deleted = new ArrayList<>();
        int count = 0;
        for (; count < MAX_EXPIRED_AT_ONCE && expiryAt(places, count) <= nowMs; count++) {
            deleted.add(places.get(count));
            deleted.add(KEY + places.get(count).substring(EXPIRY_END));
        }
        size -= count;
        earliestExpiryMs = expiryAt(places, count);
        records.write(Map.of(COUNT, encodedSize()), deleted);
    }

    private static long expiryAt(List<String> places, int position) {
        if (position == places.size()) {
            return StateMachine.NO_DEADLINE;
        }
        return HexFormat.fromHexDigitsToLong(places.get(position), EXPIRY.length(), EXPIRY_END);
    }

    private static String hex(UUID id) {
        return HEX.toHexDigits(id.getMostSignificantBits()) + HEX.toHexDigits(id.getLeastSignificantBits());
    }

    private byte[] encodedSize() {
        return ByteBuffer.allocate(Integer.BYTES).putInt(size).array();
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public long earliestExpiryMs() {
        return earliestExpiryMs;
    }
}
