package dev.pando.service.keys;

import dev.pando.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A key table on the heap. All members keep the same keys. The outcomes have no replicated limit, so all tables of a
 * process share a budget for them. Beyond it, a table discards its oldest outcomes, and still recognizes their keys.
 */
public final class HeapKeys implements KeyTable {
    /** What a table may keep even if other tables have used the budget. */
    static final int RESERVED_BYTES = 256 << 10;

    private final Map<UUID, UsedKey> byId = new HashMap<>();
    private final PriorityQueue<UsedKey> withOutcome = new PriorityQueue<>(HeapKeys::compareExpiry);
    private final PriorityQueue<UsedKey> withoutOutcome = new PriorityQueue<>(HeapKeys::compareExpiry);

    private final KeyBudget budget;

    private long outcomeBytes;

    public HeapKeys(KeyBudget budget) {
        this.budget = budget;
    }

    private static int compareExpiry(UsedKey one, UsedKey other) {
        if (one.expiryMs != other.expiryMs) {
            return Long.compare(one.expiryMs, other.expiryMs);
        }
        int high = Long.compareUnsigned(one.id.getMostSignificantBits(), other.id.getMostSignificantBits());
        return high != 0
                ? high
                : Long.compareUnsigned(one.id.getLeastSignificantBits(), other.id.getLeastSignificantBits());
    }

    @Override
    public @Nullable UsedKey find(UUID id) {
        return byId.get(id);
    }

    @Override
    public void add(UsedKey key) {
        budget.tableResized(size(), size() + 1);
        insert(key);
        while (budget.freeOutcomeBytes.get() < 0 && outcomeBytes > RESERVED_BYTES) {
            UsedKey oldest = removeFirst(withOutcome);
            insert(oldest.withoutOutcome());
        }
    }

    private void insert(UsedKey key) {
        PriorityQueue<UsedKey> queue = key.hasOutcome() ? withOutcome : withoutOutcome;
        queue.add(key);
        byId.put(key.id, key);
        account(key.outcome.length);
    }

    private UsedKey removeFirst(PriorityQueue<UsedKey> queue) {
        UsedKey key = queue.remove();
        byId.remove(key.id);
        account(-key.outcome.length);
        return key;
    }

    private void account(long addedBytes) {
        outcomeBytes += addedBytes;
        budget.freeOutcomeBytes.addAndGet(-addedBytes);
    }

    @Override
    public void expire(long nowMs) {
        for (int count = 0; count < MAX_EXPIRED_AT_ONCE && earliestExpiryMs() <= nowMs; count++) {
            budget.tableResized(size(), size() - 1);
            removeFirst(queueOfEarliest());
        }
    }

    private PriorityQueue<UsedKey> queueOfEarliest() {
        if (withOutcome.isEmpty() || withoutOutcome.isEmpty()) {
            return withOutcome.isEmpty() ? withoutOutcome : withOutcome;
        }
        return compareExpiry(withOutcome.element(), withoutOutcome.element()) < 0 ? withOutcome : withoutOutcome;
    }

    @Override
    public int size() {
        return byId.size();
    }

    @Override
    public long earliestExpiryMs() {
        return byId.isEmpty() ? StateMachine.NO_DEADLINE : queueOfEarliest().element().expiryMs;
    }

    /** Removes all keys, and returns their share of the budget. */
    public void clear() {
        budget.tableResized(size(), 0);
        byId.clear();
        withOutcome.clear();
        withoutOutcome.clear();
        account(-outcomeBytes);
    }

    public void write(DataOutputStream out) throws IOException {
        out.writeInt(byId.size());
        for (UsedKey key : byId.values()) {
            out.writeLong(key.id.getMostSignificantBits());
            out.writeLong(key.id.getLeastSignificantBits());
            out.writeLong(key.fingerprint);
            out.writeLong(key.expiryMs);
            out.writeInt(key.outcome.length);
            out.write(key.outcome);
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
