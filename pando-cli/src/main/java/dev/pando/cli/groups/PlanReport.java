package dev.pando.cli.groups;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.GroupListing;
import dev.pando.GroupListing.Group;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.TerminalText;
import dev.pando.host.fleet.survey.LossPlan;
import dev.pando.host.fleet.survey.LossPlan.Effect;
import dev.pando.host.fleet.survey.LossPlan.Loss;
import dev.pando.internal.format.ListedState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Renders the {@link LossPlan} that a {@link PlannedCommand} prints before it acts: the hosts that it gives up, and the
 * effect on each group. Thousands of groups may be affected, so the text abbreviates long lists. The JSON is complete.
 */
final class PlanReport {
    /** Up to this many clusters with one effect are described with their ids and hosts. */
    private static final int MAX_DETAILED = 4;

    private PlanReport() {}

    static List<String> lines(LossPlan plan) {
        List<String> lines = new ArrayList<>();
        if (!plan.hosts().isEmpty()) {
            lines.add("give up host(s) " + String.join(", ", plan.hosts()));
        }
        for (Effect effect : Effect.values()) {
            List<Group> groups = plan.groups().stream()
                    .filter(loss -> loss.effect() == effect)
                    .map(Loss::group)
                    .toList();
            if (groups.size() > MAX_DETAILED) {
                List<String> names = groups.stream().map(Group::name).distinct().toList();
                lines.add(describe(effect) + ": " + GroupSelection.abbreviate(names));
            } else {
                groups.forEach(group -> lines.add(describe(effect) + ": " + describe(group)));
            }
        }
        if (lines.isEmpty()) {
            lines.add("give up no host and no listed group");
        }
        return lines.stream().map(line -> "plan: " + TerminalText.escape(line)).toList();
    }

    private static String describe(Effect effect) {
        return switch (effect) {
            case DELETED -> "delete permanently";
            case LOST -> "no replica remains, so only a backup restores";
            case NO_MAJORITY -> "no majority remains, so recover";
            case DOWN -> "no majority runs, so start the other replicas or recover";
            case RECOVERY_PENDING -> "a recovered replica waits to replace";
            case DEGRADED -> "fewer replicas remain, but a majority";
            case ORPHANED -> "keep as an orphan, whose writes clients no longer see";
            case CONFLICT -> "stop until you adopt one cluster of the name";
        };
    }

    private static String describe(Group group) {
        String hosts = group.replicas().stream()
                .filter(replica -> !ListedState.MISSING.matches(replica.state()))
                .map(GroupListing.Replica::host)
                .collect(Collectors.joining(", "));
        String kind = group.isOrphan() ? "orphan " : "cluster ";
        String id = group.cluster().map(Object::toString).orElse("unknown");
        String location = hosts.isEmpty() ? "" : " on " + hosts;
        String serving = group.canServe() ? "; serving now" : "";
        return group.name() + " (" + kind + id + location + serving + ")";
    }

    static ObjectNode json(LossPlan plan) {
        ObjectNode result = Json.object();
        plan.hosts().forEach(result.putArray("hosts")::add);
        ArrayNode groups = result.putArray("groups");
        for (Loss loss : plan.groups()) {
            String clusterId = loss.group().cluster().map(Object::toString).orElse(null);
            String effect = loss.effect().name().toLowerCase(Locale.ROOT).replace('_', '-');
            groups.addObject()
                    .put("group", loss.group().name())
                    .put("clusterId", clusterId)
                    .put("effect", effect);
        }
        return result;
    }
}
