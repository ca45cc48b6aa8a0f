package dev.pando.service.agenda;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Lists an agenda for an operator: first the scheduled commands in the order of their times, and then the messages of each
 * outbox. One thread uses it.
 */
public final class AgendaListing {
    private static final String TIMER_KEY = "timer/";
    private static final String MESSAGE_KEY = "message/";
    private static final String END_OF_MESSAGES = "o0";

    private final AgendaRows rows;

    /**
     * A scheduled command or a message.
     *
     * @param key identifies the item to {@link #parse}
     * @param name the declared name of the command or of the outbox
     * @param time when a scheduled command is due
     * @param id the id that a message's delivery receives
     * @param failures how many of a message's attempts have failed
     */
    public record Item(
            String key,
            String name,
            @Nullable Instant time,
            @Nullable String id,
            @Nullable Integer failures,
            String json) {}

    /** @param next where the next page starts; null after the last one */
    public record Page(List<Item> items, @Nullable String next) {}

    /** What the key of an {@link Item} identifies. */
    public sealed interface Key {
        record OfTimer(String id) implements Key {}

        record OfMessage(String outbox, long number) implements Key {}
    }

    public AgendaListing(AgendaRows rows) {
        this.rows = rows;
    }

    /** @throws IllegalArgumentException if no item can have this key */
    public static Key parse(String key) {
        if (key.startsWith(TIMER_KEY)) {
            String id = key.substring(TIMER_KEY.length());
            StoredAgenda.checkId(id);
            return new Key.OfTimer(id);
        }
        if (!key.matches(MESSAGE_KEY + "[A-Za-z0-9._-]{1,100}/[1-9][0-9]{0,17}")) {
            throw new IllegalArgumentException(
                    "A key is timer/ID or message/OUTBOX/NUMBER, as the list of the agenda shows it.");
        }
        int slash = key.lastIndexOf('/');
        return new Key.OfMessage(key.substring(MESSAGE_KEY.length(), slash), Long.parseLong(key.substring(slash + 1)));
    }

    /**
     * @param after the {@link Page#next} of the previous page; empty for the first one
     * @throws IllegalArgumentException if no page has returned that position
     */
    public Page page(String after, int limit) {
        String position = after.isEmpty() ? StoredAgenda.DUE : positionOf(after);
        List<Item> items = new ArrayList<>();
        long chars = 0;
        while (items.size() < limit && chars < AgendaRows.MAX_LISTED_CHARS) {
            Map.Entry<String, String> row = rowAfter(position);
            if (row == null) {
                return new Page(items, null);
            }
            Item item = itemOf(row);
            items.add(item);
            chars += item.json.length();
            position = row.getKey();
        }
        String next = Base64.getUrlEncoder().withoutPadding().encodeToString(position.getBytes(UTF_8));
        return new Page(items, rowAfter(position) == null ? null : next);
    }

    private static String positionOf(String after) {
        String position;
        try {
            position = new String(Base64.getUrlDecoder().decode(after), UTF_8);
        } catch (IllegalArgumentException e) {
            position = "";
        }
        if (!position.startsWith(StoredAgenda.DUE) && !position.startsWith(StoredOutboxes.MESSAGE)) {
            throw new IllegalArgumentException("'after' must be the value of 'next' in the previous page.");
        }
        return position;
    }

    private Map.@Nullable Entry<String, String> rowAfter(String position) {
        boolean isInTimers = position.startsWith(StoredAgenda.DUE);
        String end = isInTimers ? StoredAgenda.END_OF_DUE : END_OF_MESSAGES;
        List<Map.Entry<String, String>> first = rows.list(StoredAgenda.after(position), end, 1);
        if (!first.isEmpty()) {
            return first.getFirst();
        }
        return isInTimers ? rowAfter(StoredOutboxes.MESSAGE) : null;
    }

    private Item itemOf(Map.Entry<String, String> row) {
        if (row.getKey().startsWith(StoredAgenda.DUE)) {
            String id = StoredAgenda.Due.at(row.getKey()).id();
            StoredAgenda.Timer timer = Objects.requireNonNull(new StoredAgenda(rows).find(id));
            return new Item(TIMER_KEY + id, timer.command(), timer.time(), null, null, timer.json());
        }
        StoredOutboxes.Waiting message = new StoredOutboxes(rows).messageOf(row);
        String key = MESSAGE_KEY + message.outbox() + "/" + message.number();
        return new Item(key, message.outbox(), null, message.id().toString(), message.failures(), message.json());
    }
}
