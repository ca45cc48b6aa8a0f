package dev.pando.testkit.faulty;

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

/** The faulty state machine. It lists its commands, so that one result shows the whole history of its state. */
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
    private int deadlines;
    private int error;
    private boolean isTorn;
    private long dueMs = NO_DEADLINE;

    /** The command that has set the deadline, if there is one. */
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
            throw fail("command " + command.id());
        }
        if (isMishandled && command.kind() == Command.Kind.DEPOSIT && error == 0) {
            error = command.id();
            deployment.divergence.began(name, error);
        }
        if (command.kind() == Command.Kind.TIMER && dueMs == NO_DEADLINE) {
            timer = command;
            dueMs = context.timeMs() + TIMER_MS;
        }
        int version = context.version();
        lines.add(new Statement.Line(command.id(), (int) context.index(), version, takeIds(context, command)));
        process.applied(command, version);
        if (process.isBroken(Hook.NEXT_DEADLINE)) {
            deployment.skips.failed(context.index(), command.id()); // for all that Pando knows, it is the cause
        }
        return command.kind() == Command.Kind.REPORT ? statement() : Statement.EMPTY;
    }

    /** Returns a hash of the ids. */
    private int takeIds(CommandContext context, Command command) {
        int hash = 0;
        for (int i = 0; i < IDS_PER_COMMAND && deployment.has(Trait.RANDOM_IDS); i++) {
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
            throw fail("the deadline of command " + timer.id());
        }
        deadlines = Objects.hash(deadlines, timer.id(), context.index());
        dueMs = NO_DEADLINE;
    }

    private IllegalStateException fail(String subject) {
        isTorn = true;
        process.gaveCauseToHalt(name);
        return new IllegalStateException("Release " + process.release + " cannot handle " + subject + ".");
    }

    Statement statement() {
        return new Statement(List.copyOf(lines), deadlines, error, isTorn);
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
        return name.equals(MAIN) ? process.reportStall() : Optional.empty();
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
        isTorn = true;
        enter(Hook.RESTORE);
        dueMs = ByteBuffer.wrap(in.readNBytes(Long.BYTES)).getLong();
        timer = Command.CODEC.decode(in.readNBytes(Command.BYTES));
        Statement stored = Statement.CODEC.decode(in.readAllBytes());
        lines.clear();
        lines.addAll(stored.lines());
        deadlines = stored.deadlines();
        error = stored.error();
        isTorn = stored.isTorn();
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

    /** Called at the start of each hook. */
    final void enter(Hook hook) {
        process.enter(hook, name);
    }
}
