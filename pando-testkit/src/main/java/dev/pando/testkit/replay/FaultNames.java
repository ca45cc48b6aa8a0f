package dev.pando.testkit.replay;

import dev.pando.testkit.FaultKind;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** Converts between fault kinds and their command-line names, such as {@code crash-in-write}. */
public final class FaultNames {
    private FaultNames() {}

    public static String of(FaultKind kind) {
        return of(kind.name());
    }

    /** Returns the command-line name for the name of a {@link FaultKind} constant. */
    public static String of(String constant) {
        return constant.toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the kind with this command-line name, or empty if there is none. */
    public static Optional<FaultKind> kind(String name) {
        return Arrays.stream(FaultKind.values())
                .filter(kind -> of(kind).equals(name))
                .findFirst();
    }
}
