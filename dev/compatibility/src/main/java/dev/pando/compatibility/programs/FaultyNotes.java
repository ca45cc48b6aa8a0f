package dev.pando.compatibility.programs;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * A state machine that collects its commands. It halts at {@link #FAIL}, and at the deadline that {@link #ARM} sets.
 */
final class FaultyNotes implements StateMachine<String, String> {
    static final MachineType<String, String> TYPE = new MachineType<>("notes", Codec.strings(), Codec.strings());

    static final String FAIL = "fail";

    /** Fails like {@link #FAIL}, but with its own name as the reason. */
    static final String FAIL_LAST = "fail-last";

    static final String ARM = "arm";

    private String notes = "";
    private long deadlineMs = NO_DEADLINE;

    static RaftOptions register(RaftOptions options) {
        return options.machine(TYPE, FaultyNotes::new);
    }

    /** Submits a command that causes a halt, and returns the halt's index. */
    static long halt(Member member, String command) throws InterruptedException {
        var unused = member.machine(TYPE).submitAsync(command);
        return awaitHalt(member);
    }

    /** Waits until any state machine has halted, and returns the halt's index. */
    static long awaitHalt(Member member) throws InterruptedException {
        StoredData.await("a halt", () -> haltedIndex(member) > 0);
        return haltedIndex(member);
    }

    /** Waits for the halt at {@link #FAIL_LAST}. A replay halts briefly at earlier commands, until it reaches their skips. */
    static long awaitLastHalt(Member member) throws InterruptedException {
        StoredData.await(
                "the last halt",
                () -> member.status().machines().orElseThrow().trouble().contains(FAIL_LAST));
        return haltedIndex(member);
    }

    static void awaitRunning(Member member) throws InterruptedException {
        StoredData.await("the end of the halt", () -> haltedIndex(member) == 0);
    }

    private static long haltedIndex(Member member) {
        return member.status().machines().orElseThrow().haltedIndex();
    }

    @Override
    public String apply(CommandContext context, String command) {
        if (command.equals(FAIL)) {
            throw new IllegalStateException("This command always fails.");
        }
        if (command.equals(FAIL_LAST)) {
            throw new IllegalStateException(FAIL_LAST);
        }
        if (command.equals(ARM)) {
            deadlineMs = context.timeMs() + 1;
        }
        notes += command + "\n";
        return command;
    }

    @Override
    public String query(String query) {
        return notes;
    }

    @Override
    public long nextDeadlineMs() {
        return deadlineMs;
    }

    @Override
    public void onDeadline(CommandContext context) {
        throw new IllegalStateException("This deadline always fails.");
    }

    @Override
    public void snapshot(OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(out);
        data.writeUTF(notes);
        data.writeLong(deadlineMs);
    }

    @Override
    public void restore(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        notes = data.readUTF();
        deadlineMs = data.readLong();
    }
}
