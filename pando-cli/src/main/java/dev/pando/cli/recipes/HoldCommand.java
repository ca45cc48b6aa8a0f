package dev.pando.cli.recipes;

import dev.pando.InterruptedOperationException;
import dev.pando.cli.options.DurationConverter;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.ProcessArguments;
import dev.pando.cli.support.TerminalText;
import dev.pando.cli.support.ThisProcess;
import dev.pando.recipes.LockHandle;
import dev.pando.recipes.ReplicatedLock;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Stack;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** A command that holds a lock while a child process runs, or until a signal arrives. */
public abstract class HoldCommand extends LockTableCommand {
    static final String COMMAND_HELP = "The program to run and its arguments, after --. No shell interprets them.";

    private static final String END_OF_OPTIONS = "--";
    private static final Duration NO_TIMEOUT = Duration.ofDays(36_500);
    private static final int MAX_EXIT_CODE = 255;

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "The lease, which is renewed automatically: how long others wait if this process dies."
                    + " Keep it well above the election timeout. Default: 10s.")
    private Duration ttl = Duration.ofSeconds(10);

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Exit with 9 after waiting this long; 0 does not wait. Default: no limit.")
    private @Nullable Duration maxWait;

    @Option(
            names = "--conflict-exit-code",
            paramLabel = "N",
            description = "The exit code if the lock is still taken when --wait ends, from 0 to 255. With 0, no"
                    + " message is printed. Default: 9.")
    private @Nullable Integer conflictExitCode;

    private int exitCode;
    private boolean wasInterrupted;

    HoldCommand(CliContext environment) {
        super(environment);
    }

    @Override
    public final Integer call() throws IOException {
        super.call();
        if (wasInterrupted) {
            ThisProcess.dieOfInterrupt();
        }
        return exitCode;
    }

    /** Checks only the names, because the child's arguments need not be text. */
    @Override
    protected final void checkParameters() {
        spec.positionalParameters().stream()
                .filter(parameter -> !parameter.isMultiValue())
                .forEach(parameter -> ProcessArguments.checkDecoded(parameter.stringValues()));
    }

    /** @param words the parameters that follow the names */
    final void hold(String name, String owner, List<String> words) throws IOException {
        if (name.isEmpty()) {
            throw usageError("NAME must not be empty");
        }
        if (ttl.compareTo(Duration.ofMillis(100)) < 0) {
            throw usageError("--ttl must be at least 100ms");
        }
        checkConflictExitCode();
        List<String> command = childCommand(name, words);
        if (command.isEmpty()) {
            LockHints.forName(name).ifPresent(text -> hint(text + ". Holding '" + name + "' until interrupted."));
        }
        ReplicatedLock locks = open();
        if (environment.terminal() && maxWait == null) {
            locks.holder(name).ifPresent(holder -> environment
                    .err()
                    .println(TerminalText.escape(
                            "waiting for '" + name + "', held by '" + holder.owner() + "'; --wait sets a limit")));
        }
        try (LockSupervisor supervisor = new LockSupervisor(name, ttl, System::nanoTime)) {
            try {
                Optional<LockHandle> acquired = supervisor.acquire(
                        () -> locks.acquire(name, owner, ttl, maxWait == null ? NO_TIMEOUT : maxWait));
                if (acquired.isEmpty()) {
                    reportConflict(name);
                    return;
                }
                try (LockHandle lock = acquired.get()) {
                    if (json || command.isEmpty()) {
                        report(() -> json(name, owner, lock.token()), lock.token());
                        environment.requireOutput("the lock is not kept");
                    }
                    exitCode = supervisor.supervise(HeldLock.of(lock), command);
                }
            } catch (InterruptedOperationException e) {
                exitCode = supervisor.signalExitCode();
            }
            wasInterrupted = supervisor.isDueToInterrupt(exitCode);
        }
    }

    private void checkConflictExitCode() {
        if (conflictExitCode == null) {
            return;
        }
        if (conflictExitCode < 0 || conflictExitCode > MAX_EXIT_CODE) {
            throw usageError("--conflict-exit-code must be from 0 to " + MAX_EXIT_CODE + ", not " + conflictExitCode);
        }
        if (maxWait == null) {
            throw usageError("--conflict-exit-code requires --wait; use --wait 0 to exit at once if the lock is taken");
        }
    }

    private void reportConflict(String name) {
        exitCode = conflictExitCode == null ? ExitCode.CONFLICT.code() : conflictExitCode;
        if (exitCode != ExitCode.OK.code()) {
            String message = "'" + name + "' did not become free within --wait; `pando locks` shows its holder";
            environment.error(spec.qualifiedName().strip() + ": " + TerminalText.escape(message), null);
        }
    }

    /** Rejects a missing or misplaced {@code --}: with an empty variable for the name, the wrong program would run. */
    private List<String> childCommand(String name, List<String> words) {
        List<String> typed = spec.commandLine().getParseResult().originalArgs();
        int start = typed.indexOf(END_OF_OPTIONS) + 1;
        int namesAfter = (start == 0 ? 0 : typed.size() - start) - words.size();
        if (namesAfter < 0) {
            throw usageError("write -- before the command, and Pando's options before the --"
                    + LockHints.forName(name).map(text -> ". " + text).orElse(""));
        }
        if (start == typed.size()) {
            throw usageError("missing COMMAND after --");
        }
        if (namesAfter == 0) {
            return words;
        }
        if (typed.get(start).equals(name) && (name.startsWith("-") || name.startsWith("@"))) {
            return words.indexOf(END_OF_OPTIONS) == 0 ? words.subList(1, words.size()) : words;
        }
        List<String> labels = spec.positionalParameters().stream()
                .map(parameter -> parameter.paramLabel())
                .toList();
        int names = labels.size() - 1;
        List<String> missing = labels.subList(Math.max(0, names - namesAfter), names);
        throw usageError("missing " + String.join(" and ", missing) + " before --");
    }

    /** Gives COMMAND all remaining words, so that none of them is parsed as an option, such as {@code -h}. */
    static final class RemainingWords implements IParameterConsumer {
        @Override
        public void consumeParameters(Stack<String> remaining, ArgSpec parameter, CommandSpec command) {
            List<String> words = new ArrayList<>();
            while (!remaining.isEmpty()) {
                words.add(remaining.pop());
            }
            parameter.setValue(words);
        }
    }
}
