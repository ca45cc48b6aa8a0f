package dev.pando.service.keys;

import dev.pando.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A key table on the heap. All members keep the same keys, and recognize a key even after they have discarded its
 * outcome.
 *
 * <p>Keys live long enough for the garbage collector to copy them several times. They are therefore kept in arrays of
 * primitives, without an object for each.
 */
public final class HeapKeys implements KeyTable {
    private static final int HEADER_BYTES = 4 * Long.BYTES + Integer.BYTES;

    private final NavigableMap<Long, KeyBucket> byExpiry = new TreeMap<>();
    private final OutcomePages outcomes;
    private final KeyBudget budget;
    private KeyIndex byId = new KeyIndex();

    /** The size that the budget counts for this table. */
    private int chargedKeys;

    public HeapKeys(KeyBudget budget) {
        this.budget = budget;
        this.outcomes = new OutcomePages(budget);
    }

    @Override
    public @Nullable UsedKey find(UUID id) {
        return byId.find(id, (expiryMs, position) -> load(Objects.requireNonNull(byExpiry.get(expiryMs)), position));
    }

    private UsedKey load(KeyBucket bucket, int position) {
        byte[] outcome = outcomes.read(bucket.outcomeAddressAt(position));
        return new UsedKey(bucket.idAt(position), bucket.fingerprintAt(position), bucket.expiryMs, outcome);
    }

    @Override
    public void add(UsedKey key) {
        KeyBucket bucket = byExpiry.computeIfAbsent(key.expiryMs, KeyBucket::new);
        long outcomeAddress = outcomes.add(key.outcome);
        int position = bucket.add(key.id, key.fingerprint, outcomeAddress);
        byId.add(key.id, key.expiryMs, position);
        updateBudget();
    }

    @Override
    public void expire(long nowMs) {
        for (int count = 0; count < MAX_EXPIRED_AT_ONCE && earliestExpiryMs() <= nowMs; count++) {
            removeFirst(byExpiry.firstEntry().getValue());
        }
        updateBudget();
    }

    private void removeFirst(KeyBucket bucket) {
        int position = bucket.removeFirst();
        byId.remove(bucket.idAt(position), bucket.expiryMs, position);
        outcomes.remove(bucket.outcomeAddressAt(position));
        if (bucket.size() == 0) {
            byExpiry.remove(bucket.expiryMs);
        }
    }

    /** A bucket with a single key takes as much of the heap as the budget allows for two. */
    private void updateBudget() {
        int keys = Math.max(size(), 2 * byExpiry.size());
        budget.tableResized(chargedKeys, keys);
        chargedKeys = keys;
    }

    @Override
    public int size() {
        return byId.size();
    }

    @Override
    public long earliestExpiryMs() {
        return byExpiry.isEmpty() ? StateMachine.NO_DEADLINE : byExpiry.firstKey();
    }

    /** Removes all keys, and returns their share of the budget. */
    public void clear() {
        byId = new KeyIndex();
        byExpiry.clear();
        outcomes.clear();
        updateBudget();
    }

    public void write(DataOutputStream out) throws IOException {
        out.writeInt(size());
        byte[] header = new byte[HEADER_BYTES];
        for (KeyBucket bucket : byExpiry.values()) {
            for (int number = 0; number < bucket.size(); number++) {
                UsedKey key = load(bucket, bucket.positionOf(number));
                ByteBuffer.wrap(header)
                        .putLong(key.id.getMostSignificantBits())
                        .putLong(key.id.getLeastSignificantBits())
                        .putLong(key.fingerprint)
                        .putLong(key.expiryMs)
                        .putInt(key.outcome.length);
                out.write(header);
                out.write(key.outcome);
            }
        }
    }

    /** Replaces the keys with those that {@link #write} has written. */
    public void read(DataInputStream in) throws IOException {
        clear();
        for (int left = in.readInt(); left > 0; left--) {
            long high = in.readLong();
            long low = in.readLong();
            long fingerprint = in.readLong();
            long expiryMs = in.readLong();
            byte[] outcome = in.readNBytes(in.readInt());
            add(new UsedKey(new UUID(high, low), fingerprint, expiryMs, outcome));
        }
    }
}
