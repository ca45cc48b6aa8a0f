package dev.pando.testsupport.selection;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One of several parts that together cover the slow test classes. A class's name decides its part, so new classes move
 * no others.
 *
 * @param number which part this is, from 1 to {@code count}
 * @param count the number of parts
 */
public record SlowPart(int number, int count) {
    private static final Pattern SYNTAX = Pattern.compile("([1-9]\\d{0,3})/([1-9]\\d{0,3})");

    /** @throws IllegalArgumentException unless the text is K/N, with K from 1 to N */
    public static SlowPart parse(String text) {
        Matcher numbers = SYNTAX.matcher(text);
        if (!numbers.matches()) {
            throw invalid(text);
        }
        SlowPart part = new SlowPart(Integer.parseInt(numbers.group(1)), Integer.parseInt(numbers.group(2)));
        if (part.number > part.count) {
            throw invalid(text);
        }
        return part;
    }

    private static IllegalArgumentException invalid(String text) {
        return new IllegalArgumentException("pando.slowPart must be K/N, with K from 1 to N, but is " + text + ".");
    }

    /** Architecture tests are static checks, and belong to every part. */
    public boolean includes(String className) {
        return isArchitectureTest(className) || Math.floorMod(className.hashCode(), count) == number - 1;
    }

    static boolean isArchitectureTest(String className) {
        return className.endsWith("ArchitectureTest");
    }
}
