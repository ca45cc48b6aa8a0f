package dev.pando.cli.recipes;

import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code pando unlock}: releases another process's lock. The token keeps it from releasing a later holder's. */
@Command(
        name = "unlock",
        description = {
            "Releases a lock or a leadership, such as that of a dead holder with a long lease.",
            "A live holder notices only at its next renewal, so the next holder may overlap with it.",
            "With --json: done."
        })
public final class UnlockCommand extends LockTableCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "The lock.")
    private String name = "";

    @Parameters(
            index = "1",
            paramLabel = "TOKEN",
            description = "The holder's token. Exit with 9 if it does not match.")
    private long token;

    public UnlockCommand(CliContext environment) {
        super(environment);
    }

    @Override
    protected void run() {
        boolean isReleased = open().unlock(name, token);
        reportDone(isReleased, ExitCode.CONFLICT, "'" + name + "' is not held under token " + token);
    }
}
