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
import java.util.List;

/**
 * A state machine that records the active version and a random number for each command. A build that misreads the
 * cluster's version or random seed therefore computes another state.
 */
final class VersionedIds implements StateMachine<String, String> {
    private static final MachineType<String, String> TYPE = new MachineType<>("ids", Codec.strings(), Codec.strings());

    private String ids = "";

    /** Registers the state machine of an application that supports this version. */
    static RaftOptions register(RaftOptions options, int version) {
        return options.machine(TYPE.withVersion(version), VersionedIds::new);
    }

    /** Submits a command, and returns its record. */
    static String submit(Member member) {
        return member.machine(TYPE).submit("", StoredData.TIMEOUT);
    }

    /** Returns the records in the member's own state. */
    static List<String> read(Member member) {
        return member.machine(TYPE).read("").lines().toList();
    }

    static void awaitVersion(Member member, int version) throws InterruptedException {
        StoredData.await("version " + version, () -> activeVersion(member) == version);
    }

    private static int activeVersion(Member member) {
        return member.status()
                .machines()
                .orElseThrow()
                .details()
                .get(0)
                .versions()
                .active();
    }

    @Override
    public String apply(CommandContext context, String command) {
        String id = "version " + context.version() + ": " + context.random().nextLong();
        ids += id + "\n";
        return id;
    }

    @Override
    public String query(String query) {
        return ids;
    }

    @Override
    public void snapshot(OutputStream out) throws IOException {
        new DataOutputStream(out).writeUTF(ids);
    }

    @Override
    public void restore(InputStream in) throws IOException {
        ids = new DataInputStream(in).readUTF();
    }
}
