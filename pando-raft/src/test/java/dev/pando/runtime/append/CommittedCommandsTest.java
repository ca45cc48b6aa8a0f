package dev.pando.runtime.append;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.MachineHaltedException;
import dev.pando.MachineType;
import dev.pando.internal.CommandOutcome;
import dev.pando.runtime.session.ResultCache;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Four commands with the numbers 21 to 24, at the indexes 101 to 104. */
final class CommittedCommandsTest {
    private static final long SESSION = 7;
    private static final MachineType<String, String> TYPE = new MachineType<>("echo", Codec.strings(), Codec.strings());

    private final List<PendingCommand<String>> commands = Stream.of("a", "b", "c", "d")
            .map(new PendingCommand.Target<>(TYPE, new PendingBytesLimiter(1))::pending)
            .toList();
    private final CommittedCommands claim =
            new CommittedCommands(SESSION, 21, 101, commands.toArray(new PendingAppend<?>[0]));
    private final ResultCache kept = new ResultCache();
    private final List<Runnable> answers = new ArrayList<>();

    private static CommandOutcome<String> outcome(String result) {
        return new CommandOutcome<>(result, null);
    }

    private List<String> answered() {
        answers.forEach(Runnable::run);
        return commands.stream()
                .map(command ->
                        command.exceptionally(e -> e.getClass().getSimpleName()).getNow("waits"))
                .toList();
    }

    @Test
    void eachCallerGetsTheOutcomeOfItsOwnCommand() {
        claim.applied(SESSION + 1, 21, outcome("another session's"));
        claim.applied(SESSION, 20, outcome("an earlier one's"));
        claim.applied(SESSION, 21, outcome("A"));
        claim.applied(SESSION, 22, new CommandOutcome<>(null, "No."));
        claim.completeUpTo(102, kept, answers);
        claim.applied(SESSION, 23, outcome("C"));
        assertThat(answered()).containsExactly("A", "CommandRejectedException", "waits", "waits");
        assertThat(claim.isSettled()).isFalse();

        claim.applied(SESSION, 24, outcome("D"));
        claim.drainCompletions(answers);

        assertThat(answered()).containsExactly("A", "CommandRejectedException", "C", "D");
        assertThat(claim.isSettled()).isTrue();
    }

    @Test
    void whatASnapshotCoversIsAnsweredFromWhatIsKept() {
        claim.applied(SESSION, 21, outcome("A"));
        kept.add(SESSION, 23, outcome("C").encode(TYPE.results()));

        claim.completeUpTo(103, kept, answers);
        assertThat(answered()).containsExactly("A", "OutcomeUnknownException", "C", "waits");

        claim.applied(SESSION, 24, outcome("D"));
        claim.drainCompletions(answers);
        assertThat(answered()).containsExactly("A", "OutcomeUnknownException", "C", "D");
    }

    @Test
    void aHaltSettlesOnlyItsOwnCommand() {
        claim.applied(SESSION, 21, outcome("A"));
        claim.halted(SESSION, 22, new MachineHaltedException("Halted.", 102));
        claim.drainCompletions(answers);

        assertThat(answered()).containsExactly("A", "MachineHaltedException", "waits", "waits");
        assertThat(claim.unsettled()).isEqualTo(commands.subList(2, 4));
    }
}
