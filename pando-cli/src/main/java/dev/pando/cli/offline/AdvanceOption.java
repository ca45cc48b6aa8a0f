package dev.pando.cli.offline;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.Recovery;
import dev.pando.cli.support.Recipe;
import dev.pando.core.configuration.CatalogEntry;
import dev.pando.internal.format.MachineKinds;
import dev.pando.runtime.offline.HostRecovery;
import dev.pando.runtime.offline.LocalRecovery;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option {@code --advance-index} of {@code pando recover}, and what the plan says about it. */
final class AdvanceOption {
    @Option(
            names = "--advance-index",
            paramLabel = "N",
            description = "Skip at least N indexes, also in a raw log. With state machines, the first start after a"
                    + " recovery skips enough indexes by itself.")
    private long indexes;

    boolean isGiven() {
        return indexes != 0;
    }

    static List<CatalogEntry> machinesOf(Recovery recovery) {
        return recovery instanceof LocalRecovery local ? local.machines() : List.of();
    }

    /** Registers the recipes that the data lists, so that the command needs no {@code --map} or {@code --locks}. */
    void applyTo(Recovery recovery) {
        if (isGiven()) {
            recovery.advanceIndexBy(indexes);
        }
        if (recovery instanceof LocalRecovery local) {
            RaftOptions recipes = isGiven() ? recipesOf(local.machines()) : Raft.options();
            local.prepareAdvance(recipes, System.currentTimeMillis());
        }
    }

    private static RaftOptions recipesOf(List<CatalogEntry> machines) {
        RaftOptions options = Raft.options();
        for (CatalogEntry machine : machines) {
            Optional<Recipe> recipe = Recipe.ofKind(machine.kind());
            if (recipe.isPresent() && !machine.isRetired()) {
                options = recipe.get().register(options, machine.name());
            }
        }
        return options;
    }

    /** Returns the plan's lines for the data of one member. */
    List<String> explain(List<CatalogEntry> machines) {
        if (isGiven()) {
            return List.of("skips at least " + indexes + " indexes, so that new versions and fencing tokens are higher"
                    + " than those of the lost entries");
        }
        if (machines.stream().allMatch(CatalogEntry::isRetired)) {
            return List.of();
        }
        return List.of("the first start skips indexes, so that new versions and fencing tokens are higher than those of"
                + " the lost entries");
    }

    /** Returns the plan's lines for the groups of a host. */
    List<String> explain(HostRecovery plan) {
        List<CatalogEntry> machines = plan.outcomes().values().stream()
                .filter(outcome -> outcome.action() == HostRecovery.Action.RECOVER)
                .flatMap(outcome -> outcome.members().machines().stream())
                .toList();
        List<String> lines = new ArrayList<>();
        if (plan.count(HostRecovery.Action.RECOVER) > 0) {
            lines.addAll(explain(machines));
        }
        if (isGiven()
                && plan.count(HostRecovery.Action.RECOVER) < plan.outcomes().size()) {
            lines.add("--advance-index applies only to the groups whose action is recover; the others skip no index."
                    + " To advance a group that is done, use --group NAME instead of --lost");
        }
        return lines;
    }

    /** @param applies false for a group that this run does not recover */
    void addTo(ObjectNode node, List<CatalogEntry> machines, boolean applies) {
        needAdvance(machines).forEach(node.putArray("needAdvance")::add);
        node.put("advanceIndexBy", applies ? indexes : 0);
    }

    private static List<String> needAdvance(List<CatalogEntry> machines) {
        return machines.stream()
                .filter(machine -> !machine.isRetired() && MachineKinds.issuesIndexes(machine.kind()))
                .map(CatalogEntry::name)
                .distinct()
                .toList();
    }
}
