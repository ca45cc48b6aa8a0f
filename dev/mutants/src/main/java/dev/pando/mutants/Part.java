package dev.pando.mutants;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * One of several parts that together cover a list. A part takes every Nth element, because the catalogue lists similar
 * mutants together, and each part should have all kinds and cost about the same.
 *
 * @param number which part this is, from 1 to {@code count}
 * @param count the number of parts
 */
record Part(int number, int count) {
    private static final Pattern SYNTAX = Pattern.compile("(\\d{1,9})/(\\d{1,9})");

    Part {
        if (number < 1 || number > count) {
            throw invalid(number + "/" + count);
        }
    }

    /** @throws IllegalArgumentException unless the text is K/N, with K from 1 to N */
    static Part parse(String text) {
        Matcher matcher = SYNTAX.matcher(text);
        if (!matcher.matches()) {
            throw invalid(text);
        }
        return new Part(Integer.parseInt(matcher.group(1)), Integer.parseInt(matcher.group(2)));
    }

    private static IllegalArgumentException invalid(String text) {
        return new IllegalArgumentException("A part is K/N with K from 1 to N, such as 2/8, not " + text + ".");
    }

    /** Returns this part's elements, in their order. */
    <T> List<T> of(List<T> all) {
        return IntStream.iterate(number - 1, index -> index < all.size(), index -> index + count)
                .mapToObj(all::get)
                .toList();
    }
}
