package dev.pando.access;

import java.util.regex.Pattern;

/**
 * Whether a comment of an access file contains a {@code deny} statement. If {@code echo >>} appends a statement to a
 * file that ends in a comment without a line break, the statement becomes part of that comment and has no effect.
 */
enum CommentedDeny {
    NONE,

    /** The statement follows only the comment sign, as in {@code # deny cert:ann}. That is usually intended. */
    DISABLED,

    /** The statement follows text and a space, as in {@code # Withdrawn: deny cert:ann}. It may be an example. */
    AFTER_TEXT,

    /** The statement follows text directly, as in {@code # Withdrawn:deny cert:ann}. It was appended. */
    JOINED;

    private static final String START = "deny \"?(?:cert:|token:|spiffe:|serial(?: number)?[:=]|anonymous\\b)";

    /** A statement that reaches the end of the line, or a comment of its own. */
    private static final String WHOLE = "(?=" + START + ")deny (?:serial[^#]*|[^ \"]*(?:\"[^\"]*\")*+) ?(?:#|$)";

    /** A quote or bracket that starts a word, as around an example. */
    private static final String OPENING = "[ #][\"'`(\\[<\u2018\u201c]";

    private static final Pattern SPACES = pattern("[\\s\\p{Z}]+");
    private static final Pattern AFTER_WORD = pattern("[\\p{L}\\p{N}.)]" + START);
    private static final Pattern AFTER_SYMBOL = pattern("(?<! |^#{1,3}| #|" + OPENING + ")" + WHOLE);
    private static final Pattern AFTER_SPACE = pattern("[^# ] [# ]*" + WHOLE);
    private static final Pattern AFTER_SIGN = pattern("^[# ]+" + WHOLE);

    private static Pattern pattern(String expression) {
        return Pattern.compile(expression, Pattern.CASE_INSENSITIVE);
    }

    /** @param comment starts with its {@code #} */
    static CommentedDeny in(String comment) {
        String text = SPACES.matcher(comment).replaceAll(" ");
        if (AFTER_WORD.matcher(text).find() || AFTER_SYMBOL.matcher(text).find()) {
            return JOINED;
        }
        if (AFTER_SPACE.matcher(text).find()) {
            return AFTER_TEXT;
        }
        return AFTER_SIGN.matcher(text).find() ? DISABLED : NONE;
    }
}
