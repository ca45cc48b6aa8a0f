package dev.pando.service.agenda;

import dev.pando.StateMachine;
import dev.pando.service.Agenda;
import dev.pando.service.Command;
import dev.pando.service.Outbox;
import dev.pando.service.effects.HandlerRun;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An {@link Agenda} in a store's rows. Numbers in keys have 16 hexadecimal digits. One thread uses it.
 *
 * <ul>
 *   <li>{@code s/ID} holds a scheduled command, and {@code d/TIME/ID} orders those by when they are due.
 *   <li>{@code r/ID} holds the time at which a repeating job has last run.
 *   <li>{@link StoredOutboxes} has the rows of messages.
 * </ul>
 */
public final class StoredAgenda implements Agenda {
    static final String DUE = "d/";
    static final String END_OF_DUE = "d0";

    private static final HexFormat HEX = HexFormat.of();
    private static final int MAX_ID_CHARS = 256;
    private static final int DIGITS = 2 * Long.BYTES;
    private static final int ROWS_PER_READ = 1_000;

    private final AgendaRows rows;

    /** @param position orders it among the other due commands and jobs */
    public record Due(long timeMs, String id, String position) {
        public static Due of(long timeMs, String id) {
            return new Due(timeMs, id, DUE + HEX.toHexDigits(timeMs) + "/" + id);
        }

        public static Due at(String position) {
            int end = DUE.length() + DIGITS;
            return new Due(
                    HexFormat.fromHexDigitsToLong(position, DUE.length(), end), position.substring(end + 1), position);
        }
    }

    /** @param dueMs the time in its {@link Due} */
    public record Timer(String id, long dueMs, Instant time, String command, String json) {}

    public StoredAgenda(AgendaRows rows) {
        this.rows = rows;
    }

    public static void checkId(String id) {
        boolean isPrintable = id.codePoints()
                .noneMatch(point -> Character.isISOControl(point) || Character.getType(point) == Character.SURROGATE);
        if (id.isEmpty() || id.length() > MAX_ID_CHARS || !isPrintable) {
            throw new IllegalArgumentException(
                    "The id of a scheduled command must have 1 to " + MAX_ID_CHARS + " printable characters.");
        }
    }

    /** Rounds up, so that nothing runs before its time. */
    public static long epochMsOf(Instant time) {
        if (time.isBefore(Instant.EPOCH)) {
            return 0;
        }
        if (time.isAfter(Instant.ofEpochMilli(StateMachine.NO_DEADLINE))) {
            return StateMachine.NO_DEADLINE;
        }
        return time.plusMillis(1).minusNanos(1).toEpochMilli();
    }

    // Each value is a JSON array. Its last element is the application's JSON, which keeps its exact text.

    static String[] partsOf(String array, int count) {
        return array.substring(1, array.length() - 1).split(",", count);
    }

    static String unquoted(String text) {
        return text.substring(1, text.length() - 1);
    }

    // Scheduled commands

    @Override
    public void schedule(String id, Instant time, Command<?> command) {
        Objects.requireNonNull(time, "time");
        AgendaScope scope = HandlerRun.currentAgenda();
        AgendaScope.Encoded encoded = scope.encode(Objects.requireNonNull(command, "command"));
        cancel(id);
        Due due = Due.of(scope.dueMsOf(id, epochMsOf(time)), id);
        rows.put("s/" + id, "[" + due.timeMs + ",\"" + time + "\",\"" + encoded.name() + "\"," + encoded.json() + "]");
        rows.put(due.position, "1");
        scope.onScheduled(due);
    }

    @Override
    public boolean cancel(String id) {
        AgendaScope scope = HandlerRun.currentAgenda();
        checkId(Objects.requireNonNull(id, "id"));
        Timer removed = remove(id);
        if (removed != null) {
            scope.onScheduleChanged();
        }
        return removed != null;
    }

    /** Removes a scheduled command, and returns it; null if there is none. */
    public @Nullable Timer remove(String id) {
        Timer timer = find(id);
        if (timer != null) {
            rows.remove("s/" + id);
            rows.remove(Due.of(timer.dueMs, id).position);
        }
        return timer;
    }

    public @Nullable Timer find(String id) {
        String stored = rows.get("s/" + id);
        return stored == null ? null : timerOf(Map.entry("s/" + id, stored));
    }

    private static Timer timerOf(Map.Entry<String, String> row) {
        String[] parts = partsOf(row.getValue(), 4);
        Instant time = Instant.parse(unquoted(parts[1]));
        return new Timer(row.getKey().substring(2), Long.parseLong(parts[0]), time, unquoted(parts[2]), parts[3]);
    }

    @Override
    public List<Scheduled> scheduled(String idPrefix, int limit) {
        String prefix = "s/" + Objects.requireNonNull(idPrefix, "idPrefix");
        List<Scheduled> found = new ArrayList<>();
        String from = prefix;
        while (found.size() < limit) {
            List<Map.Entry<String, String>> chunk =
                    rows.list(from, "s0", Math.min(limit - found.size(), ROWS_PER_READ));
            for (Map.Entry<String, String> row : chunk) {
                if (!row.getKey().startsWith(prefix)) {
                    return found;
                }
                Timer timer = timerOf(row);
                found.add(new Scheduled(timer.id, timer.time, timer.command));
                from = after(row.getKey());
            }
            if (chunk.isEmpty()) {
                break;
            }
        }
        return found;
    }

    /** Returns the first scheduled command from an id on whose declared name matches; null if there is none. */
    public @Nullable Timer firstFrom(String id, Predicate<String> command) {
        List<Map.Entry<String, String>> chunk = rows.list("s/" + id, "s0", 1);
        while (!chunk.isEmpty()) {
            for (Map.Entry<String, String> row : chunk) {
                if (command.test(unquoted(partsOf(row.getValue(), 4)[2]))) {
                    return timerOf(row);
                }
            }
            chunk = rows.list(after(chunk.getLast().getKey()), "s0", ROWS_PER_READ);
        }
        return null;
    }

    public boolean isScheduled(Due due) {
        return rows.get(due.position) != null;
    }

    /** Returns the inclusive lower bound of the keys after one key. No stored key has a control character. */
    static String after(String key) {
        return key + '\1';
    }

    /** @param position null for the earliest */
    public @Nullable Due dueAfter(@Nullable String position) {
        List<Map.Entry<String, String>> first = rows.list(position == null ? DUE : after(position), END_OF_DUE, 1);
        return first.isEmpty() ? null : Due.at(first.get(0).getKey());
    }

    // Repeating jobs

    public OptionalLong lastRunMs(String job) {
        String stored = rows.get("r/" + job);
        return stored == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(stored));
    }

    public void setLastRunMs(String job, long timeMs) {
        rows.putEvenIfFull("r/" + job, Long.toString(timeMs));
    }

    // Outboxes

    @Override
    public <M> void send(Outbox<M> outbox, M message) {
        AgendaScope.Message encoded = HandlerRun.currentAgenda()
                .encode(Objects.requireNonNull(outbox, "outbox"), Objects.requireNonNull(message, "message"));
        new StoredOutboxes(rows).add(encoded);
    }
}
