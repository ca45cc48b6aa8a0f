package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.Consistency;
import dev.pando.MachineType;
import dev.pando.MachinesStatus;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * Concatenates its commands, and returns the text so far. {@code "!"} makes it throw after a partial change, and
 * {@code "@500"} sets a deadline in 500 ms, at which it appends {@code "*"}.
 */
final class JournalMachine implements StateMachine<String, String> {
    static final MachineType<String, String> A = type("a", "journal");
    static final MachineType<String, String> B = type("b", "journal");

    private final List<String> calls;
    private String text = "";
    private long deadlineMs = NO_DEADLINE;

    /** @param calls receives each command that is applied, and each restore and deadline */
    JournalMachine(List<String> calls) {
        this.calls = calls;
    }

    static MachineType<String, String> type(String name, String kind) {
        return new MachineType<>(name, Codec.strings(), Codec.strings(), kind);
    }

    /** Registers a journal for each type. */
    static UnaryOperator<RaftOptions> registering(List<MachineType<String, String>> types) {
        return options -> {
            RaftOptions all = options;
            for (MachineType<String, String> type : types) {
                all = all.machine(type, () -> new JournalMachine(new ArrayList<>()));
            }
            return all;
        };
    }

    static CompletableFuture<String> submit(
            SimulatedMachine through, MachineType<String, String> type, String command) {
        return member(through).machine(type).submitAsync(command);
    }

    static CompletableFuture<String> read(SimulatedMachine through, MachineType<String, String> type) {
        return member(through).machine(type).readAsync("", Consistency.LINEARIZABLE);
    }

    static MachinesStatus status(SimulatedMachine of) {
        return member(of).status().machines().orElseThrow();
    }

    /** Returns each state machine's name and state, such as {@code "a running"}. */
    static List<String> states(SimulatedMachine of) {
        return status(of).details().stream()
                .map(each -> each.name() + " " + each.state())
                .toList();
    }

    @Override
    public String apply(CommandContext context, String command) {
        calls.add(command);
        if (command.startsWith("@")) {
            deadlineMs = context.timeMs() + Long.parseLong(command.substring(1));
            return text;
        }
        text += command;
        if (command.equals("!")) {
            throw new StackOverflowError();
        }
        return text;
    }

    @Override
    public long nextDeadlineMs() {
        return deadlineMs;
    }

    @Override
    public void onDeadline(CommandContext context) {
        calls.add("deadline at index " + context.index() + (context.timeMs() < deadlineMs ? ", too early" : ""));
        deadlineMs = NO_DEADLINE;
        text += "*";
    }

    @Override
    public String query(String query) {
        return text;
    }

    @Override
    public void snapshot(OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(out);
        data.writeUTF(text);
        data.writeLong(deadlineMs);
    }

    @Override
    public void restore(InputStream in) throws IOException {
        calls.add("restore");
        DataInputStream data = new DataInputStream(in);
        text = data.readUTF();
        deadlineMs = data.readLong();
    }
}
