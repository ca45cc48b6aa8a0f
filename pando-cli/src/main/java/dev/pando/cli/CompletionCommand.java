package dev.pando.cli;

import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.ExitCode;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(
        name = "completion",
        description = {
            "Prints a script that has the shell complete commands and options, for bash and zsh.",
            "For the shell that is open: `source <(pando completion)`. For all of bash: `pando completion >"
                    + " ~/.local/share/bash-completion/completions/pando`. For zsh, put the first of the two into"
                    + " ~/.zshrc, after `autoload -U +X compinit && compinit`."
        })
final class CompletionCommand implements Callable<Integer> {
    private final CliContext environment;

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    CompletionCommand(CliContext environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        environment.out().print(AutoComplete.bash("pando", spec.root().commandLine()));
        environment.out().flush();
        return ExitCode.OK.code();
    }
}
