package dev.pando.recipes;

import static dev.pando.recipes.call.Arguments.required;
import static dev.pando.recipes.call.Arguments.text;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Assigns the keys of a {@link ShardedMap} to groups. Stored data depends on this, so it must never change. */
record Sharding(String name, int shards) {
    private static final int MAX_SHARDS = 10_000;

    /** A group name that leaves 14 of its 64 characters for the longest suffix. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,49}");

    /** What follows the map's name in the name of a shard's group. */
    private static final Pattern SUFFIX = Pattern.compile("-(0|[1-9][0-9]{0,3})-of-([1-9][0-9]{0,4})");

    Sharding {
        if (!NAME.matcher(required(name, "name")).matches()) {
            throw new IllegalArgumentException("The name of a sharded map must have 1 to 50 ASCII letters, digits,"
                    + " dots, hyphens and underscores, and start with a letter or digit, but was '" + name + "'.");
        }
        if (shards < 1 || shards > MAX_SHARDS) {
            throw new IllegalArgumentException("A sharded map must have 1 to 10,000 shards, not " + shards + ".");
        }
    }

    /** Returns the sharding in which a group is a shard of the named map, judging by the group's name. */
    static Optional<Sharding> of(String name, String group) {
        if (!required(group, "group").startsWith(required(name, "name"))) {
            return Optional.empty();
        }
        Matcher suffix = SUFFIX.matcher(group.substring(name.length()));
        if (!suffix.matches() || !NAME.matcher(name).matches()) {
            return Optional.empty();
        }
        int shards = Integer.parseInt(suffix.group(2));
        return Integer.parseInt(suffix.group(1)) < shards && shards <= MAX_SHARDS
                ? Optional.of(new Sharding(name, shards))
                : Optional.empty();
    }

    int shardOf(String key) {
        try {
            byte[] digest =
                    MessageDigest.getInstance("SHA-256").digest(text(key, "key").getBytes(UTF_8));
            return (int) Long.remainderUnsigned(ByteBuffer.wrap(digest).getLong(), shards);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("The Java runtime lacks SHA-256.", e);
        }
    }

    /** @throws IllegalArgumentException if the key belongs to another shard, where the map would look for it */
    void requireIn(int shard, String key) {
        int right = shardOf(key);
        if (right != shard) {
            throw new IllegalArgumentException("The key '" + key + "' belongs to shard " + group(right) + ", not to "
                    + group(shard) + ". Use shardOf(key) for it. A transaction cannot span shards.");
        }
    }

    String group(int shard) {
        return name + "-" + shard + "-of-" + shards;
    }

    List<String> groups() {
        return IntStream.range(0, shards).mapToObj(this::group).toList();
    }
}
