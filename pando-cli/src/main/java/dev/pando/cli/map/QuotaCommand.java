package dev.pando.cli.map;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.PandoClient;
import dev.pando.RaftException;
import dev.pando.Usage;
import dev.pando.cli.options.ConnectionOptions;
import dev.pando.cli.options.RecipeCatalog;
import dev.pando.cli.options.Shards;
import dev.pando.cli.options.SizeConverter;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.Recipe;
import dev.pando.recipes.Quota;
import dev.pando.recipes.ReplicatedLock;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.recipes.ReplicatedQueue;
import dev.pando.recipes.ShardedMap;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code pando quota}: shows, sets or resets the size limit of one state machine. A sharded map has a state machine in
 * each of several Raft groups, so the command then handles one shard after another.
 */
@Command(
        name = "quota",
        description = {
            "Shows or changes the size limit of a map, a lock table or a queue.",
            "The size estimates heap use. Past the limit, a write that adds to it exits with 10."
                    + " With an access file, a change needs the role admin on everything.",
            "With --json: bytes, quotaBytes (null for no limit) and default; for each shard also group."
        })
public final class QuotaCommand extends MapCommand {
    private static final int ONE_SHARD = 1;
    private static final int UNIT_FACTOR = 1024;
    private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB");

    @Parameters(
            arity = "0..1",
            paramLabel = "SIZE",
            converter = SizeConverter.Limit.class,
            description = "The new limit, such as 512MiB, or `unlimited`. Shards get equal parts of it.")
    private @Nullable Long limit;

    @Option(names = "--reset", description = "Return to the default limit, which follows the servers' --map-memory.")
    private boolean isReset;

    @Option(names = "--locks", paramLabel = "NAME", description = "Use this lock table instead of a map.")
    private @Nullable String locks;

    @Option(names = "--queue", paramLabel = "NAME", description = "Use this queue instead of a map.")
    private @Nullable String queue;

    public QuotaCommand(CliContext environment) {
        super(environment, MapAccess.standalone(environment));
    }

    @Override
    protected boolean isWrite() {
        return isReset || limit != null;
    }

    @Override
    protected void run() {
        checkOptions();
        if (recipe() != Recipe.MAP) {
            runUnsharded(ofLocksOrQueue());
            return;
        }
        Shards shards = access.shards().orElse(null);
        if (shards == null) {
            runUnsharded(access.open().quota());
        } else {
            runOnEachShard(shards);
        }
    }

    private void checkOptions() {
        if (isReset && limit != null) {
            throw usageError("give either SIZE or --reset, not both");
        }
        long targets =
                Stream.of("--map", "--locks", "--queue").filter(this::isGiven).count();
        if (targets > 1) {
            throw usageError("give only one of --map, --locks and --queue");
        }
    }

    private boolean isGiven(String option) {
        return spec.commandLine().getParseResult().hasMatchedOption(option);
    }

    private void runUnsharded(Quota quota) {
        Usage usage = apply(quota, ONE_SHARD);
        report(/* group= */ null, usage);
    }

    private void runOnEachShard(Shards shards) {
        List<String> groups = ShardedMap.groups(shards.map(), shards.count());
        try (ShardedMap map = ShardedMap.of(access.client(), shards.map(), shards.count())) {
            List<ReplicatedMap> maps = map.shards();
            for (int i = 0; i < groups.size(); i++) {
                try {
                    Usage usage = apply(maps.get(i).quota(), groups.size());
                    report(groups.get(i), usage);
                } catch (RaftException e) {
                    environment.error(
                            "pando: stopped at shard '" + groups.get(i) + "'; repeating the command is safe", null);
                    throw e;
                }
            }
        }
    }

    private Recipe recipe() {
        if (locks != null) {
            return Recipe.LOCKS;
        }
        return queue == null ? Recipe.MAP : Recipe.QUEUE;
    }

    private Quota ofLocksOrQueue() {
        PandoClient client = access.client();
        boolean isHostWithoutGroup = ConnectionOptions.groupsOf(client).isPresent();
        if (isHostWithoutGroup || isGiven("--shards")) {
            throw usageError("a " + recipe().noun + " has no shards; on hosts, give --group NAME");
        }
        RecipeCatalog catalog = new RecipeCatalog(recipe(), client);
        return locks != null
                ? ReplicatedLock.of(client, catalog.choose(locks)).quota()
                : ReplicatedQueue.of(client, catalog.choose(queue)).quota();
    }

    /** Makes the requested change, if any, and returns the resulting size and limit. */
    private Usage apply(Quota quota, int shards) {
        if (isReset) {
            return quota.reset();
        }
        if (limit == null) {
            return quota.usage();
        }
        long limitPerShard = limit == Usage.UNLIMITED ? limit : Math.max(1, limit / shards);
        return quota.set(limitPerShard);
    }

    /** Prints a size and limit. The group is that of a shard, or null if the state machine is not sharded. */
    private void report(@Nullable String group, Usage usage) {
        Long quota = usage.quotaBytes() == Usage.UNLIMITED ? null : usage.quotaBytes();
        if (limit != null && usage.bytes() > usage.quotaBytes()) {
            String subject = group == null ? "the " + recipe().noun : group;
            environment.error(
                    "pando: the new limit is below the size of " + subject + ", which therefore cannot grow", null);
        }
        if (json) {
            ObjectNode line = group == null ? Json.object() : Json.object().put("group", group);
            print(line.put("bytes", usage.bytes()).put("quotaBytes", quota).put("default", usage.isDefaultQuota()));
        } else {
            String prefix = group == null ? "" : group + ": ";
            String limitText = quota == null ? "no limit" : "limit " + size(quota);
            String origin = usage.isDefaultQuota() ? " (default)" : "";
            environment.out().println(prefix + size(usage.bytes()) + " used, " + limitText + origin);
        }
    }

    /** Uses powers of 1,024, so that a limit is shown as it was typed. */
    private static String size(long bytes) {
        int unit = 0;
        for (long rest = bytes; rest >= UNIT_FACTOR; rest /= UNIT_FACTOR) {
            unit++;
        }
        String format = unit == 0 ? "%.0f %s" : "%.1f %s";
        return String.format(Locale.ROOT, format, bytes / Math.pow(UNIT_FACTOR, unit), UNITS.get(unit));
    }
}
