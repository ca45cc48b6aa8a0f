package dev.pando.recipes.call;

import org.jspecify.annotations.Nullable;

/** Validates the arguments of the recipes' methods, so that a mistake fails the call before anything is sent. */
public final class Arguments {
    private static final int MAX_PAGE_ITEMS = 10_000;

    private Arguments() {}

    public static int pageLimit(int limit) {
        if (limit < 1 || limit > MAX_PAGE_ITEMS) {
            throw new IllegalArgumentException(
                    "The limit of a page must be from 1 to " + MAX_PAGE_ITEMS + ", but was " + limit + ".");
        }
        return limit;
    }

    /** @throws NullPointerException if the argument is null */
    public static <T> T required(@Nullable T argument, String name) {
        if (argument == null) {
            throw new NullPointerException("The argument '" + name + "' is null, but a value is required.");
        }
        return argument;
    }

    /** @throws IllegalArgumentException if the text has an unpaired surrogate, which UTF-8 cannot represent */
    public static String text(@Nullable String argument, String name) {
        String text = required(argument, name);
        int index = 0;
        while (index < text.length()) {
            int codePoint = text.codePointAt(index);
            if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
                throw new IllegalArgumentException("The argument '" + name + "' has the unpaired surrogate \\u"
                        + Integer.toHexString(codePoint) + " at index " + index
                        + ". Pass valid Unicode text; encode binary data first, for example as Base64.");
            }
            index += Character.charCount(codePoint);
        }
        return text;
    }
}
