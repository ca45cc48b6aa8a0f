package dev.pando.testkit.workload;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.MachineType;
import dev.pando.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A state machine that keeps a digest of its commands and of the deadlines that have fired, each with its index and
 * time. A command returns its index, and a query returns the digest. Every member runs several of them, as the targets
 * of simulated mistakes.
 */
final class TallyMachine implements StateMachine<TallyMachine.Command, Long> {
    /** Never receives poison, so it must always serve. Only this one has deadlines. */
    static final MachineType<Command, Long> HEALTHY = type("healthy", "tally");

    /** Halts at poison, which an operator then skips. */
    static final MachineType<Command, Long> FRAGILE = type("fragile", "tally");

    /** Halts at poison. An operator may retire it instead of skipping the command. */
    static final MachineType<Command, Long> RETIRABLE = type("retirable", "tally");

    /** Fails or diverges on one member at a time: see {@link LocalDefects}. */
    static final MachineType<Command, Long> LOCAL = type("local", "tally");

    /** Never used, so a member may start without it. */
    static final MachineType<Command, Long> SPARE = type("spare", "tally");

    static final List<MachineType<Command, Long>> USED = List.of(HEALTHY, FRAGILE, RETIRABLE, LOCAL);

    private final Hooks hooks;
    private final boolean givesView;

    /** The pending deadlines in replicated time, by the id of the command that set them. */
    private final SortedMap<Long, Long> deadlinesMs = new TreeMap<>();

    private long digest;

    /** What a command does. */
    enum Action {
        COUNT,
        SET_DEADLINE,
        /** Changes the state and then throws. */
        POISON,
        /** Can be encoded but not decoded. */
        UNDECODABLE,
        /** Can be decoded, but was sent to the wrong name or kind. */
        MISADDRESSED
    }

    /**
     * A command or query.
     *
     * @param id unique in a run. For one id in three, a failure is an {@link Error} instead of an exception
     * @param delayMs the time until the deadline, for {@link Action#SET_DEADLINE}
     */
    record Command(Action action, long id, long delayMs) {
        static final Command QUERY = new Command(Action.COUNT, 0, 0);

        byte[] encode() {
            return ByteBuffer.allocate(1 + 2 * Long.BYTES)
                    .put((byte) action.name().charAt(0))
                    .putLong(id)
                    .putLong(delayMs)
                    .array();
        }

        /** Reads any encoded command, even one that the state machine's codec rejects. */
        static Command parse(byte[] bytes) {
            ByteBuffer in = ByteBuffer.wrap(bytes);
            byte letter = in.get();
            for (Action action : Action.values()) {
                if (action.name().charAt(0) == letter) {
                    return new Command(action, in.getLong(), in.getLong());
                }
            }
            throw new IllegalArgumentException("No action has the code " + letter + ".");
        }

        private void fail(String message) {
            if (id % 3 == 0) {
                throw new StackOverflowError();
            }
            throw new IllegalStateException(message);
        }
    }

    /** Lets the simulator observe an instance and make its snapshots fail. */
    interface Hooks {
        /** Called with the index of each command. */
        default void applies(long index) {}

        /** Returns whether the poison at an index has no failure, as in a corrected version. */
        default boolean tolerates(long index) {
            return false;
        }

        /** Returns the result to report in place of the right one. */
        default long result(long right) {
            return right;
        }

        /** Called before a snapshot is restored. May throw. */
        default void restores() {}

        /** Called if {@link #onDeadline} is called before any deadline is due. */
        default void firedEarly(long index) {}

        /** Called before a view is created. May throw. */
        default void createsView() {}

        /** Called in the middle of writing a snapshot or a view. May throw. */
        default void writes() throws IOException {}
    }

    TallyMachine(Hooks hooks, boolean givesView) {
        this.hooks = hooks;
        this.givesView = givesView;
    }

    static MachineType<Command, Long> type(String name, String kind) {
        Codec<Command> commands = new Codec<>() {
            @Override
            public byte[] encode(Command command) {
                return command.encode();
            }

            @Override
            public Command decode(byte[] bytes) {
                Command command = Command.parse(bytes);
                if (command.action() == Action.UNDECODABLE) {
                    command.fail("Command " + command.id() + " is malformed.");
                }
                return command;
            }
        };
        return new MachineType<>(name, commands, Codec.longs(), kind);
    }

    @Override
    public Long apply(CommandContext context, Command command) {
        hooks.applies(context.index());
        count(command.id(), context);
        if (command.action() == Action.POISON && !hooks.tolerates(context.index())) {
            command.fail("Command " + command.id() + " is poison.");
        } else if (command.action() == Action.SET_DEADLINE) {
            deadlinesMs.put(command.id(), context.timeMs() + command.delayMs());
        }
        return hooks.result(context.index());
    }

    private void count(long value, CommandContext context) {
        digest = 31 * (31 * (31 * digest + value) + context.index()) + context.timeMs();
    }

    @Override
    public long nextDeadlineMs() {
        return deadlinesMs.values().stream().reduce(NO_DEADLINE, Math::min);
    }

    @Override
    public void onDeadline(CommandContext context) {
        if (context.timeMs() < nextDeadlineMs()) {
            hooks.firedEarly(context.index());
        }
        deadlinesMs.forEach((id, deadlineMs) -> {
            if (deadlineMs <= context.timeMs()) {
                count(-id, context);
            }
        });
        deadlinesMs.values().removeIf(deadlineMs -> deadlineMs <= context.timeMs());
    }

    @Override
    public Long query(Command query) {
        return digest;
    }

    @Override
    public void snapshot(OutputStream out) throws IOException {
        write(digest, deadlinesMs, out);
    }

    @Override
    public Optional<View> view() {
        if (!givesView) {
            return Optional.empty();
        }
        hooks.createsView();
        long digestNow = digest;
        SortedMap<Long, Long> deadlinesNow = new TreeMap<>(deadlinesMs);
        return Optional.of(out -> write(digestNow, deadlinesNow, out));
    }

    private void write(long value, SortedMap<Long, Long> deadlines, OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(out);
        data.writeLong(value);
        hooks.writes();
        data.writeInt(deadlines.size());
        for (var deadline : deadlines.entrySet()) {
            data.writeLong(deadline.getKey());
            data.writeLong(deadline.getValue());
        }
    }

    @Override
    public void restore(InputStream in) throws IOException {
        hooks.restores();
        DataInputStream data = new DataInputStream(in);
        digest = data.readLong();
        deadlinesMs.clear();
        for (int left = data.readInt(); left > 0; left--) {
            deadlinesMs.put(data.readLong(), data.readLong());
        }
    }
}
