package dev.pando.cli.options;

import dev.pando.MachinesStatus;
import dev.pando.MachinesStatus.MachineStatus;
import dev.pando.PandoClient;
import dev.pando.Status;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.Recipe;
import dev.pando.internal.format.MachineState;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the state machine for a command such as {@code pando get}. A cluster can run several named state machines,
 * and the command needs one of a certain built-in kind, its {@link Recipe}. The user may leave out the name if only one
 * has that kind.
 *
 * <p>The constructor asks a member for its state machines. A witness, which votes but runs no state machine, cannot
 * name them. A name that the user gave is then accepted unchecked.
 */
public final class RecipeCatalog {
    private final Recipe recipe;
    private final List<MachineStatus> machines;

    /** The state machines of the recipe's kind that have not been retired. */
    private final List<MachineStatus> candidates;

    /** Whether the member does not name the cluster's state machines: it is a witness, or it lists none. */
    private final boolean areNamesUnknown;

    private final boolean isFromWitness;

    public RecipeCatalog(Recipe recipe, PandoClient client) {
        this.recipe = recipe;
        Status reported = client.status();
        isFromWitness = reported.members().stream()
                .anyMatch(member -> member.isWitness() && member.id().equals(reported.self()));
        Optional<MachinesStatus> status = reported.machines();
        machines = status.map(MachinesStatus::details).orElse(List.of());
        candidates = machines.stream()
                .filter(machine -> machine.kind().equals(recipe.kind) && !MachineState.RETIRED.matches(machine.state()))
                .toList();
        areNamesUnknown = (isFromWitness || status.isPresent()) && machines.isEmpty();
    }

    public boolean mayHave(String name) {
        return areNamesUnknown
                || candidates.stream().anyMatch(machine -> machine.name().equals(name));
    }

    /**
     * Returns the name of the state machine to use.
     *
     * @param wanted the name that the user gave, or null for the only one of its kind
     * @throws CommandException if there is no such state machine
     */
    public String choose(@Nullable String wanted) {
        if (wanted != null) {
            if (mayHave(wanted)) {
                return wanted;
            }
            throw new CommandException(whyNot(wanted) + "; " + remedy());
        }
        if (candidates.size() == 1) {
            return candidates.get(0).name();
        }
        if (isFromWitness) {
            throw new CommandException(
                    ExitCode.UNREACHABLE,
                    "no full member leads, and a witness does not know the state machines; see `pando status`, or give "
                            + recipe.flag + " NAME to wait for a leader");
        }
        if (areNamesUnknown) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "the member does not report the names of its state machines; give " + recipe.flag + " NAME");
        }
        if (candidates.isEmpty()) {
            throw new CommandException("the cluster has no " + recipe.noun + "; " + remedy());
        }
        throw new CommandException(
                ExitCode.USAGE, "the cluster has " + candidates.size() + " " + recipe.noun + "s; " + remedy());
    }

    private String whyNot(String wanted) {
        return machines.stream()
                .filter(machine -> machine.name().equals(wanted))
                .findAny()
                .map(machine -> "the state machine " + described(machine) + " is not a usable " + recipe.noun)
                .orElse("the cluster has no " + recipe.noun + " '" + wanted + "'");
    }

    private String remedy() {
        if (!candidates.isEmpty()) {
            return "give " + recipe.flag + " with "
                    + candidates.stream()
                            .map(machine -> "'" + machine.name() + "'")
                            .collect(Collectors.joining(" or "));
        }
        if (machines.isEmpty()) {
            return "its log is raw, so use `pando append` and `pando tail`, or start a new cluster with " + recipe.flag
                    + " NAME";
        }
        return "it runs " + machines.stream().map(RecipeCatalog::described).collect(Collectors.joining(", "))
                + ". Register a " + recipe.noun + " on every member with " + recipe.className
                + ".register (in the CLI, " + recipe.flag + " NAME)";
    }

    private static String described(MachineStatus machine) {
        String kind = machine.kind().isEmpty() ? "no kind" : machine.kind();
        return "'" + machine.name() + "' (" + (MachineState.RETIRED.matches(machine.state()) ? machine.state() : kind)
                + ")";
    }
}
