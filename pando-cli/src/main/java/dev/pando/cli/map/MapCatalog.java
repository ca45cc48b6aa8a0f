package dev.pando.cli.map;

import dev.pando.MachinesStatus;
import dev.pando.MachinesStatus.MachineStatus;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds a map among the state machines that a member reports. */
final class MapCatalog {
    private static final String MAP_KIND = "pando/map";
    private static final String RETIRED = "retired";

    private final List<MachineStatus> machines;
    private final List<MachineStatus> maps;

    /** Whether the member has state machines but does not name them, as an older version does. */
    private final boolean isUnknown;

    MapCatalog(Optional<MachinesStatus> status) {
        machines = status.map(MachinesStatus::details).orElse(List.of());
        maps = machines.stream()
                .filter(machine ->
                        machine.kind().equals(MAP_KIND) && !machine.state().equals(RETIRED))
                .toList();
        isUnknown = status.isPresent() && machines.isEmpty();
    }

    boolean mayHave(String name) {
        return isUnknown || maps.stream().anyMatch(map -> map.name().equals(name));
    }

    /**
     * Returns the name of the map to use.
     *
     * @param wanted the name that the user gave, or null for the only map
     * @throws CommandException if there is no such map
     */
    String choose(@Nullable String wanted) {
        if (wanted != null) {
            if (mayHave(wanted)) {
                return wanted;
            }
            throw new CommandException(whyNot(wanted) + "; " + remedy());
        }
        if (maps.size() == 1) {
            return maps.get(0).name();
        }
        if (isUnknown) {
            throw new CommandException(
                    ExitCode.USAGE, "the member does not report the names of its state machines; give --map NAME");
        }
        throw maps.isEmpty()
                ? new CommandException("the cluster has no map; " + remedy())
                : new CommandException(ExitCode.USAGE, "the cluster has " + maps.size() + " maps; " + remedy());
    }

    private String whyNot(String wanted) {
        return machines.stream()
                .filter(machine -> machine.name().equals(wanted))
                .findAny()
                .map(machine -> "the state machine " + described(machine) + " is not a usable map")
                .orElse("the cluster has no map '" + wanted + "'");
    }

    private String remedy() {
        if (!maps.isEmpty()) {
            return "give --map with "
                    + maps.stream().map(map -> "'" + map.name() + "'").collect(Collectors.joining(" or "));
        }
        if (machines.isEmpty()) {
            return "its log is raw, so use `pando append` and `pando tail`, or start a new cluster with --map NAME";
        }
        return "it runs " + machines.stream().map(MapCatalog::described).collect(Collectors.joining(", "))
                + ". Register a map on every member with ReplicatedMap.register (in the CLI, --map NAME)";
    }

    private static String described(MachineStatus machine) {
        String kind = machine.kind().isEmpty() ? "no kind" : machine.kind();
        return "'" + machine.name() + "' (" + (machine.state().equals(RETIRED) ? RETIRED : kind) + ")";
    }
}
