package dev.pando.service.agenda;

import dev.pando.QuotaExceededException;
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
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * An {@link Agenda} in a store's rows. Numbers in keys have 16 hexadecimal digits. One thread uses it.
 *
 * <ul>
 *   <li>{@code s/ID} holds a scheduled command, and {@code d/TIME/ID} orders those by when they are due.
 *   <li>{@code r/ID} holds the time at which a repeating job has last run.
 *   <li>{@code o/OUTBOX/NUMBER} holds a message, and {@code n/OUTBOX} the last number and the count of messages.
 * </ul>
 */
public final class StoredAgenda implements Agenda {
    private static final HexFormat HEX = HexFormat.of();
    private static final int MAX_ID_CHARS = 256;
    private static final int DIGITS = 2 * Long.BYTES;
    private static final String DUE = "d/";
    private static final int MAX_OUTBOXES = 1_000;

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

    /** A message that waits. */
    public record Waiting(long number, UUID id, String json) {}

    private record Counts(long lastNumber, long messages) {}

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

    private static String[] partsOf(String array, int count) {
        return array.substring(1, array.length() - 1).split(",", count);
    }

    private static String unquoted(String text) {
        return text.substring(1, text.length() - 1);
    }

    // Scheduled commands

    @Override
    public void schedule(String id, Instant time, Command<?> command) {
        Objects.requireNonNull(time, "time");
        AgendaScope scope = HandlerRun.currentAgenda();
        AgendaScope.Encoded encoded = scope.encode(Objects.requireNonNull(command, "command"));
        cancel(id);
        // The leader searches on from a failing command, and would pass over one that is due before it.
        Due due = Due.of(Math.max(epochMsOf(time), scope.dateMs()), id);
        rows.put("s/" + id, "[" + due.timeMs + ",\"" + time + "\",\"" + encoded.name() + "\"," + encoded.json() + "]");
        rows.put(due.position, "1");
        scope.onScheduleChanged();
    }

    @Override
    public boolean cancel(String id) {
        return take(id) != null;
    }

    /** Removes a scheduled command, and returns it; null if there is none. */
    public AgendaScope.@Nullable Encoded take(String id) {
        AgendaScope scope = HandlerRun.currentAgenda();
        checkId(Objects.requireNonNull(id, "id"));
        String stored = rows.get("s/" + id);
        if (stored == null) {
            return null;
        }
        String[] parts = partsOf(stored, 4);
        rows.remove("s/" + id);
        rows.remove(Due.of(Long.parseLong(parts[0]), id).position);
        scope.onScheduleChanged();
        return new AgendaScope.Encoded(unquoted(parts[2]), parts[3]);
    }

    @Override
    public List<Scheduled> scheduled(String idPrefix, int limit) {
        String prefix = "s/" + Objects.requireNonNull(idPrefix, "idPrefix");
        List<Scheduled> found = new ArrayList<>();
        String from = prefix;
        while (found.size() < limit) {
            List<Map.Entry<String, String>> chunk = rows.list(from, "s0", Math.min(limit - found.size(), 1_000));
            for (Map.Entry<String, String> row : chunk) {
                if (!row.getKey().startsWith(prefix)) {
                    return found;
                }
                String[] parts = partsOf(row.getValue(), 4);
                found.add(new Scheduled(
                        row.getKey().substring(2), Instant.parse(unquoted(parts[1])), unquoted(parts[2])));
                from = after(row.getKey());
            }
            if (chunk.isEmpty()) {
                break;
            }
        }
        return found;
    }

    /** No key has a control character. */
    private static String after(String key) {
        return key + '\1';
    }

    /** @param position null for the earliest */
    public @Nullable Due dueAfter(@Nullable String position) {
        List<Map.Entry<String, String>> first = rows.list(position == null ? DUE : after(position), "d0", 1);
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
        Counts counts = countsOf(encoded.outbox());
        if (counts.messages >= encoded.maxMessages()) {
            throw new QuotaExceededException(
                    "The " + outbox + " is full with " + counts.messages + " undelivered messages."
                            + " Check the status for a failing delivery, or raise Outbox.maxMessages().");
        }
        long number = counts.lastNumber + 1;
        rows.put(keyOf(encoded.outbox(), number), "[\"" + encoded.id() + "\"," + encoded.json() + "]");
        setCounts(encoded.outbox(), new Counts(number, counts.messages + 1));
    }

    private static String keyOf(String outbox, long number) {
        return "o/" + outbox + "/" + HEX.toHexDigits(number);
    }

    private Counts countsOf(String outbox) {
        String stored = rows.get("n/" + outbox);
        return stored == null ? new Counts(0, 0) : countsIn(stored);
    }

    private static Counts countsIn(String stored) {
        String[] parts = partsOf(stored, 2);
        return new Counts(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
    }

    private void setCounts(String outbox, Counts counts) {
        rows.put("n/" + outbox, "[" + counts.lastNumber + "," + counts.messages + "]");
    }

    /** Returns the first messages whose numbers are higher than one number, and at most another. */
    public List<Waiting> waiting(String outbox, long afterNumber, long throughNumber, int limit) {
        List<Waiting> messages = new ArrayList<>();
        for (Map.Entry<String, String> row :
                rows.list(after(keyOf(outbox, afterNumber)), after(keyOf(outbox, throughNumber)), limit)) {
            String key = row.getKey();
            String[] parts = partsOf(row.getValue(), 2);
            long number = HexFormat.fromHexDigitsToLong(key, key.length() - DIGITS, key.length());
            messages.add(new Waiting(number, UUID.fromString(unquoted(parts[0])), parts[1]));
        }
        return messages;
    }

    /** Removes the messages with some numbers, unless another leader already has. */
    public void removeDelivered(String outbox, List<Long> numbers) {
        long removed = 0;
        for (long number : numbers) {
            if (rows.get(keyOf(outbox, number)) != null) {
                rows.remove(keyOf(outbox, number));
                removed++;
            }
        }
        Counts counts = countsOf(outbox);
        setCounts(outbox, new Counts(counts.lastNumber, counts.messages - removed));
    }

    /** Returns the number of messages in all outboxes, including those that this release does not deliver. */
    public long backlog() {
        return rows.list("n/", "n0", MAX_OUTBOXES).stream()
                .mapToLong(row -> countsIn(row.getValue()).messages)
                .sum();
    }
}
