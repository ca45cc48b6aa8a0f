package dev.pando.cli.map;

import dev.pando.CompactedException;
import dev.pando.InterruptedOperationException;
import dev.pando.cli.options.Shards;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.FollowingCommand;
import dev.pando.recipes.MapEvent;
import dev.pando.recipes.MapSubscription;
import dev.pando.recipes.MapValue;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.recipes.ShardedMap;
import dev.pando.recipes.ShardedSubscription;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "watch",
        description = {
            "Prints changes of map keys until interrupted.",
            "Prints each change once and in order, also across leader changes. Each line has the version, the"
                    + " event (put, delete or expire), the key and any new value, separated by tabs and escaped as"
                    + " by `list`. Standard error reports when the watch has started.",
            "On a sharded map, order and versions hold within each shard, and thus for each key.",
            "With --json: one object per change, with event, key, version and the other fields of `get`."
        })
public final class WatchCommand extends MapCommand implements FollowingCommand {
    /** How long one call waits for an event. The command then waits again. */
    private static final Duration WAIT = Duration.ofHours(1);

    @Parameters(arity = "0..1", paramLabel = "KEY", description = "The key to watch. Default: all keys.")
    private @Nullable String key;

    @Option(names = "--prefix", description = "Watch all keys that start with KEY.")
    private boolean prefix;

    @Option(
            names = "--after",
            paramLabel = "VERSION",
            description = "Start with the changes after this version, such as the last one printed. Default: now.")
    private @Nullable Long after;

    public WatchCommand(CliContext environment, MapAccess access) {
        super(environment, access);
    }

    @Override
    public boolean follows() {
        return true;
    }

    @Override
    protected void run() {
        requireAtLeast(0, "--after", after);
        String watched = Objects.requireNonNullElse(key, "");
        Shards shards = prefix || key == null ? access.shards().orElse(null) : null;
        try {
            if (shards == null) {
                watch(access.open(watched), watched);
            } else {
                watchAllShards(shards, watched);
            }
        } catch (InterruptedOperationException e) {
            // Ctrl+C in the shell, which is the normal end of a watch.
        }
    }

    private void watch(ReplicatedMap map, String watched) {
        long start = after == null ? map.list(watched, 1).version() : after;
        try (MapSubscription<MapValue> changes =
                prefix || key == null ? map.watchPrefix(watched, start) : map.watch(watched, start)) {
            environment.err().println("watching for changes after version " + start);
            follow(
                    changes::next,
                    e -> "the changes after version " + changes.version()
                            + " are no longer available: the map's history" + " starts after version "
                            + e.snapshotIndex() + ". Watch again without --after");
        }
    }

    private void watchAllShards(Shards shards, String watched) {
        if (after != null) {
            throw usageError("each shard has its own versions; with --after, watch one KEY, or one shard with --group");
        }
        try (ShardedMap map = ShardedMap.of(access.client(), shards.map(), shards.count());
                ShardedSubscription changes = map.watchPrefix(watched)) {
            environment.err().println("watching for changes in " + shards.count() + " shards");
            follow(changes::next, e -> "the next changes of a shard are no longer available. Watch again");
        }
    }

    /**
     * Returns once standard output is closed.
     *
     * @param lost says which changes are lost, and how to watch again
     */
    private void follow(
            Function<Duration, Optional<MapEvent<MapValue>>> next, Function<CompactedException, String> lost) {
        try {
            while (!environment.out().checkError()) { // also flushes
                next.apply(WAIT).ifPresent(event -> event.changes().forEach(each -> print(event.version(), each)));
            }
        } catch (CompactedException e) {
            throw new CommandException(
                    ExitCode.FAILED, lost.apply(e) + ", then read the current values with `list`.", e);
        }
    }

    private void print(long version, MapEvent.Change<MapValue> change) {
        Optional<MapValue> value = change.value();
        String event = value.isPresent() ? "put" : change.expired() ? "expire" : "delete";
        if (json) {
            print(value.map(present -> MapFormat.json(change.key(), present))
                    .orElseGet(() -> MapFormat.json(change.key(), version))
                    .put("event", event));
        } else {
            String valueColumn =
                    value.map(present -> "\t" + MapFormat.column(present)).orElse("");
            environment.out().println(version + "\t" + event + "\t" + MapFormat.column(change.key()) + valueColumn);
        }
    }
}
