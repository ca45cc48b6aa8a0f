package dev.pando.recipes;

import static dev.pando.recipes.call.Arguments.required;
import static dev.pando.recipes.call.Arguments.text;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Codec;
import java.util.Base64;

/** Converts between a listing's arguments and its queries. A cursor is the version, a dot, and the last key in Base64. */
final class MapCursor {
    private static final int MAX_QUOTED_CHARS = 100;

    private MapCursor() {}

    static String after(long version, String lastKey) {
        return version + "." + Base64.getUrlEncoder().withoutPadding().encodeToString(lastKey.getBytes(UTF_8));
    }

    static MapCommand.Page firstPage(String prefix, int limit) {
        return new MapCommand.Page(text(prefix, "prefix"), prefix, checked(limit), MapCommand.ANY);
    }

    /** Returns the query for the current keys that follow a key, which need not exist or start with the prefix. */
    static MapCommand.Page pageAfter(String prefix, int limit, String afterKey) {
        String next = text(afterKey, "afterKey").isEmpty() ? "" : afterKey + '\0';
        String first = next.compareTo(text(prefix, "prefix")) > 0 ? next : prefix;
        return new MapCommand.Page(prefix, first, checked(limit), MapCommand.LATEST);
    }

    static MapCommand.Page nextPage(String prefix, int limit, String cursor) {
        text(prefix, "prefix");
        int dot = required(cursor, "cursor").indexOf('.');
        long version;
        String lastKey;
        try {
            version = Long.parseLong(cursor.substring(0, Math.max(0, dot)));
            lastKey = Codec.strings().decode(Base64.getUrlDecoder().decode(cursor.substring(dot + 1)));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(invalid(prefix, cursor), e);
        }
        if (version < 0 || !lastKey.startsWith(prefix)) {
            throw new IllegalArgumentException(invalid(prefix, cursor));
        }
        return new MapCommand.Page(prefix, lastKey + '\0', checked(limit), version); // the lowest string after it
    }

    private static String invalid(String prefix, String cursor) {
        return "The cursor '" + cursor.substring(0, Math.min(cursor.length(), MAX_QUOTED_CHARS))
                + "' is not from a listing of the prefix '" + prefix + "'. Pass the previous page's cursor unchanged.";
    }

    private static int checked(int limit) {
        if (limit < 1 || limit > MapQueries.MAX_PAGE_KEYS) {
            throw new IllegalArgumentException("The limit of a page must be 1 to " + MapQueries.MAX_PAGE_KEYS
                    + " keys, but was " + limit + ". Use the page's cursor to read more.");
        }
        return limit;
    }
}
