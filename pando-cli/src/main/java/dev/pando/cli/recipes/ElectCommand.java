package dev.pando.cli.recipes;

import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.recipes.LockHolder;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code pando elect}: leader election for the user's own processes, in which the holder of a lock is the leader. */
@Command(
        name = "elect",
        description = {
            "Prints the leader of an election, or enters the election as a candidate.",
            "An election is a lock whose owner is the leader; it is unrelated to the Raft leader. A candidate"
                    + " behaves like `pando lock`: it leads while its command runs, or until interrupted.",
            "With --json: name, owner and token."
        })
public final class ElectCommand extends HoldCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "The election.")
    private String name = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "CANDIDATE",
            description = "This candidate's label. Default: print the leader's, or exit with 8 if there is none.")
    private @Nullable String candidate;

    @Parameters(
            index = "2..*",
            arity = "0..*",
            paramLabel = "COMMAND",
            parameterConsumer = RemainingWords.class,
            description = COMMAND_HELP)
    private List<String> command = List.of();

    public ElectCommand(CliContext environment) {
        super(environment);
    }

    @Override
    protected boolean isWrite() {
        return candidate != null;
    }

    @Override
    protected void run() throws IOException {
        if (candidate != null) {
            hold(name, candidate, command);
        } else {
            printLeader();
        }
    }

    private void printLeader() {
        boolean hasCandidateOption = Stream.of("--wait", "--ttl", "--conflict-exit-code")
                .anyMatch(spec.commandLine().getParseResult()::hasMatchedOption);
        if (hasCandidateOption) {
            throw usageError("--wait, --ttl and --conflict-exit-code require CANDIDATE");
        }
        LockHolder leader = open().holder(name).orElse(null);
        if (leader == null) {
            throw new CommandException(ExitCode.NOT_FOUND, LockHints.appendTo("'" + name + "' has no leader", name));
        }
        report(() -> json(name, leader.owner(), leader.token()), leader.owner());
    }
}
