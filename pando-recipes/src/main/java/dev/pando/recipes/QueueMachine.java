package dev.pando.recipes;

import dev.pando.CommandContext;
import dev.pando.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The state machine behind {@link ReplicatedQueue}. Item ids and lease tokens are Raft log indexes. A point-in-time
 * view for a snapshot costs one reference per item.
 */
final class QueueMachine implements StateMachine<QueueCommand, QueueCommand.Result> {
    private static final int FORMAT = 1;
    private static final QueueCommand.Result YES = new QueueCommand.Result(true, 0, null);
    private static final QueueCommand.Result NO = new QueueCommand.Result(false, 0, null);

    /** All items, by id. */
    private final SortedMap<Long, Item> items = new TreeMap<>();

    // Indexes derived from the items.

    /** The ids of the items that are not leased. */
    private final TreeSet<Long> waiting = new TreeSet<>();

    /** The ids of the leased items, by token. */
    private final Map<Long, Long> taken = new TreeMap<>();

    /** The ends of the leases, by token. */
    private final DeadlineIndex<Long> deadlines = new DeadlineIndex<>();

    /**
     * @param takes how many times the item has been taken
     * @param token the current lease's token, or 0 if the item is not leased
     * @param expiresAtMs when the current lease ends
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Item(byte[] bytes, long takes, long token, long expiresAtMs) {}

    @Override
    public QueueCommand.Result apply(CommandContext context, QueueCommand command) {
        onDeadline(context); // results must not depend on whether the runtime has called it
        if (command instanceof QueueCommand.Offer offer) {
            put(context.index(), new Item(offer.bytes(), 0, 0, 0));
            return new QueueCommand.Result(true, context.index(), null);
        }
        if (command instanceof QueueCommand.Take take) {
            return take(context, take.leaseMs());
        }
        if (command instanceof QueueCommand.Renew renew) {
            return renew(context, renew);
        }
        if (command instanceof QueueCommand.Done done) {
            return removed(done.token()) == null ? NO : YES;
        }
        return command instanceof QueueCommand.GiveBack back ? giveBack(back.token()) : query(command);
    }

    private QueueCommand.Result take(CommandContext context, long leaseMs) {
        Long id = waiting.pollFirst();
        Item item = id == null ? null : items.get(id);
        if (id == null || item == null) {
            return NO;
        }
        long token = context.index();
        put(id, new Item(item.bytes(), item.takes() + 1, token, Deadlines.after(context.timeMs(), leaseMs)));
        return new QueueCommand.Result(true, 0, new QueueItem(id, token, item.takes() + 1, item.bytes()));
    }

    private QueueCommand.Result renew(CommandContext context, QueueCommand.Renew renew) {
        Long id = taken.get(renew.token());
        Item item = removed(renew.token());
        if (id == null || item == null) {
            return NO;
        }
        long expiresAtMs = Deadlines.after(context.timeMs(), renew.leaseMs());
        put(id, new Item(item.bytes(), item.takes(), item.token(), expiresAtMs));
        return YES;
    }

    private QueueCommand.Result giveBack(long token) {
        Long id = taken.get(token);
        Item item = removed(token);
        if (id == null || item == null) {
            return NO;
        }
        put(id, new Item(item.bytes(), item.takes(), 0, 0));
        return YES;
    }

    private void put(long id, Item item) {
        items.put(id, item);
        if (item.token() == 0) {
            waiting.add(id);
        } else {
            taken.put(item.token(), id);
            deadlines.add(item.expiresAtMs(), item.token());
        }
    }

    /** Removes and returns the item leased under a token, or returns null if there is none. */
    private @Nullable Item removed(long token) {
        Long id = taken.remove(token);
        Item item = id == null ? null : items.remove(id);
        if (item != null) {
            deadlines.remove(item.expiresAtMs(), token);
        }
        return item;
    }

    @Override
    public QueueCommand.Result query(QueueCommand query) {
        return new QueueCommand.Result(true, items.size(), null);
    }

    @Override
    public long nextDeadlineMs() {
        return deadlines.nextMs();
    }

    @Override
    public void onDeadline(CommandContext context) {
        long nowMs = context.timeMs();
        for (Long token = deadlines.firstDue(nowMs); token != null; token = deadlines.firstDue(nowMs)) {
            giveBack(token);
        }
    }

    @Override
    public void snapshot(OutputStream out) throws IOException {
        write(items, out);
    }

    @Override
    public Optional<View> view() {
        SortedMap<Long, Item> now = new TreeMap<>(items);
        return Optional.of(out -> write(now, out));
    }

    private static void write(SortedMap<Long, Item> items, OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(out);
        data.writeByte(FORMAT);
        Wire.writeNumber(data, items.size());
        for (Map.Entry<Long, Item> entry : items.entrySet()) {
            Item item = entry.getValue();
            Wire.writeNumber(data, entry.getKey());
            Wire.writeBytes(data, item.bytes());
            Wire.writeNumber(data, item.takes());
            Wire.writeNumber(data, item.token());
            Wire.writeNumber(data, item.expiresAtMs());
        }
    }

    @Override
    public void restore(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        int written = data.readUnsignedByte();
        if (written != FORMAT) {
            throw new IOException("The snapshot of a queue has format " + written
                    + ", but this version of Pando reads only format " + FORMAT + ".");
        }
        items.clear();
        waiting.clear();
        taken.clear();
        deadlines.clear();
        for (long left = Wire.readNumber(data); left > 0; left--) {
            long id = Wire.readNumber(data);
            put(
                    id,
                    new Item(
                            Wire.readBytes(data), Wire.readNumber(data), Wire.readNumber(data), Wire.readNumber(data)));
        }
    }
}
