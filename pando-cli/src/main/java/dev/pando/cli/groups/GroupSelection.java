package dev.pando.cli.groups;

import dev.pando.GroupListing;
import dev.pando.cli.options.Shards;
import dev.pando.cli.support.CommandException;
import dev.pando.recipes.ShardedMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that name groups, directly or as the shards of maps. */
final class GroupSelection {
    static final String HOW_TO_LIST = "`pando groups list` shows the names";

    private static final int MAX_NAMED = 10;

    @Parameters(
            paramLabel = "NAME",
            arity = "1..*",
            description = "Group names: up to 64 letters, digits, dots, hyphens and underscores.")
    private List<String> names = List.of();

    @Option(
            names = "--shards",
            paramLabel = "N",
            description = "NAME is a sharded map, with the N groups NAME-0-of-N, NAME-1-of-N and so on.")
    private @Nullable Integer shards;

    /** @throws IllegalArgumentException if a map's name or number of shards is invalid */
    List<String> groups() {
        return names.stream()
                .flatMap(name -> groupsOf(name).stream())
                .distinct()
                .toList();
    }

    /** Returns the names of the sharded maps; none without {@code --shards}. */
    List<String> maps() {
        return shards == null ? List.of() : names;
    }

    List<String> groupsOf(String name) {
        return shards == null ? List.of(name) : ShardedMap.groups(name, shards);
    }

    /** @throws CommandException if no selected group is in the listing, or a name was probably mistyped */
    void requireAnyIn(GroupListing listing) {
        Set<String> existing = byName(listing).keySet();
        List<String> absent =
                groups().stream().filter(name -> !existing.contains(name)).toList();
        Optional<String> correction = correction(existing, listing);
        if (correction.isPresent() || absent.size() == groups().size()) {
            throw new CommandException(
                    "no host that responded has a group '" + absent.get(0) + "'; " + correction.orElse(HOW_TO_LIST));
        }
    }

    /**
     * Returns how to select what the user probably meant by a name that matched nothing; empty if nothing is similar.
     *
     * @param matched the groups that were found
     */
    Optional<String> correction(Set<String> matched, GroupListing listing) {
        Set<String> existing = byName(listing).keySet();
        return names.stream()
                .filter(name -> groupsOf(name).stream().noneMatch(matched::contains))
                .flatMap(name -> existing.stream().flatMap(group -> correction(name, group).stream()))
                .findFirst();
    }

    private Optional<String> correction(String name, String group) {
        Shards map = Shards.of(group).orElse(null);
        if (map != null && map.map().equals(name) && !Objects.equals(shards, map.count())) {
            return Optional.of("for the sharded map " + name + ", give --shards " + map.count());
        }
        if (shards != null && group.equals(name)) {
            return Optional.of("for the group " + name + ", leave out --shards");
        }
        return Stream.of(group, map == null ? group : map.map())
                .filter(meant -> meant.equalsIgnoreCase(name) && !meant.equals(name))
                .findFirst()
                .map(meant -> "names are case-sensitive: did you mean '" + meant + "'?");
    }

    /** Returns the groups that are no orphans, in the listing's order. */
    static Map<String, GroupListing.Group> byName(GroupListing listing) {
        Map<String, GroupListing.Group> groups = new LinkedHashMap<>();
        listing.groups().stream().filter(group -> !group.isOrphan()).forEach(group -> groups.put(group.name(), group));
        return groups;
    }

    /** Names the first few groups, and counts the others. */
    static String abbreviate(List<String> groups) {
        if (groups.size() <= MAX_NAMED) {
            return String.join(", ", groups);
        }
        return String.join(", ", groups.subList(0, MAX_NAMED)) + " and " + (groups.size() - MAX_NAMED) + " more";
    }

    /** Counts groups for a message, and names a single one. */
    static String describe(List<String> groups) {
        return groups.size() == 1 ? "group " + groups.get(0) : groups.size() + " groups";
    }
}
