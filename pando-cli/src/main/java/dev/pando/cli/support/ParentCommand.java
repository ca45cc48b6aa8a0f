package dev.pando.cli.support;

import java.util.List;

/** A command that only has subcommands, such as {@code pando queue}. Running it without one is a usage error. */
public abstract class ParentCommand extends CheckedOptions implements Runnable {

    /** Creates the subcommands, in the order of the help. */
    public abstract List<Object> subcommands(CliContext environment);

    @Override
    public void run() {
        throw usageError("Missing command: one of "
                + String.join(", ", spec.subcommands().keySet()));
    }
}
