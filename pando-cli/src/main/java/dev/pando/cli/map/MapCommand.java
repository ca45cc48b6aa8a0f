package dev.pando.cli.map;

import dev.pando.cli.options.DataCommand;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import picocli.CommandLine.Mixin;

/** A command whose parameters are keys and values of the map, and thus arbitrary text. */
public abstract class MapCommand extends DataCommand {
    static final String VERBATIM_HELP = "Write -- before a key or value that starts with - or @.";

    @Mixin
    MapAccess access;

    MapCommand(CliContext environment, MapAccess access) {
        super(environment);
        this.access = access;
    }

    @Override
    protected final void checkParameters() {
        if (!access.isInShell()) {
            super.checkParameters();
        }
    }

    @Override
    protected final void release() {
        access.release();
    }

    /** Returns the error for an {@code --if-version} that does not match. Version 0 means that the key is absent. */
    static CommandException conflict(String key, long expected, long actual) {
        return new CommandException(
                ExitCode.CONFLICT,
                "'" + key + "' has " + (actual == 0 ? "no value" : "version " + actual) + ", but --if-version is "
                        + expected + "; nothing was changed. `get --json` shows the current value and version.");
    }
}
