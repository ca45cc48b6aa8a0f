package dev.pando.testkit.world;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.MachineContext;
import dev.pando.MachineType;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import dev.pando.internal.service.AbandonableRun;
import dev.pando.internal.service.EffectMismatchException;
import dev.pando.internal.service.Evaluation;
import dev.pando.internal.service.Evaluator;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * A transactional service for scenarios, shared by all members. Its state is a list of commands, and each command
 * returns its position. An effect halts the service unless the list has the size that its handler saw.
 *
 * <p>A test passes time inside a handler to keep that handler running: all other event loops continue meanwhile.
 */
public final class EvaluatedList {
    public static final MachineType<String, String> TYPE =
            new MachineType<>("list", Codec.strings(), Codec.strings(), Evaluator.KIND);
    public static final long TIMEOUT_MS = 30_000;
    public static final String MIGRATION = "migration";
    public static final String DEADLINE = "deadline";
    public static final String DIFFERENT = "different";

    /** Starts the commands whose runs can be abandoned. The others behave like a store's call that does not end. */
    public static final String ABANDONABLE = "endless";

    /** What the list gets in the place of an abandoned command. */
    public static final String ABANDONED = "abandoned";

    /** The commands of all runs on all members, in order. */
    public final List<String> runs = new ArrayList<>();

    private final Map<String, Runnable> firstRuns = new HashMap<>();
    private Runnable eachRun = () -> {};
    private Runnable eachSnapshot = () -> {};
    private Consumer<Evaluation> eachBatch = batch -> {};
    private boolean doMigrationsFail;
    private boolean hasCostlyReplay;
    private Evaluation latestBatch;

    /** Returns a command that sets a deadline, until another command follows. */
    public static String dueAt(long timeMs) {
        return "@" + timeMs;
    }

    public void duringFirstRun(String command, Runnable action) {
        firstRuns.put(command, action);
    }

    public void failMigrations() {
        doMigrationsFail = true;
    }

    public void duringEachRun(Runnable action) {
        eachRun = action;
    }

    public void duringEachSnapshot(Runnable action) {
        eachSnapshot = action;
    }

    public void beforeEachBatch(Consumer<Evaluation> action) {
        eachBatch = action;
    }

    /** Called during a run. */
    public void logError(Throwable cause) {
        latestBatch.logError("A handler failed.", cause);
    }

    public RaftOptions register(RaftOptions options) {
        return register(options, 0, () -> {});
    }

    /** @param version 1 for a release with a migration */
    public RaftOptions register(RaftOptions options, int version, Runnable onApply) {
        return options.machine(TYPE.withVersion(version), () -> new Replica(onApply));
    }

    /** Registers a release whose {@link Evaluator#progress} is the counter that {@code onApply} may raise. */
    public RaftOptions registerWithProgress(RaftOptions options, AtomicLong progress, Runnable onApply) {
        return options.machine(TYPE, () -> {
            Replica replica = new Replica(onApply);
            replica.progress = progress;
            return replica;
        });
    }

    /** Registers a release that cannot reproduce the effects of commands that start with {@link #DIFFERENT}. */
    public RaftOptions registerDisagreeing(RaftOptions options) {
        return options.machine(TYPE, () -> {
            Replica replica = new Replica(() -> {});
            replica.disagrees = true;
            return replica;
        });
    }

    /** Makes the service declare that its replay is costly, and ask for a checkpoint after its migration. */
    public void declareCostlyReplay() {
        hasCostlyReplay = true;
    }

    /** Gives the service a directory, so that it can report corruption. */
    public RaftOptions registerInDirectory(RaftOptions options, Consumer<MachineContext> onOpen) {
        return registerInDirectory(options, 0, onOpen, () -> {});
    }

    public RaftOptions registerInDirectory(
            RaftOptions options, int version, Consumer<MachineContext> onOpen, Runnable onApply) {
        return options.machineInDirectory(TYPE.withVersion(version), context -> {
            onOpen.accept(context);
            return new Replica(onApply);
        });
    }

    private final class Replica implements StateMachine<String, String>, Evaluator<String> {
        private final List<String> applied = new ArrayList<>();
        private final Runnable onApply;
        private List<String> evaluated;
        private Evaluation batch;
        private AtomicLong progress = new AtomicLong();
        private boolean disagrees;
        private boolean wantsCheckpoint;

        Replica(Runnable onApply) {
            this.onApply = onApply;
        }

        @Override
        public boolean begin(Evaluation next) {
            batch = next;
            latestBatch = next;
            eachBatch.accept(next);
            evaluated = new ArrayList<>(applied);
            if (readyVersion() < batch.basis().agreedVersion() && !doMigrationsFail) {
                batch.addEffect(run(MIGRATION, Evaluation.NO_TIMEOUT));
                return false;
            }
            if (dueMs() <= batch.basis().timeMs()) {
                batch.addEffect(run(DEADLINE, TIMEOUT_MS * 1_000_000));
            }
            return true;
        }

        @Override
        public byte[] evaluate(byte[] command, long session) {
            return run(new String(command, UTF_8).strip(), TIMEOUT_MS * 1_000_000);
        }

        private byte[] run(String command, long timeoutNanos) {
            batch.startCall(timeoutNanos);
            AbandonableRun thread = AbandonableRun.current();
            thread.admit(AbandonableRun.Handler.named(command));
            runs.add(command);
            Runnable first = firstRuns.remove(command);
            Runnable action = Objects.requireNonNullElse(first, eachRun);
            if (command.startsWith(ABANDONABLE)) {
                callAbandonably(thread, action);
            } else {
                action.run();
            }
            evaluated.add(command);
            return (evaluated.size() + ":" + command).getBytes(UTF_8);
        }

        private void callAbandonably(AbandonableRun thread, Runnable action) {
            try {
                thread.call(Executors.callable(action));
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public byte[] onAbandoned() {
            evaluated.add(ABANDONED);
            return (evaluated.size() + ":" + ABANDONED).getBytes(UTF_8);
        }

        private long dueMs() {
            String last = evaluated.isEmpty() ? "" : evaluated.get(evaluated.size() - 1);
            return last.startsWith("@") ? Long.parseLong(last.substring(1)) : NO_DEADLINE;
        }

        @Override
        public long end() {
            return dueMs();
        }

        @Override
        public byte[] encodeResult(String result) {
            return result.getBytes(UTF_8);
        }

        @Override
        public String applyEffect(CommandContext context, ByteBuffer effect) {
            onApply.run();
            String[] parts = UTF_8.decode(effect).toString().split(":", 2);
            if (Integer.parseInt(parts[0]) != applied.size() + 1) {
                throw new IllegalStateException("Effect " + parts[0] + " follows effect " + applied.size() + ".");
            }
            if (disagrees && parts[1].startsWith(DIFFERENT)) {
                applied.add("wrong");
                throw new EffectMismatchException("The results differ.", null);
            }
            applied.add(parts[1]);
            wantsCheckpoint |= hasCostlyReplay && parts[1].equals(MIGRATION);
            return parts[0];
        }

        @Override
        public long progress() {
            return progress.get();
        }

        @Override
        public boolean hasCostlyReplay() {
            return hasCostlyReplay;
        }

        @Override
        public boolean takeCheckpointRequest() {
            boolean isWanted = wantsCheckpoint;
            wantsCheckpoint = false;
            return isWanted;
        }

        @Override
        public int readyVersion() {
            return applied.contains(MIGRATION) ? 1 : 0;
        }

        @Override
        public String apply(CommandContext context, String command) {
            throw new UnsupportedOperationException("The log must hold only effects.");
        }

        @Override
        public String query(String unused) {
            return String.join(" ", applied);
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            eachSnapshot.run();
            out.write(String.join("\n", applied).getBytes(UTF_8));
        }

        @Override
        public void restore(InputStream in) throws IOException {
            applied.clear();
            new String(in.readAllBytes(), UTF_8).lines().forEach(applied::add);
        }
    }
}
