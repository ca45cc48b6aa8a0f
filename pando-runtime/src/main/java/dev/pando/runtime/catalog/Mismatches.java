package dev.pando.runtime.catalog;

import dev.pando.core.configuration.CatalogEntry;
import dev.pando.internal.format.MachineKinds;
import dev.pando.runtime.context.MachineRegistry;
import dev.pando.transport.Packet;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes how a member's state machines differ from the cluster's, with the option or flag to change. */
final class Mismatches {
    /** The CLI flag that registers each kind of recipe. */
    private static final Map<String, String> FLAGS = Map.of(
            "pando/map", "--map", "pando/lock", "--locks", "pando/queue", "--queue", "pando/counter", "--counter");

    private Mismatches() {}

    /** Describes a member that has state machines in a cluster whose log is raw. */
    static String rawLog(List<Packet.MachineRef> registered) {
        String flags = registered.stream()
                .flatMap(own -> Stream.ofNullable(FLAGS.get(own.kind())))
                .distinct()
                .sorted()
                .collect(Collectors.joining(" and "));
        return "The cluster's log is raw, but this member has state machines: "
                + registered.stream()
                        .map(own -> describe(own.name(), own.kind()))
                        .collect(Collectors.joining(", "))
                + ". Start it without RaftOptions.machine or a recipe's register()"
                + (flags.isEmpty() ? "." : " (in the CLI, without " + flags + ").");
    }

    /** Describes the required state machines that a member lacks; null if it lacks none and is not raw. */
    static @Nullable String lacking(List<CatalogEntry> required, List<Packet.MachineRef> registered) {
        List<CatalogEntry> lacking = required.stream()
                .filter(entry -> !entry.isRetired() && !MachineRegistry.includes(registered, entry))
                .toList();
        if (lacking.isEmpty()) {
            return registered.isEmpty() ? noMachines() : null;
        }
        return lacking.stream().map(entry -> lacking(entry, registered)).collect(Collectors.joining(" "));
    }

    static String noMachines() {
        return "The cluster's log belongs to state machines, but this member has none. Register the cluster's state"
                + " machines with RaftOptions.machine or a recipe's register()"
                + " (in the CLI, --map, --locks, --queue or --counter).";
    }

    private static String lacking(CatalogEntry entry, List<Packet.MachineRef> registered) {
        String own = registered.stream()
                .filter(machine -> machine.name().equals(entry.name()))
                .map(machine ->
                        machine.kind().isEmpty() ? "has with no kind" : "has with kind '" + machine.kind() + "'")
                .findAny()
                .orElse("lacks");
        String flag = FLAGS.get(entry.kind());
        return "The cluster has state machine " + describe(entry.name(), entry.kind()) + ", which this member " + own
                + ". Register it with " + howToRegister(entry)
                + (flag == null ? "." : " (in the CLI, " + flag + " " + entry.name() + ").");
    }

    private static String howToRegister(CatalogEntry entry) {
        return switch (entry.kind()) {
            case "pando/map" -> "ReplicatedMap.register";
            case "pando/lock" -> "ReplicatedLock.register or LeaderElection.register";
            case "pando/queue" -> "ReplicatedQueue.register";
            case "pando/counter" -> "ReplicatedCounter.register";
            case "service" -> "Service.onHeap or onStore; a service changes its mode only by an import";
            case MachineKinds.TRANSACTIONAL -> "Service.transactional";
            default -> "RaftOptions.machine";
        };
    }

    /** Returns a sentence that lists the state machines that are not retired. */
    static String listing(List<CatalogEntry> catalog) {
        String names = catalog.stream()
                .filter(entry -> !entry.isRetired())
                .map(entry -> describe(entry.name(), entry.kind()))
                .collect(Collectors.joining(", "));
        return "Its state machines: " + (names.isEmpty() ? "none" : names) + ".";
    }

    static String describe(String name, String kind) {
        return "'" + name + "'" + (kind.isEmpty() ? "" : " (" + kind + ")");
    }
}
