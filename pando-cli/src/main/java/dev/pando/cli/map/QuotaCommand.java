package dev.pando.cli.map;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.RaftException;
import dev.pando.Usage;
import dev.pando.cli.options.Shards;
import dev.pando.cli.options.SizeConverter;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.recipes.Quota;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.recipes.ShardedMap;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "quota",
        description = {
            "Shows or changes a map's size limit.",
            "The size estimates the map's heap use. Past the limit, a write that grows the map exits with 10. A"
                    + " change needs protocol level 3, so the cluster cannot return to Pando 0.2 afterwards.",
            "With --json: bytes, quotaBytes (null for no limit) and default; for each shard also group."
        })
public final class QuotaCommand extends MapCommand {
    private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB");

    @Parameters(
            arity = "0..1",
            paramLabel = "SIZE",
            converter = SizeConverter.Limit.class,
            description = "The new limit, such as 512MiB, or `unlimited`. Shards get equal parts of it.")
    private @Nullable Long limit;

    @Option(names = "--reset", description = "Return to the default limit, which follows the servers' --map-memory.")
    private boolean isReset;

    public QuotaCommand(CliContext environment) {
        super(environment, MapAccess.standalone(environment));
    }

    @Override
    boolean isWrite() {
        return isReset || limit != null;
    }

    @Override
    void run() {
        if (isReset && limit != null) {
            throw usageError("give either SIZE or --reset, not both");
        }
        Shards shards = access.shards().orElse(null);
        if (shards == null) {
            report(null, apply(access.open().quota(), 1));
            return;
        }
        List<String> groups = ShardedMap.groups(shards.map(), shards.count());
        try (ShardedMap map = ShardedMap.of(access.client(), shards.map(), shards.count())) {
            List<ReplicatedMap> maps = map.shards();
            for (int i = 0; i < groups.size(); i++) {
                try {
                    report(groups.get(i), apply(maps.get(i).quota(), groups.size()));
                } catch (RaftException e) {
                    environment.error(
                            "pando: stopped at shard '" + groups.get(i) + "'; repeating the command is safe", null);
                    throw e;
                }
            }
        }
    }

    private Usage apply(Quota quota, int shards) {
        if (limit == null) {
            return isReset ? quota.reset() : quota.usage();
        }
        return quota.set(limit == Usage.UNLIMITED ? limit : Math.max(1, limit / shards));
    }

    private void report(@Nullable String group, Usage usage) {
        Long quota = usage.quotaBytes() == Usage.UNLIMITED ? null : usage.quotaBytes();
        if (limit != null && usage.bytes() > usage.quotaBytes()) {
            environment.error(
                    "pando: the new limit is below the size of " + (group == null ? "the map" : group)
                            + ", which therefore cannot grow",
                    null);
        }
        if (json) {
            ObjectNode line = group == null ? Json.object() : Json.object().put("group", group);
            print(line.put("bytes", usage.bytes()).put("quotaBytes", quota).put("default", usage.isDefaultQuota()));
        } else {
            environment
                    .out()
                    .println((group == null ? "" : group + ": ") + size(usage.bytes()) + " used, "
                            + (quota == null ? "no limit" : "limit " + size(quota))
                            + (usage.isDefaultQuota() ? " (default)" : ""));
        }
    }

    /** Uses powers of 1,024, so that a limit is shown as it was typed. */
    private static String size(long bytes) {
        int unit = (63 - Long.numberOfLeadingZeros(bytes | 1)) / 10;
        return String.format(
                Locale.ROOT, unit == 0 ? "%.0f %s" : "%.1f %s", bytes / Math.pow(1024, unit), UNITS.get(unit));
    }
}
