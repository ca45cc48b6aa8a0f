package dev.pando.campaigns.faulty;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.MachineType;
import dev.pando.StateMachine;
import dev.pando.Usage;
import dev.pando.testkit.situation.Situation;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The state machine of the simulated application. Its state is the list of the commands that it has applied, so a
 * single result, a {@link Statement}, shows the whole history to the checks.
 *
 * <p>The ledger misbehaves on purpose in three ways. It mishandles a {@link Command} that names its node and release,
 * it mishandles all deposits in a faulty release, and it throws from a {@link Hook} that its {@link AppProcess} has
 * broken. Its member calls it on the simulation's thread.
 */
sealed class Ledger implements StateMachine<Command, Statement>, AutoCloseable permits StoredLedger {
    static final String MAIN = "ledger";

    /** A second ledger, which the operator may retire. */
    static final String SPARE = "spare";

    static final List<String> NAMES = List.of(MAIN, SPARE);

    private static final long TIMER_MS = 400;
    private static final int IDS_PER_COMMAND = 4;

    private final AppProcess process;
    private final Deployment deployment;
    private final String name;

    // The state. See Statement.
    private final List<Statement.Line> lines = new ArrayList<>();
    private int deadlinesHash;
    private int error = Statement.NO_ERROR;
    private boolean isTorn;
    private long dueMs = NO_DEADLINE;

    /** The command that has set the deadline. Meaningless while there is no deadline. */
    private Command timer = Command.QUERY;

    Ledger(Deployment deployment, AppProcess process, String name) {
        this.deployment = deployment;
        this.process = process;
        this.name = name;
    }

    static MachineType<Command, Statement> type(String name, Codec<Statement> results) {
        return new MachineType<>(name, Command.CODEC, results);
    }

    @Override
    public Statement apply(CommandContext context, Command command) {
        boolean isMishandled = command.isMishandledBy(process.node, process.release);
        if (isMishandled && command.kind() == Command.Kind.POISON) {
            deployment.skips.failed(context.index(), command.id());
            throw tearState("command " + command.id());
        }
        boolean isChanged = isMishandled || deployment.isFaulty(process.release);
        if (isChanged && command.kind() == Command.Kind.DEPOSIT && error == Statement.NO_ERROR) {
            error = command.id();
            deployment.divergence.began(process.node, name, error);
        }
        if (command.kind() == Command.Kind.TIMER && dueMs == NO_DEADLINE) {
            timer = command;
            dueMs = context.timeMs() + TIMER_MS;
        }
        int version = context.version();
        int idsHash = generateIds(context, command);
        lines.add(new Statement.Line(command.id(), (int) context.index(), version, idsHash));
        process.applied(command, version);
        if (process.isBroken(Hook.NEXT_DEADLINE)) {
            // nextDeadlineMs() is about to throw. Pando blames this command, so the operator may skip it.
            deployment.skips.failed(context.index(), command.id());
        }
        if (command.kind() != Command.Kind.REPORT) {
            return Statement.EMPTY;
        }
        process.reported(command.id(), error);
        return statement();
    }

    /** Generates random ids, checks that no other command got them, and returns their hash. */
    private int generateIds(CommandContext context, Command command) {
        if (!deployment.has(Trait.RANDOM_IDS)) {
            return 0;
        }
        int hash = 0;
        for (int i = 0; i < IDS_PER_COMMAND; i++) {
            long id = context.random().nextLong();
            deployment.results.checkDistinct(id, command);
            hash ^= Long.hashCode(id);
        }
        return hash;
    }

    @Override
    public void onDeadline(CommandContext context) {
        if (timer.isMishandledBy(process.node, process.release)) {
            deployment.site.reached.reached(Situation.DEADLINE_FAILED);
            throw tearState("the deadline of command " + timer.id());
        }
        deadlinesHash = Objects.hash(deadlinesHash, timer.id(), context.index());
        dueMs = NO_DEADLINE;
    }

    /** Marks the state as half-changed, which no caller may ever see, and returns the exception to throw. */
    private IllegalStateException tearState(String subject) {
        isTorn = true;
        process.gaveCauseToHalt(name);
        return new IllegalStateException("Release " + process.release + " cannot handle " + subject + ".");
    }

    Statement statement() {
        return new Statement(List.copyOf(lines), deadlinesHash, error, isTorn);
    }

    @Override
    public Statement query(Command ignored) {
        enter(Hook.QUERY);
        return statement();
    }

    @Override
    public long nextDeadlineMs() {
        enter(Hook.NEXT_DEADLINE);
        return dueMs;
    }

    @Override
    public void endBatch() {
        enter(Hook.END_BATCH);
    }

    @Override
    public Optional<Usage> usage() {
        enter(Hook.USAGE);
        return Optional.empty();
    }

    @Override
    public Optional<String> writeStall() {
        enter(Hook.WRITE_STALL);
        if (!name.equals(MAIN)) {
            return Optional.empty();
        }
        return process.reportStall();
    }

    @Override
    public void snapshot(OutputStream out) throws IOException {
        enter(Hook.SNAPSHOT);
        out.write(encode());
    }

    byte[] encode() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(dueMs).array());
        out.writeBytes(Command.CODEC.encode(timer));
        out.writeBytes(Statement.CODEC.encode(statement()));
        return out.toByteArray();
    }

    @Override
    public void restore(InputStream in) throws IOException {
        isTorn = true; // stays set if the restore throws
        enter(Hook.RESTORE);
        dueMs = ByteBuffer.wrap(in.readNBytes(Long.BYTES)).getLong();
        timer = Command.CODEC.decode(in.readNBytes(Command.BYTES));
        Statement stored = Statement.CODEC.decode(in.readAllBytes());
        lines.clear();
        lines.addAll(stored.lines());
        deadlinesHash = stored.deadlinesHash();
        error = stored.error();
        isTorn = stored.isTorn();
        process.restored();
        deployment.divergence.restored(process.node, name, error);
    }

    @Override
    public Optional<View> view() {
        enter(Hook.VIEW);
        if (!deployment.has(Trait.VIEWS)) {
            return Optional.empty();
        }
        byte[] state = encode();
        return Optional.of(new View() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                enter(Hook.SNAPSHOT);
                out.write(state);
            }

            @Override
            public void release() {
                enter(Hook.RELEASE_VIEW);
            }
        });
    }

    @Override
    public void close() {
        enter(Hook.CLOSE);
    }

    /** Throws if the hook is broken now. Called at the start of each hook. */
    final void enter(Hook hook) {
        process.enter(hook, name);
    }
}
