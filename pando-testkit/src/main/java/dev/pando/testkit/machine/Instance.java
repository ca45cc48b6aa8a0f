package dev.pando.testkit.machine;

import dev.pando.CommandContext;
import dev.pando.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * One instance of the application's state machine, called with encoded values as a member would call it. The parameters
 * named {@code after} name the last applied entry, for messages.
 */
final class Instance<C, R> {
    private final Subject<C, R> subject;
    private final StateMachine<C, R> machine;

    Instance(Subject<C, R> subject, StateMachine<C, R> machine) {
        this.subject = subject;
        this.machine = machine;
    }

    StateMachine<C, R> machine() {
        return machine;
    }

    Fields fields() {
        return Fields.of(machine);
    }

    /** Handles a due deadline, then applies the entry's command if it has one. */
    Outcome apply(Step step) {
        CommandContext context = step.context();
        Outcome timer = nextDeadlineMs() <= context.timeMs() ? onDeadline(context) : Outcome.NOTHING;
        byte[] command = step.command();
        return command == null || timer.thrown() != null ? timer : apply(context, command);
    }

    Outcome apply(CommandContext context, byte[] encoded) {
        C command = subject.commands().decode(encoded);
        return outcome(() -> Objects.requireNonNull(machine.apply(context, command), "apply() returned null."));
    }

    Outcome onDeadline(CommandContext context) {
        Throwable thrown = outcome(() -> {
                    machine.onDeadline(context);
                    return null;
                })
                .thrown();
        // Wrapped, because a rejection is a failure here too.
        return thrown == null
                ? Outcome.NOTHING
                : new Outcome(null, new IllegalStateException("onDeadline() threw " + thrown, thrown));
    }

    Outcome query(byte[] encoded) {
        return subject.queries().run(subject, machine, encoded);
    }

    private Outcome outcome(Outcome.Call<R> call) {
        return Outcome.of(call, subject.results());
    }

    long nextDeadlineMs() {
        return Check.THROWS.call(() -> "nextDeadlineMs()", machine::nextDeadlineMs);
    }

    Optional<StateMachine.View> view(Supplier<String> after) {
        return Check.SNAPSHOT.call(() -> "After " + after.get() + ", view()", machine::view);
    }

    /** Writes the state as a member does: through a view if the state machine offers one. */
    byte[] snapshot(Supplier<String> after) {
        return write(view(after).orElse(machine::snapshot), Check.SNAPSHOT, after);
    }

    /** @param check the check that fails if the view throws */
    static byte[] write(StateMachine.View view, Check check, Supplier<String> after) {
        return check.call(() -> "Writing the snapshot taken after " + after.get(), () -> {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            view.writeTo(out);
            return out.toByteArray();
        });
    }

    void restore(byte[] snapshot, Supplier<String> after) {
        Check.RESTORE.call(() -> "Restoring the snapshot taken after " + after.get(), () -> {
            machine.restore(new ByteArrayInputStream(snapshot));
            return machine;
        });
    }
}
