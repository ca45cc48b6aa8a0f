package dev.pando.recipes;

import dev.pando.CommandContext;
import dev.pando.recipes.quota.LimitedMachine;
import dev.pando.recipes.time.DeadlineIndex;
import dev.pando.recipes.time.Deadlines;
import dev.pando.recipes.wire.Wire;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state machine behind {@link ReplicatedQueue}. Item ids and lease tokens are Raft log indexes. A point-in-time
 * view for a snapshot costs one reference per item.
 */
final class QueueMachine extends LimitedMachine<QueueCommand, QueueCommand.Result> {
    /** The snapshot format of a queue that has no delivery limit, dead letters or delays. */
    private static final int PLAIN_FORMAT = 1;

    private static final int FORMAT = 2;

    /** A page of dead letters ends before it exceeds this size, unless it would be empty. */
    private static final int MAX_PAGE_BYTES = 1 << 20;

    private static final String AVAILABLE = "available";
    private static final QueueCommand.Result YES = new QueueCommand.Result(true, 0, null);
    private static final QueueCommand.Result NO = new QueueCommand.Result(false, 0, null);

    /** All items except the dead letters, by id. */
    private final SortedMap<Long, Item> items = new TreeMap<>();

    /** The items that reached the delivery limit, by id. */
    private final NavigableMap<Long, Item> deadLetters = new TreeMap<>();

    /** How often an item may be taken, or 0 for no limit. */
    private long maxDeliveries;

    /** The size of the items and dead letters. */
    private long bytes;

    // Indexes derived from the items.

    /** The ids of the items that are neither leased nor delayed. */
    private final TreeSet<Long> waiting = new TreeSet<>();

    /** The ids of the leased items, by token. */
    private final Map<Long, Long> taken = new TreeMap<>();

    /** The ends of the leases, by token. */
    private final DeadlineIndex<Long> deadlines = new DeadlineIndex<>();

    /** The ends of the delays, by id. */
    private final DeadlineIndex<Long> delays = new DeadlineIndex<>();

    /**
     * @param takes how many times the item has been taken
     * @param token the current lease's token, or 0 if the item is not leased
     * @param expiresAtMs when the current lease or delay ends, or 0 if there is neither
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Item(byte[] bytes, long takes, long token, long expiresAtMs) {
        boolean isDelayed() {
            return token == 0 && expiresAtMs != 0;
        }
    }

    QueueMachine() {
        super("queue");
    }

    @Override
    public QueueCommand.Result apply(CommandContext context, QueueCommand command) {
        onDeadline(context); // results must not depend on whether the runtime has called it
        int before = waiting.size();
        QueueCommand.Result result = execute(context, command);
        wakeTakers(context, before);
        return result;
    }

    /** Wakes one taker for each item that has become available. */
    private void wakeTakers(CommandContext context, int availableBefore) {
        for (int i = availableBefore; i < waiting.size(); i++) {
            context.wakeOne(AVAILABLE);
        }
    }

    @Override
    public Optional<String> waitKey(QueueCommand query) {
        return Optional.of(AVAILABLE);
    }

    @Override
    protected long bytes() {
        return bytes;
    }

    private static long sizeOf(byte[] item) {
        return (long) ENTRY_BYTES + item.length;
    }

    /** Stops counting an item that has left the queue, if there is one. */
    private QueueCommand.Result forget(@Nullable Item item) {
        bytes -= item == null ? 0 : sizeOf(item.bytes());
        return item == null ? NO : YES;
    }

    private QueueCommand.Result execute(CommandContext context, QueueCommand command) {
        if (command instanceof QueueCommand.SetQuota quota) {
            change(quota.change());
            return YES;
        }
        if (command instanceof QueueCommand.Offer offer) {
            requireCapacity(sizeOf(offer.bytes()));
            bytes += sizeOf(offer.bytes());
            put(context.index(), new Item(offer.bytes(), 0, 0, 0));
            return new QueueCommand.Result(true, context.index(), null);
        }
        if (command instanceof QueueCommand.Take take) {
            return take(context, take.leaseMs());
        }
        if (command instanceof QueueCommand.Renew renew) {
            return renew(context, renew);
        }
        if (command instanceof QueueCommand.ConfirmTake confirm) {
            return confirmTake(context, confirm.token(), confirm.leaseMs());
        }
        if (command instanceof QueueCommand.Done done) {
            return forget(removed(done.token()));
        }
        if (command instanceof QueueCommand.GiveBack back) {
            return giveBack(back.token(), 0);
        }
        if (command instanceof QueueCommand.GiveBackLater back) {
            return giveBack(back.token(), back.delayMs() > 0 ? Deadlines.after(context.timeMs(), back.delayMs()) : 0);
        }
        if (command instanceof QueueCommand.UndoTake undo) {
            return undoTake(undo.token());
        }
        if (command instanceof QueueCommand.LimitDeliveries limit) {
            maxDeliveries = Math.max(0, limit.max());
            return YES;
        }
        if (command instanceof QueueCommand.Requeue requeue) {
            return requeue(requeue.id());
        }
        if (command instanceof QueueCommand.Discard discard) {
            return forget(deadLetters.remove(discard.id()));
        }
        return size();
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

    private QueueCommand.Result confirmTake(CommandContext context, long token, long leaseMs) {
        Long id = taken.get(token);
        if (id == null) {
            return new QueueCommand.Result(false, token, null);
        }
        renew(context, new QueueCommand.Renew(token, leaseMs));
        Item item = Objects.requireNonNull(items.get(id), "A leased item must be in the queue.");
        return new QueueCommand.Result(true, token, new QueueItem(id, token, item.takes(), item.bytes()));
    }

    /** @param dueAtMs when the item can be taken again, or 0 for at once */
    private QueueCommand.Result giveBack(long token, long dueAtMs) {
        Long id = taken.get(token);
        Item item = removed(token);
        if (id == null || item == null) {
            return NO;
        }
        if (maxDeliveries > 0 && item.takes() >= maxDeliveries) {
            deadLetters.put(id, new Item(item.bytes(), item.takes(), 0, 0));
        } else {
            put(id, new Item(item.bytes(), item.takes(), 0, dueAtMs));
        }
        return YES;
    }

    private QueueCommand.Result undoTake(long token) {
        Long id = taken.get(token);
        Item item = removed(token);
        if (id == null || item == null) {
            return NO;
        }
        put(id, new Item(item.bytes(), item.takes() - 1, 0, 0));
        return YES;
    }

    private QueueCommand.Result requeue(long id) {
        Item item = deadLetters.remove(id);
        if (item == null) {
            return NO;
        }
        put(id, new Item(item.bytes(), 0, 0, 0));
        return YES;
    }

    private void put(long id, Item item) {
        items.put(id, item);
        if (item.isDelayed()) {
            delays.add(item.expiresAtMs(), id);
        } else if (item.token() == 0) {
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
    @SuppressWarnings("NullAway") // a query's result may be null
    public QueueCommand.@Nullable Result query(QueueCommand query) {
        if (query instanceof QueueCommand.Available) {
            return waiting.isEmpty() ? null : new QueueCommand.Result(true, waiting.size(), null);
        }
        if (query instanceof QueueCommand.Status) {
            int delayed = items.size() - waiting.size() - taken.size();
            QueueStatus status =
                    new QueueStatus(waiting.size(), taken.size(), delayed, deadLetters.size(), maxDeliveries);
            return new QueueCommand.Result(true, 0, null, List.of(), status);
        }
        return query instanceof QueueCommand.DeadLetters page ? page(page) : size();
    }

    private QueueCommand.Result size() {
        return new QueueCommand.Result(true, items.size(), null);
    }

    private QueueCommand.Result page(QueueCommand.DeadLetters query) {
        List<QueueItem> page = new ArrayList<>();
        long pageBytes = 0;
        for (Map.Entry<Long, Item> entry :
                deadLetters.tailMap(query.afterId(), false).entrySet()) {
            Item item = entry.getValue();
            pageBytes += item.bytes().length;
            if (page.size() >= query.limit() || (pageBytes > MAX_PAGE_BYTES && !page.isEmpty())) {
                break;
            }
            page.add(new QueueItem(entry.getKey(), 0, item.takes(), item.bytes()));
        }
        return new QueueCommand.Result(true, 0, null, List.copyOf(page));
    }

    @Override
    public long nextDeadlineMs() {
        return Math.min(deadlines.nextMs(), delays.nextMs());
    }

    @Override
    public void onDeadline(CommandContext context) {
        long nowMs = context.timeMs();
        int before = waiting.size();
        for (Long token = deadlines.firstDue(nowMs); token != null; token = deadlines.firstDue(nowMs)) {
            giveBack(token, 0);
        }
        for (Long id = delays.firstDue(nowMs); id != null; id = delays.firstDue(nowMs)) {
            Item item = Objects.requireNonNull(items.get(id), "A delayed item must be in the queue.");
            delays.remove(item.expiresAtMs(), id);
            put(id, new Item(item.bytes(), item.takes(), 0, 0));
        }
        wakeTakers(context, before);
    }

    @Override
    protected View contentView() {
        return new State(new TreeMap<>(items), maxDeliveries, new TreeMap<>(deadLetters));
    }

    private record State(SortedMap<Long, Item> items, long maxDeliveries, SortedMap<Long, Item> deadLetters)
            implements View {
        @Override
        public void writeTo(OutputStream out) throws IOException {
            boolean isPlain = maxDeliveries == 0
                    && deadLetters.isEmpty()
                    && items.values().stream().noneMatch(Item::isDelayed);
            DataOutputStream data = new DataOutputStream(out);
            data.writeByte(isPlain ? PLAIN_FORMAT : FORMAT);
            write(items, data);
            if (!isPlain) {
                Wire.writeNumber(data, maxDeliveries);
                write(deadLetters, data);
            }
        }
    }

    private static void write(SortedMap<Long, Item> items, DataOutputStream data) throws IOException {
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
    protected void restoreContent(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        int written = data.readUnsignedByte();
        if (written != PLAIN_FORMAT && written != FORMAT) {
            throw new IOException("The snapshot of a queue has format " + written
                    + ", but this version of Pando reads only formats " + PLAIN_FORMAT + " and " + FORMAT + ".");
        }
        items.clear();
        deadLetters.clear();
        maxDeliveries = 0;
        waiting.clear();
        taken.clear();
        deadlines.clear();
        delays.clear();
        read(data, this::put);
        if (written == FORMAT) {
            maxDeliveries = Wire.readNumber(data);
            read(data, deadLetters::put);
        }
        bytes = Stream.concat(items.values().stream(), deadLetters.values().stream())
                .mapToLong(item -> sizeOf(item.bytes()))
                .sum();
    }

    private static void read(DataInputStream data, BiConsumer<Long, Item> target) throws IOException {
        for (long left = Wire.readNumber(data); left > 0; left--) {
            long id = Wire.readNumber(data);
            target.accept(
                    id,
                    new Item(
                            Wire.readBytes(data), Wire.readNumber(data), Wire.readNumber(data), Wire.readNumber(data)));
        }
    }
}
