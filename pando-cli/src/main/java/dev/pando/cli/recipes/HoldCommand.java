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

/**
 * The base of {@code pando lock} and {@code pando elect}. Both wait for a replicated lock, and hold it while the user's
 * command runs as a child process. Without a command, they hold it until a signal arrives.
 *
 * <p>This class checks the arguments, and acquires and releases the lock. A {@link LockSupervisor} handles the child
 * and the signals.
 */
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

    /**
     * Acquires the lock, runs the user's command, and releases the lock. Sets the exit code that {@link #call} returns.
     *
     * @param words the values of the COMMAND parameter
     */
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
            locks.holder(name).ifPresent(holder -> announceWait(name, holder.owner()));
        }
        try (LockSupervisor supervisor = new LockSupervisor(name, ttl, System::nanoTime)) {
            try {
                Duration timeout = maxWait == null ? NO_TIMEOUT : maxWait;
                Optional<LockHandle> acquired = supervisor.acquire(() -> locks.acquire(name, owner, ttl, timeout));
                if (acquired.isEmpty()) {
                    reportConflict(name);
                    return;
                }
                try (LockHandle lock = acquired.get()) {
                    if (json || command.isEmpty()) {
                        printToken(name, owner, lock.token());
                    }
                    exitCode = supervisor.supervise(HeldLock.of(lock), command);
                }
            } catch (InterruptedOperationException e) {
                exitCode = supervisor.signalExitCode();
            }
            wasInterrupted = supervisor.isDueToInterrupt(exitCode);
        }
    }

    private void announceWait(String name, String currentOwner) {
        String message = "waiting for '" + name + "', held by '" + currentOwner + "'; --wait sets a limit";
        environment.err().println(TerminalText.escape(message));
    }

    private void printToken(String name, String owner, long token) {
        report(() -> json(name, owner, token), token);
        environment.requireOutput("the lock is not kept");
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

    /**
     * Returns the command to run, after checking that {@code --} separates it from the names (NAME, and CANDIDATE for
     * an election). The parser does not check that: if the variable in {@code pando lock $NAME -- nice job} is empty,
     * it takes {@code nice} as the name and {@code job} as the command.
     */
    private List<String> childCommand(String name, List<String> words) {
        List<String> typed = spec.commandLine().getParseResult().originalArgs();
        int separator = typed.indexOf(END_OF_OPTIONS);
        boolean hasSeparator = separator >= 0;
        List<String> afterSeparator = hasSeparator ? typed.subList(separator + 1, typed.size()) : List.of();
        if (words.size() > afterSeparator.size()) {
            throw usageError(
                    LockHints.appendTo("write -- before the command, and Pando's options before the --", name));
        }
        if (hasSeparator && afterSeparator.isEmpty()) {
            throw usageError("missing COMMAND after --");
        }
        int namesAfterSeparator = afterSeparator.size() - words.size();
        if (namesAfterSeparator == 0) {
            return words;
        }
        // A name that looks like an option or an argument file must follow a --, as in `lock -- -name -- job`.
        boolean nameNeedsSeparator = name.startsWith("-") || name.startsWith("@");
        if (nameNeedsSeparator && afterSeparator.get(0).equals(name)) {
            boolean hasSecondSeparator = words.indexOf(END_OF_OPTIONS) == 0;
            return hasSecondSeparator ? words.subList(1, words.size()) : words;
        }
        throw usageError("missing " + String.join(" and ", labelsOfLastNames(namesAfterSeparator)) + " before --");
    }

    private List<String> labelsOfLastNames(int count) {
        List<String> labels = spec.positionalParameters().stream()
                .map(parameter -> parameter.paramLabel())
                .toList();
        int nameCount = labels.size() - 1; // all but COMMAND
        return labels.subList(Math.max(0, nameCount - count), nameCount);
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
