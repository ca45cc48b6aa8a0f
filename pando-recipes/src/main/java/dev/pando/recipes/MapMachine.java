package dev.pando.recipes;

import dev.pando.CommandContext;
import dev.pando.recipes.quota.LimitedMachine;
import dev.pando.recipes.table.ExpiringTable;
import dev.pando.recipes.time.Deadlines;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The state machine behind {@link ReplicatedMap}. */
final class MapMachine extends LimitedMachine<MapCommand, MapCommand.Result> {
    /** The snapshot format in which the recent history precedes the table. Format 1 is the table alone. */
    private static final int FORMAT_WITH_HISTORY = 2;

    private static final MapCommand.Result DONE = new MapCommand.Result(true, 0, null);
    private static final MapCommand.Result NOT_DONE = new MapCommand.Result(false, 0, null);

    private final ExpiringTable<MapValue> values =
            new ExpiringTable<>(MapValue.FORMAT, (key, value) -> sizeOf(key, value.length()));
    private final MapHistory history;
    private final MapQueries queries;
    private final MapWatch watch;

    /** @param watch notified of each change as it is applied; must not modify the map or throw */
    MapMachine(MapWatch watch) {
        this(watch, HistoryBudget.READ, HistoryBudget.UNREAD);
    }

    MapMachine(MapWatch watch, HistoryBudget readBudget, HistoryBudget unreadBudget) {
        super("map");
        this.watch = watch;
        this.history = new MapHistory(values, readBudget, unreadBudget);
        this.queries = new MapQueries(values, history);
    }

    @Override
    public MapCommand.Result apply(CommandContext context, MapCommand command) {
        onDeadline(context); // results must not depend on whether the runtime has called it
        return execute(context, command);
    }

    private MapCommand.Result execute(CommandContext context, MapCommand command) {
        if (command instanceof MapCommand.Put put) {
            return put(context, put, /* isChecked= */ false);
        } else if (command instanceof MapCommand.Remove remove) {
            return remove(context, remove);
        } else if (command instanceof MapCommand.Guarded guarded) {
            return guarded(context, guarded);
        } else if (command instanceof MapCommand.Transaction transaction) {
            return transaction(context, transaction);
        } else if (command instanceof MapCommand.PersistHistory) {
            if (!history.isPersistent()) {
                history.persist();
                context.wakeAll();
            }
            return DONE;
        } else if (command instanceof MapCommand.SetQuota quota) {
            change(quota.change());
            return DONE;
        }
        return read(command); // never from the history, whose length differs between members
    }

    private MapCommand.Result guarded(CommandContext context, MapCommand.Guarded guarded) {
        MapCommand change = guarded.change();
        long version = MapValue.versionOf(values.find(MapCommand.changedKey(change)));
        MapCommand.Result result = guarded.condition().holdsFor(version)
                ? execute(context, change)
                : new MapCommand.Result(false, version, null);
        return new MapCommand.Result(result.done(), result.number(), null, guarded.fingerprint());
    }

    private MapCommand.Result transaction(CommandContext context, MapCommand.Transaction transaction) {
        List<KeyCondition> conditions = transaction.conditions();
        for (int i = 0; i < conditions.size(); i++) {
            KeyCondition condition = conditions.get(i);
            if (!condition.holdsFor(values.find(condition.key()))) {
                return new MapCommand.Result(false, i, null, transaction.fingerprint());
            }
        }
        requireCapacity(growthOf(transaction.changes()));
        for (MapCommand change : transaction.changes()) {
            if (change instanceof MapCommand.Put put) {
                put(context, put, /* isChecked= */ true);
            } else {
                execute(context, change);
            }
        }
        return new MapCommand.Result(true, context.index(), null, transaction.fingerprint());
    }

    private static long sizeOf(String key, int valueBytes) {
        return sizeOf(key.length(), valueBytes);
    }

    static long sizeOf(int keyLength, int valueBytes) {
        return ENTRY_BYTES + 2L * keyLength + valueBytes;
    }

    /** Returns by how much puts and removals of distinct keys grow the map. */
    private long growthOf(List<MapCommand> changes) {
        long bytes = 0;
        for (MapCommand change : changes) {
            String key = MapCommand.changedKey(change);
            MapValue before = values.find(key);
            bytes += change instanceof MapCommand.Put put ? sizeOf(key, put.value().length) : 0;
            bytes -= before == null ? 0 : sizeOf(key, before.length());
        }
        return bytes;
    }

    @Override
    protected long bytes() {
        return values.bytes();
    }

    /** @param isChecked whether the quota is known to allow the put */
    private MapCommand.Result put(CommandContext context, MapCommand.Put put, boolean isChecked) {
        if (put.expected() != MapCommand.ANY) {
            long version = MapValue.versionOf(values.find(put.key()));
            if (version != put.expected()) {
                return new MapCommand.Result(false, version, null);
            }
        }
        if (!isChecked && !hasCapacity(sizeOf(put.key(), put.value().length))) {
            requireCapacity(growthOf(List.of(put)));
        }
        long expiresAtMs = put.ttlMs() == 0 ? Deadlines.NEVER : Deadlines.after(context.timeMs(), put.ttlMs());
        MapValue value = new MapValue(put.value(), context.index(), expiresAtMs);
        changed(context, put.key(), values.put(put.key(), value), value, false);
        return new MapCommand.Result(true, value.version(), null);
    }

    private MapCommand.Result remove(CommandContext context, MapCommand.Remove remove) {
        MapValue before = values.find(remove.key());
        if (before == null || (remove.expected() != MapCommand.ANY && remove.expected() != before.version())) {
            return new MapCommand.Result(false, MapValue.versionOf(before), null);
        }
        values.remove(remove.key());
        changed(context, remove.key(), before, null, false);
        return new MapCommand.Result(true, MapCommand.ABSENT, null);
    }

    private void changed(
            CommandContext context, String key, @Nullable MapValue before, @Nullable MapValue after, boolean isExpiry) {
        history.add(context, key, before, after, isExpiry);
        watch.changed(key, Optional.ofNullable(after));
    }

    @Override
    @SuppressWarnings("NullAway") // only a waiting query returns null, which Machine.await expects
    public MapCommand.Result query(MapCommand query) {
        if (!(query instanceof MapCommand.Page || query instanceof MapCommand.Changes)) {
            return read(query);
        }
        if (query instanceof MapCommand.Page page && page.version() == MapCommand.LATEST) {
            return new MapCommand.Result(queries.latestPage(page));
        }
        if (!history.isVersionKnown()) {
            return NOT_DONE;
        }
        MapBatch batch = query instanceof MapCommand.Page pinned
                ? queries.page(pinned)
                : queries.changes((MapCommand.Changes) query);
        return batch == null ? null : new MapCommand.Result(batch);
    }

    @Override
    public Optional<String> waitKey(MapCommand query) {
        return Optional.of(KeyRange.of((MapCommand.Changes) query).waitKey());
    }

    private MapCommand.Result read(MapCommand query) {
        if (query instanceof MapCommand.Lookup lookup) {
            MapValue value = values.find(lookup.key());
            return new MapCommand.Result(value != null, MapValue.versionOf(value), value);
        }
        return new MapCommand.Result(true, values.size(), null);
    }

    @Override
    public long nextDeadlineMs() {
        return values.nextDeadlineMs();
    }

    @Override
    public void onDeadline(CommandContext context) {
        history.advanceTo(context.index());
        values.expire(context.timeMs(), (key, value) -> changed(context, key, value, null, true));
    }

    @Override
    public void onIndexAdvanced(long index) {
        history.restartAt(index);
    }

    @Override
    protected View contentView() {
        if (!history.isPersistent()) {
            return values.view()::writeTo;
        }
        View withHistory = history.view();
        return out -> {
            out.write(FORMAT_WITH_HISTORY);
            withHistory.writeTo(out);
        };
    }

    @Override
    protected void restoreContent(InputStream in) throws IOException {
        PushbackInputStream peeking = new PushbackInputStream(in);
        DataInputStream data = new DataInputStream(peeking);
        int format = data.readUnsignedByte();
        if (format == FORMAT_WITH_HISTORY) {
            history.restore(data);
        } else {
            peeking.unread(format);
            history.forget();
            values.restore(peeking);
        }
        watch.replaced();
    }
}
