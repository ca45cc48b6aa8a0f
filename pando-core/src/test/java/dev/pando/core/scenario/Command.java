package dev.pando.core.scenario;

import dev.pando.core.membership.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The words of one command in a {@link Script}, such as {@code tick A count=3}. Each method removes the words that it
 * reads, so a misspelled word remains, and {@link #requireEnd} rejects it.
 */
final class Command {
    private final List<String> words;

    Command(String line) {
        words = new ArrayList<>(List.of(line.split(" +")));
    }

    /** Returns the next word, or an empty string at the end. */
    String next() {
        if (words.isEmpty()) {
            return "";
        }
        return words.remove(0);
    }

    boolean flag(String name) {
        return words.remove(name);
    }

    /** Returns the value of {@code key=value}, or an empty string if the key is absent. */
    String text(String key) {
        Optional<String> found =
                words.stream().filter(word -> word.startsWith(key + "=")).findFirst();
        found.ifPresent(words::remove);
        return found.map(word -> word.substring(key.length() + 1)).orElse("");
    }

    int number(String key, int fallback) {
        String text = text(key);
        return text.isEmpty() ? fallback : Integer.parseInt(text);
    }

    List<MemberId> members(String key) {
        return items(text(key)).map(Notation::id).toList();
    }

    /** Returns all remaining words. */
    List<String> rest() {
        List<String> rest = List.copyOf(words);
        words.clear();
        return rest;
    }

    void requireEnd() {
        if (!words.isEmpty()) {
            throw new IllegalArgumentException("Unknown arguments " + words + ".");
        }
    }

    /** Splits a comma-separated list, which may be empty. */
    static Stream<String> items(String list) {
        return list.isEmpty() ? Stream.empty() : Stream.of(list.split(","));
    }
}
