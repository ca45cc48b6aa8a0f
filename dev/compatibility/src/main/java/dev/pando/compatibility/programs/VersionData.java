package dev.pando.compatibility.programs;

import dev.pando.Member;
import dev.pando.RaftOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * A program that checks whether a state machine's active version and random seed survive in a snapshot, in the log and
 * in a backup. Arguments: an action and the scenario's directory.
 *
 * <p>{@code write} takes a snapshot at version 1, and submits further commands at versions 1 and 2. {@code read}
 * resumes the data, and {@code restore} starts from the backup. Both first check that the application's version 1 is
 * rejected.
 */
public final class VersionData {
    private static final int COMMANDS_PER_STEP = 5;

    private VersionData() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path directory = Path.of(arguments[1]);
        Path backup = directory.resolve("backup");
        RaftOptions options = StoredData.options(StoredData.dataDirectory(directory));
        RaftOptions elsewhere = options.dataDir(directory.resolve("restored"));
        switch (arguments[0]) {
            case "write" -> write(options, backup);
            case "read" -> read(options, application -> application.resume(StoredData.LISTEN));
            case "restore" -> read(elsewhere, application -> application.restore(StoredData.LISTEN, backup));
            default -> throw new IllegalArgumentException("Unknown action: " + arguments[0]);
        }
    }

    private static void write(RaftOptions options, Path backup) throws IOException, InterruptedException {
        List<String> acknowledged = new ArrayList<>();
        try (Member member = VersionedIds.register(options, 1).start(StoredData.LISTEN)) {
            VersionedIds.awaitVersion(member, 1);
            submit(member, acknowledged);
            member.compactAsync().join();
            submit(member, acknowledged);
        }
        Member member = VersionedIds.register(options, 2).resume(StoredData.LISTEN);
        VersionedIds.awaitVersion(member, 2);
        submit(member, acknowledged);
        StoredData.backUp(member, backup);
        StoredData.reportAndAwaitKill(acknowledged);
    }

    private static void submit(Member member, List<String> acknowledged) {
        for (int i = 0; i < COMMANDS_PER_STEP; i++) {
            acknowledged.add(VersionedIds.submit(member));
        }
    }

    private static void read(RaftOptions options, Function<RaftOptions, Member> open) {
        StoredData.expectRejection("version 2", () -> open.apply(VersionedIds.register(options, 1)));
        try (Member member = open.apply(VersionedIds.register(options, 2))) {
            VersionedIds.read(member).forEach(System.out::println);
        }
    }
}
