package dev.pando.runtime.append;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.MachineHaltedException;
import dev.pando.MachineType;
import dev.pando.internal.command.CommandOutcome;
import dev.pando.runtime.session.ResultCache;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Uses four commands with sequence numbers 21 to 24, at indexes 101 to 104. */
final class CommittedCommandsTest {
    private static final long SESSION = 7;
    private static final MachineType<String, String> TYPE = new MachineType<>("echo", Codec.strings(), Codec.strings());

    private final List<PendingCommand<String>> commands = Stream.of("a", "b", "c", "d")
            .map(new PendingCommand.Target<>(TYPE, new PendingBytesLimiter(1), false)::pending)
            .toList();
    private final CommittedCommands committed =
            new CommittedCommands(SESSION, 21, 101, commands.toArray(new PendingAppend<?>[0]));
    private final ResultCache cache = new ResultCache();
    private final List<Runnable> completions = new ArrayList<>();

    private static CommandOutcome<String> outcome(String result) {
        return new CommandOutcome<>(result, null);
    }

    private List<String> callerResults() {
        completions.forEach(Runnable::run);
        return commands.stream()
                .map(command ->
                        command.exceptionally(e -> e.getClass().getSimpleName()).getNow("waits"))
                .toList();
    }

    @Test
    void eachCallerGetsTheOutcomeOfItsOwnCommand() {
        committed.applied(SESSION + 1, 21, outcome("another session's"));
        committed.applied(SESSION, 20, outcome("an earlier one's"));
        committed.applied(SESSION, 21, outcome("A"));
        committed.applied(SESSION, 22, new CommandOutcome<>(null, "No."));
        committed.completeUpTo(102, cache, completions);
        committed.applied(SESSION, 23, outcome("C"));
        assertThat(callerResults()).containsExactly("A", "CommandRejectedException", "waits", "waits");
        assertThat(committed.isSettled()).isFalse();

        committed.applied(SESSION, 24, outcome("D"));
        committed.drainCompletions(completions);

        assertThat(callerResults()).containsExactly("A", "CommandRejectedException", "C", "D");
        assertThat(committed.isSettled()).isTrue();
    }

    @Test
    void commandsCoveredByASnapshotCompleteFromTheResultCache() {
        committed.applied(SESSION, 21, outcome("A"));
        cache.add(SESSION, 23, outcome("C").encode(TYPE.results()));

        committed.completeUpTo(103, cache, completions);
        assertThat(callerResults()).containsExactly("A", "OutcomeUnknownException", "C", "waits");

        committed.applied(SESSION, 24, outcome("D"));
        committed.drainCompletions(completions);
        assertThat(callerResults()).containsExactly("A", "OutcomeUnknownException", "C", "D");
    }

    @Test
    void aHaltSettlesOnlyItsOwnCommand() {
        committed.applied(SESSION, 21, outcome("A"));
        committed.halted(SESSION, 22, new MachineHaltedException("Halted.", 102));
        committed.drainCompletions(completions);

        assertThat(callerResults()).containsExactly("A", "MachineHaltedException", "waits", "waits");
        assertThat(committed.unsettled()).isEqualTo(commands.subList(2, 4));
    }
}
