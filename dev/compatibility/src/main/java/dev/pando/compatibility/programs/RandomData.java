package dev.pando.compatibility.programs;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.Recovery;
import dev.pando.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A program that checks whether {@code context.random()} returns the same numbers when another build replays a command.
 * Its state machine stores those numbers.
 *
 * <p>Arguments: an action and the scenario's directory. The action {@code write} submits commands and prints their
 * numbers. Each other action opens the data or its backup in a different way, and must print the same numbers.
 */
public final class RandomData {
    private static final long INDEX_ADVANCE = 1_000;

    private static final MachineType<String, String> TYPE = new MachineType<>("ids", Codec.strings(), Codec.strings());
    private static final int COMMANDS = 20;

    private RandomData() {}

    /** Records a random id for each command. */
    private static final class Ids implements StateMachine<String, String> {
        private String ids = "";

        @Override
        public String apply(CommandContext context, String command) {
            String id = context.random().nextLong() + " " + context.random().nextInt(1_000) + "\n";
            ids += id;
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

    public static void main(String[] arguments) throws IOException {
        String action = arguments[0];
        Path directory = Path.of(arguments[1]);
        Path backup = directory.resolve("backup");
        RaftOptions options =
                StoredData.options(StoredData.dataDirectory(directory)).machine(TYPE, Ids::new);
        RaftOptions elsewhere = options.dataDir(directory.resolve(action));
        switch (action) {
            case "write" -> write(options.start(StoredData.LISTEN), backup);
            case "read" -> print(options.resume(StoredData.LISTEN));
            case "restore" -> print(elsewhere.restore(StoredData.LISTEN, backup));
            case "restore-advanced" -> print(elsewhere.restore(StoredData.LISTEN, backup, INDEX_ADVANCE));
            case "recover" -> {
                try (Recovery recovery = options.recovery()) {
                    recovery.run();
                }
                print(options.resume(StoredData.LISTEN));
            }
            default -> throw new IllegalArgumentException("Unknown action: " + action);
        }
    }

    private static void write(Member member, Path backup) throws IOException {
        List<String> acknowledged = new ArrayList<>();
        for (int i = 0; i < COMMANDS; i++) {
            String id = member.machine(TYPE).submit("");
            acknowledged.add(id.strip());
        }
        StoredData.backUp(member, backup);
        StoredData.reportAndAwaitKill(acknowledged);
    }

    /** Prints what the writer stored. A new command comes first, so that the next reader replays both builds' entries. */
    private static void print(Member member) {
        try (member) {
            member.machine(TYPE).submit("");
            member.machine(TYPE).read("").lines().limit(COMMANDS).forEach(System.out::println);
        }
    }
}
