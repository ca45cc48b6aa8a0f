package dev.pando.service.tools;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.service.agenda.AgendaListing;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An operator's requests about the waiting work of a transactional service. All of them need the role {@code admin}. */
public final class AgendaRequests {
    /** The query that returns a page of {@code items}, and the position {@code next}. */
    public static final String LIST = "agenda";

    /** The command that ends all back-offs, and interrupts the deliveries that hang. It returns 1. */
    public static final String RETRY = "retry";

    /** The command that removes the items with some {@code keys}, and returns how many there were. */
    public static final String DROP = "drop";

    /** The name in the effect and the outcome of both commands. No application can declare it. */
    public static final String OUTCOME = "@agenda";

    public static final int MAX_LIMIT = 1_000;

    private AgendaRequests() {}

    /** @param after the previous page's {@code next}; empty for the first page */
    public static BuiltIn list(String after, int limit) {
        return new BuiltIn(LIST, ExactJson.object().put("after", after).put("limit", limit));
    }

    public static BuiltIn retry() {
        return new BuiltIn(RETRY, ExactJson.object());
    }

    /** @throws IllegalArgumentException if no item can have this key */
    public static BuiltIn drop(String key) {
        return drop(List.of(key), null);
    }

    /**
     * @param command keeps the scheduled commands of any other name, which may have replaced the listed ones
     * @throws IllegalArgumentException if no item can have one of the keys
     */
    public static BuiltIn drop(List<String> keys, @Nullable String command) {
        ObjectNode arguments = ExactJson.object().put("command", command);
        ArrayNode array = arguments.putArray("keys");
        for (String key : keys) {
            AgendaListing.Key _ = AgendaListing.parse(key);
            array.add(key);
        }
        return new BuiltIn(DROP, arguments);
    }

    /** Returns the result in the encoded outcome of a command. */
    public static int resultIn(byte[] outcome) {
        return Reply.of(OUTCOME, outcome).value().asInt();
    }

    /** Returns the result of the query {@link #LIST}. */
    public static JsonNode resultOf(BuiltIn query, AgendaListing listing) {
        int limit = Math.clamp(query.arguments().path("limit").asLong(), 1, MAX_LIMIT);
        AgendaListing.Page page = listing.page(query.arguments().path("after").asText(), limit);
        ObjectNode result = ExactJson.object();
        ArrayNode items = result.putArray("items");
        page.items().forEach(item -> items.add(jsonOf(item)));
        return result.put("next", page.next());
    }

    private static ObjectNode jsonOf(AgendaListing.Item item) {
        ObjectNode json = ExactJson.object().put("key", item.key()).put("name", item.name());
        if (item.time() != null) {
            json.put("time", item.time().toString());
        } else {
            json.put("id", item.id()).put("failures", item.failures());
        }
        return json.set("content", ExactJson.parse(item.json().getBytes(UTF_8)));
    }
}
