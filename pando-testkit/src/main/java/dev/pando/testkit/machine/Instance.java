package dev.pando.testkit.machine;

import dev.pando.CommandContext;
import dev.pando.ConcurrentQueryable;
import dev.pando.FileStateMachine;
import dev.pando.StateMachine;
import dev.pando.internal.service.Evaluator;
import dev.pando.testkit.world.TemporaryDirectory;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One instance of the application's state machine, called with encoded values as a member would call it. The parameters
 * named {@code after} name the last applied entry, for messages.
 */
final class Instance<C, R> {
    private final Subject<C, R> subject;
    private final StateMachine<C, R> machine;
    private final @Nullable Path directory;
    /** Releases each view and read that is still open. */
    private final Set<Runnable> releases = new LinkedHashSet<>();

    Instance(Subject<C, R> subject, StateMachine<C, R> machine, @Nullable Path directory) {
        this.subject = subject;
        this.directory = directory;
        this.machine = machine;
    }

    Subject<C, R> subject() {
        return subject;
    }

    StateMachine<C, R> machine() {
        return machine;
    }

    Fields fields() {
        return directory == null ? Fields.of(machine) : Fields.NONE;
    }

    /** Applies an entry as a batch of its own. */
    CallOutcome apply(Step step) {
        CallOutcome outcome = applyInBatch(step);
        if (outcome.failure() == null) {
            endBatch();
        }
        return outcome;
    }

    void endBatch() {
        Check.LIFECYCLE.run("endBatch()", machine::endBatch);
    }

    /** Handles a due deadline, then applies the entry's command if it has one. */
    CallOutcome applyInBatch(Step step) {
        CommandContext context = step.context();
        boolean migrates = nextMigration().stream().anyMatch(version -> version <= step.version());
        CallOutcome timer =
                migrates || nextDeadlineMs() <= context.timeMs() ? onDeadline(context) : CallOutcome.NOTHING;
        byte[] command = step.command();
        return command == null || timer.thrown() != null ? timer : apply(context, command);
    }

    CallOutcome apply(CommandContext context, byte[] encoded) {
        C command = subject.commands().decode(encoded);
        return outcome(() -> Objects.requireNonNull(machine.apply(context, command), "apply() returned null."));
    }

    /** Requires a {@linkplain Subject#isTransactional transactional} subject. */
    Evaluator<?> evaluator() {
        return (Evaluator<?>) machine;
    }

    /** Ignores the result, which is part of the effect and so cannot differ between instances. */
    void applyEffect(CommandContext context, byte[] effect) {
        Throwable thrown = outcome(() -> {
                    evaluator().applyEffect(context, ByteBuffer.wrap(effect).asReadOnlyBuffer());
                    return null;
                })
                .failure();
        if (thrown != null) {
            throw Check.OUTSIDE_STORE.violation(
                    "Applying the changes at index " + context.index() + " threw " + thrown, thrown);
        }
    }

    CallOutcome onDeadline(CommandContext context) {
        Throwable thrown = outcome(() -> {
                    machine.onDeadline(context);
                    return null;
                })
                .thrown();
        // Wrapped, because a rejection is a failure here too.
        return thrown == null
                ? CallOutcome.NOTHING
                : new CallOutcome(null, new IllegalStateException("onDeadline() threw " + thrown, thrown));
    }

    CallOutcome query(byte[] encoded) {
        return subject.readsConcurrently()
                ? beginRead(encoded).get()
                : subject.queries().run(subject, machine, encoded);
    }

    /** Begins a concurrent read. The supplier runs and closes it. */
    Supplier<CallOutcome> beginRead(byte[] encoded) {
        return QuerySource.begin((ConcurrentQueryable<?, ?>) machine, encoded, this);
    }

    /** Returns a task that frees a view or read, once. If the caller never runs it, {@link #close} does. */
    Runnable releaseLater(String method, Check.Action action) {
        Runnable release = new Runnable() {
            @Override
            public void run() {
                if (releases.remove(this)) {
                    Check.LIFECYCLE.run(method, action);
                }
            }
        };
        releases.add(release);
        return release;
    }

    private CallOutcome outcome(CallOutcome.Call<R> call) {
        return CallOutcome.of(call, subject.results());
    }

    OptionalInt nextMigration() {
        return Check.THROWS.call(() -> "nextMigration()", machine::nextMigration);
    }

    long nextDeadlineMs() {
        return Check.THROWS.call(() -> "nextDeadlineMs()", machine::nextDeadlineMs);
    }

    /** Returns a view or a checkpoint, which is released as soon as it is written. */
    Optional<StateMachine.View> view(Supplier<String> after) {
        if (directory != null && machine instanceof FileStateMachine<C, R> files) {
            return Optional.of(
                    subject.directories().checkpoint(files, subject.type().name(), after));
        }
        return Check.SNAPSHOT
                .call(() -> "After " + after.get() + ", view()", machine::view)
                .map(view -> {
                    Runnable release = releaseLater("The view's release()", view::release);
                    return new StateMachine.View() {
                        @Override
                        public void writeTo(OutputStream out) throws IOException {
                            view.writeTo(out);
                            release();
                        }

                        @Override
                        public void release() {
                            release.run();
                        }
                    };
                });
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

    /** Only {@link Subject#close} calls this method. */
    void close() {
        try {
            List.copyOf(releases).forEach(Runnable::run);
        } finally {
            if (machine instanceof AutoCloseable closeable) {
                Check.LIFECYCLE.run("close()", closeable::close);
            }
        }
        if (directory != null) {
            TemporaryDirectory.delete(directory);
        }
    }
}
