package dev.pando.service.agenda;

import dev.pando.QuotaExceededException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A service's outboxes in the rows of its agenda. One thread uses it.
 *
 * <ul>
 *   <li>{@code o/OUTBOX/NUMBER} holds a message, and {@code n/OUTBOX} the last number and the count of messages.
 *   <li>{@code f/OUTBOX/NUMBER} holds how often a message has failed, and {@code a/OUTBOX} the highest such number.
 * </ul>
 */
public final class StoredOutboxes {
    static final String MESSAGE = "o/";

    private static final String FAILURES = "f/";
    private static final HexFormat HEX = HexFormat.of();
    private static final int DIGITS = 2 * Long.BYTES;
    private static final int MAX_OUTBOXES = 1_000;

    private final AgendaRows rows;

    /**
     * A message that waits.
     *
     * @param failures how many of its attempts have failed
     */
    public record Waiting(String outbox, long number, UUID id, String json, int failures) {}

    private record Counts(long lastNumber, long messages) {}

    public StoredOutboxes(AgendaRows rows) {
        this.rows = rows;
    }

    void add(AgendaScope.Message message) {
        String outbox = message.outbox();
        Counts counts = countsOf(outbox);
        if (counts.messages >= message.maxMessages()) {
            throw new QuotaExceededException("The outbox '" + outbox + "' is full with " + counts.messages
                    + " undelivered messages. Check the status for a failing delivery, or raise Outbox.maxMessages().");
        }
        long number = counts.lastNumber + 1;
        rows.put(keyOf(MESSAGE, outbox, number), "[\"" + message.id() + "\"," + message.json() + "]");
        setCounts(outbox, new Counts(number, counts.messages + 1));
    }

    private static String keyOf(String kind, String outbox, long number) {
        return kind + outbox + "/" + HEX.toHexDigits(number);
    }

    private static long numberIn(String key) {
        return HexFormat.fromHexDigitsToLong(key, key.length() - DIGITS, key.length());
    }

    private Counts countsOf(String outbox) {
        String stored = rows.get("n/" + outbox);
        return stored == null ? new Counts(0, 0) : countsIn(stored);
    }

    private static Counts countsIn(String stored) {
        String[] parts = StoredAgenda.partsOf(stored, 2);
        return new Counts(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
    }

    private void setCounts(String outbox, Counts counts) {
        rows.putEvenIfFull("n/" + outbox, "[" + counts.lastNumber + "," + counts.messages + "]");
    }

    /** Returns the first messages whose numbers are higher than one number, and at most another. */
    public List<Waiting> waiting(String outbox, long afterNumber, long throughNumber, int limit) {
        List<Map.Entry<String, String>> found = list(MESSAGE, outbox, afterNumber, throughNumber, limit);
        if (found.isEmpty()) {
            return List.of();
        }
        long firstNumber = numberIn(found.getFirst().getKey());
        long lastNumber = numberIn(found.getLast().getKey());
        Map<Long, String> failures = new HashMap<>();
        for (Map.Entry<String, String> row : list(FAILURES, outbox, firstNumber - 1, lastNumber, Integer.MAX_VALUE)) {
            failures.put(numberIn(row.getKey()), row.getValue());
        }
        return found.stream()
                .map(row -> messageOf(row, failures.get(numberIn(row.getKey()))))
                .toList();
    }

    private List<Map.Entry<String, String>> list(
            String kind, String outbox, long afterNumber, long throughNumber, int limit) {
        String from = StoredAgenda.after(keyOf(kind, outbox, afterNumber));
        String to = StoredAgenda.after(keyOf(kind, outbox, throughNumber));
        return rows.list(from, to, limit);
    }

    /** Returns the message in a row whose key starts with {@link #MESSAGE}. */
    Waiting messageOf(Map.Entry<String, String> row) {
        return messageOf(row, rows.get(FAILURES + row.getKey().substring(MESSAGE.length())));
    }

    private static Waiting messageOf(Map.Entry<String, String> row, @Nullable String failures) {
        String key = row.getKey();
        String[] parts = StoredAgenda.partsOf(row.getValue(), 2);
        return new Waiting(
                key.substring(MESSAGE.length(), key.lastIndexOf('/')),
                numberIn(key),
                UUID.fromString(StoredAgenda.unquoted(parts[0])),
                parts[1],
                failuresIn(failures));
    }

    private static int failuresIn(@Nullable String stored) {
        return stored == null ? 0 : Integer.parseInt(stored);
    }

    /** Returns the highest number that has failed. Every message up to it has been attempted. */
    public long failedThrough(String outbox) {
        String stored = rows.get("a/" + outbox);
        return stored == null ? 0 : Long.parseLong(stored);
    }

    /** Counts one more failure of each message that still waits. */
    public void addFailures(String outbox, List<Waiting> messages) {
        long highest = 0;
        for (Waiting message : messages) {
            if (exists(message)) {
                String key = keyOf(FAILURES, outbox, message.number);
                rows.putEvenIfFull(key, Integer.toString(failuresIn(rows.get(key)) + 1));
                highest = Math.max(highest, message.number);
            }
        }
        if (highest > 0 && highest > failedThrough(outbox)) {
            rows.putEvenIfFull("a/" + outbox, Long.toString(highest));
        }
    }

    /** Returns whether any message waits. */
    public boolean hasMessages(String outbox) {
        return countsOf(outbox).messages > 0;
    }

    private boolean exists(Waiting message) {
        return rows.get(keyOf(MESSAGE, message.outbox, message.number)) != null;
    }

    /** Removes messages, unless an operator or another leader already has. */
    public void remove(String outbox, List<Waiting> messages) {
        long removed = 0;
        for (Waiting message : messages) {
            if (exists(message)) {
                rows.remove(keyOf(MESSAGE, outbox, message.number));
                removed++;
            }
            if (message.failures > 0) {
                rows.remove(keyOf(FAILURES, outbox, message.number));
            }
        }
        if (removed > 0) {
            Counts counts = countsOf(outbox);
            setCounts(outbox, new Counts(counts.lastNumber, counts.messages - removed));
        }
    }

    /** Removes some counts of failures whose messages are gone. A leader of release 0.7 leaves those behind. */
    public void removeLeftovers(String outbox, int limit) {
        for (Map.Entry<String, String> row : list(FAILURES, outbox, 0, Long.MAX_VALUE, limit)) {
            if (rows.get(keyOf(MESSAGE, outbox, numberIn(row.getKey()))) == null) {
                rows.remove(row.getKey());
            }
        }
    }

    /** Returns the number of messages in each outbox that has any, including those that this release does not deliver. */
    public Map<String, Long> backlogs() {
        Map<String, Long> backlogs = new TreeMap<>();
        for (Map.Entry<String, String> row : rows.list("n/", "n0", MAX_OUTBOXES)) {
            long messages = countsIn(row.getValue()).messages;
            if (messages > 0) {
                backlogs.put(row.getKey().substring("n/".length()), messages);
            }
        }
        return backlogs;
    }

    public long backlog() {
        return backlogs().values().stream().mapToLong(Long::longValue).sum();
    }
}
