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
            "Prints a completion script for bash and zsh.",
            "Current shell: `source <(pando completion)`. Permanently for bash: `pando completion >"
                    + " ~/.local/share/bash-completion/completions/pando`. For zsh, add the first command to"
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
