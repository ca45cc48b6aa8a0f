package dev.pando.docs;

/**
 * A block of code on a page.
 *
 * @param page the page's name
 * @param line where its first line stands, from 1
 * @param language as the page says it; empty where it says none
 * @param section the anchor of the heading above it
 */
public record Snippet(String page, int line, String language, String text, String section) {

    /** Where it stands, for whoever has to mend it. */
    public String place() {
        return page + ":" + line;
    }
}
