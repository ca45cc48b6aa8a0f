package dev.pando.cli.options;

import dev.pando.GroupListing;
import dev.pando.Groups;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.recipes.ShardedMap;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A sharded map's name and its number of groups. */
public record Shards(String map, int count) {
    /** Matches the names that {@link ShardedMap#groups} returns. */
    private static final Pattern GROUP = Pattern.compile("(.+)-\\d{1,5}-of-([1-9]\\d{0,4})");

    /** Returns the map of which a group is a shard, judging by its name. */
    public static Optional<Shards> of(String group) {
        Matcher name = GROUP.matcher(group);
        return name.matches()
                ? Optional.of(new Shards(name.group(1), Integer.parseInt(name.group(2))))
                : Optional.empty();
    }

    /**
     * Returns the one sharded map that has the given name and count. Asks the hosts unless both are given.
     *
     * @throws CommandException if there is none, or more than one
     */
    public static Shards find(Groups groups, @Nullable String map, @Nullable Integer count) {
        if (map != null && count != null) {
            return new Shards(map, count);
        }
        List<GroupListing.Group> listed = groups.list().groups().stream()
                .filter(group -> !group.isOrphan())
                .toList();
        if (listed.isEmpty()) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "the hosts have no groups; create a sharded map with `pando groups create NAME --shards N`, where"
                            + " NAME is the hosts' --map");
        }
        List<Shards> all = listed.stream()
                .map(GroupListing.Group::name)
                .flatMap(group -> of(group).stream())
                .distinct()
                .toList();
        List<Shards> matching = all.stream()
                .filter(each -> (map == null || each.map.equals(map)) && (count == null || each.count == count))
                .toList();
        if (matching.size() == 1) {
            return matching.get(0);
        }
        String others = all.stream()
                .map(each -> ", or --map " + each.map + " --shards " + each.count)
                .collect(Collectors.joining());
        String found =
                all.isEmpty() ? "no sharded map" : matching.isEmpty() ? "no such sharded map" : "several sharded maps";
        throw new CommandException(
                ExitCode.USAGE,
                "--via names hosts, which have " + found + "; give --group NAME" + others
                        + ". `pando groups list` lists the groups.");
    }

    public String groupOf(String key) {
        return ShardedMap.groupOf(map, count, key);
    }
}
