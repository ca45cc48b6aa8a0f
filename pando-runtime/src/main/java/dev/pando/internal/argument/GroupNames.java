package dev.pando.internal.argument;

import java.util.Comparator;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Validates the names of Raft groups. Stateless. */
public final class GroupNames {
    public static final int MAX_LENGTH = 64;

    /** The name of a fleet's metadata group. It is not valid, so users cannot select it. */
    public static final String METADATA = "_fleet";

    /** Sorts by name, and the shards of a map by number. */
    public static final Comparator<String> ORDER = Comparator.comparing(GroupNames::sortKey);

    private static final Pattern SHARD = Pattern.compile("(.+)-(0|[1-9][0-9]{0,8})(-of-[0-9]+)");

    private static final Pattern VALID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0," + (MAX_LENGTH - 1) + "}");

    private GroupNames() {}

    public static boolean isValid(String name) {
        return VALID.matcher(name).matches();
    }

    /**
     * Returns the name.
     *
     * @throws IllegalArgumentException if it is not valid
     */
    public static String check(String name) {
        if (!isValid(Objects.requireNonNull(name, "group"))) {
            String shown = name.length() > MAX_LENGTH ? name.substring(0, MAX_LENGTH) + "..." : name;
            throw new IllegalArgumentException("A group name must have 1 to " + MAX_LENGTH
                    + " ASCII letters, digits, dots, hyphens and underscores, and start with a letter or digit, but"
                    + " was '" + shown.replaceAll("\\p{Cc}", "?") + "'.");
        }
        return name;
    }

    /** Returns what the names of a sharded map's groups have in common; empty for any other group. */
    public static String mapOf(String name) {
        Matcher shard = SHARD.matcher(name);
        return shard.matches() ? shard.group(1) + shard.group(3) : "";
    }

    private static String sortKey(String name) {
        Matcher shard = SHARD.matcher(name);
        return shard.matches()
                ? shard.group(1) + shard.group(3) + " " + shard.group(2).length() + shard.group(2)
                : name;
    }
}
