package dev.pando.service;

import java.util.Objects;

/** Describes what a handler has thrown, without its stack trace. */
final class Causes {
    private static final int MAX_CAUSES = 10;

    private Causes() {}

    /** Libraries wrap their errors, so the text includes the root cause. */
    static String describe(Throwable thrown) {
        try {
            Throwable root = thrown;
            for (int depth = 0; depth < MAX_CAUSES && root.getCause() != null; depth++) {
                root = root.getCause();
            }
            String text = thrown.toString();
            String rootText = Objects.requireNonNullElse(root.getMessage(), root.toString());
            return text.contains(rootText) ? text : text + " (" + root + ")";
        } catch (Throwable unprintable) { // the application may override getMessage()
            return thrown.getClass().getName();
        }
    }
}
