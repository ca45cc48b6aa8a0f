package dev.pando.cli.map;

import dev.pando.cli.options.Shards;
import dev.pando.cli.support.CliContext;
import dev.pando.recipes.MapPage;
import dev.pando.recipes.MapValue;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.recipes.ShardedMap;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "list",
        description = {
            "Prints the map's keys and values, sorted by key.",
            "The listing is linearizable, and shows the map at one point in time, unless it is sharded. Each line"
                    + " has a key, a tab and the value, with control characters and bytes that are not UTF-8 escaped.",
            "With --json: one object per key, as `get` prints it."
        })
public final class ListCommand extends MapCommand {
    /** The map also limits a page's size in bytes. Only one page is in memory at a time. */
    private static final int PAGE_KEYS = 1_000;

    @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "List only the keys that start with this.")
    private String prefix = "";

    @Option(names = "--limit", paramLabel = "N", description = "Print at most N keys. Default, or 0: all.")
    private long limit;

    @Option(names = "--keys-only", description = "Omit the values.")
    private boolean keysOnly;

    public ListCommand(CliContext environment, MapAccess access) {
        super(environment, access);
    }

    @Override
    protected void run() {
        requireAtLeast(0, "--limit", limit);
        Shards shards = access.shards().orElse(null);
        if (shards == null) {
            ReplicatedMap map = access.open();
            printAll(keys -> map.list(prefix, keys), (keys, cursor) -> map.list(prefix, keys, cursor));
        } else {
            try (ShardedMap map = ShardedMap.of(access.client(), shards.map(), shards.count())) {
                printAll(keys -> map.list(prefix, keys), (keys, cursor) -> map.list(prefix, keys, cursor));
            }
        }
    }

    private void printAll(IntFunction<MapPage<MapValue>> first, BiFunction<Integer, String, MapPage<MapValue>> next) {
        long remaining = limit == 0 ? Long.MAX_VALUE : limit;
        MapPage<MapValue> page = first.apply(pageKeys(remaining));
        while (true) {
            page.entries().forEach(this::print);
            remaining -= page.entries().size();
            if (remaining == 0 || page.cursor().isEmpty() || environment.out().checkError()) {
                return;
            }
            page = next.apply(pageKeys(remaining), page.cursor().get());
        }
    }

    private static int pageKeys(long remaining) {
        return (int) Math.min(remaining, PAGE_KEYS);
    }

    private void print(String key, MapValue value) {
        if (json) {
            print(keysOnly ? MapFormat.json(key, value.version()) : MapFormat.json(key, value));
        } else {
            environment.out().println(MapFormat.column(key) + (keysOnly ? "" : "\t" + MapFormat.column(value)));
        }
    }
}
