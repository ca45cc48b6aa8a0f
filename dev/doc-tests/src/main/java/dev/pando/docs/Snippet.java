package dev.pando.docs;

/**
 * A code block on a page.
 *
 * @param page the page's path relative to the repository root
 * @param line the line number of the block's first line, starting at 1
 * @param language the block's info string, or empty if it has none
 */
public record Snippet(String page, int line, String language, String text) {

    /** Returns {@code page:line}, for failure messages. */
    public String place() {
        return page + ":" + line;
    }
}
