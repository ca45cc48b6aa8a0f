package dev.pando.compare;

import java.util.List;

/**
 * One child JVM of the {@code all} command.
 *
 * @param peer the library whose class path the child needs, or {@link #NO_PEER}
 * @param flags additional JVM flags
 * @param arguments the child's command line
 * @param repetition distinguishes steps that are otherwise equal; starts at 1
 */
record Step(String peer, List<String> flags, List<String> arguments, int repetition) {
    static final String NO_PEER = "-";

    /** Returns the text that identifies this step in its results. */
    String id() {
        return String.join(" ", arguments) + " #" + repetition;
    }
}
