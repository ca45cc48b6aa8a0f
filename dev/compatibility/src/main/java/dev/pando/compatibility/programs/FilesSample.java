package dev.pando.compatibility.programs;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.FileStateMachine;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.RaftOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;

/**
 * A state machine in a directory. Each command adds an immutable file to a subdirectory, and appends that file's name
 * to a mutable list. A command that is applied twice, or not at all, therefore changes the content.
 */
final class FilesSample implements RecipeSample {
    private static final MachineType<byte[], String> TYPE = new MachineType<>("files", Codec.bytes(), Codec.strings());
    private static final String LIST = "list";
    private static final String PARTS = "parts";

    /** Enough for an empty payload, and for one that is larger than a segment. */
    private static final int FILES_PER_ROUND = 15;

    private final List<String> files = new ArrayList<>();

    @Override
    public RaftOptions register(RaftOptions options) {
        return options.machineInDirectory(TYPE, context -> new Parts(context.directory()));
    }

    @Override
    public void write(Member member, int round) {
        for (int i = 0; i < FILES_PER_ROUND; i++) {
            byte[] content = StoredData.payload(files.size());
            String name = member.machine(TYPE).submit(content);
            files.add(line(name, content));
        }
    }

    @Override
    public List<String> acknowledged() {
        return files;
    }

    @Override
    public List<String> read(Member member) {
        return member.machine(TYPE).read(new byte[0]).lines().toList();
    }

    private static String line(String name, byte[] content) {
        return "file " + name + ": " + StoredData.digest(content);
    }

    private record Parts(Path directory) implements FileStateMachine<byte[], String> {
        @Override
        public String apply(CommandContext context, byte[] content) {
            String name = "part-" + context.index();
            try {
                Path parts = Files.createDirectories(directory.resolve(PARTS));
                Files.write(parts.resolve(name), content);
                Files.write(
                        directory.resolve(LIST), List.of(name), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return name;
        }

        @Override
        public String query(byte[] ignored) {
            List<String> lines = new ArrayList<>();
            try {
                for (String name : Files.readAllLines(directory.resolve(LIST))) {
                    byte[] content = Files.readAllBytes(directory.resolve(PARTS).resolve(name));
                    lines.add(line(name, content));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return String.join("\n", lines);
        }

        @Override
        public Callable<Set<Path>> checkpoint(Path empty) throws IOException {
            Files.copy(directory.resolve(LIST), empty.resolve(LIST));
            Path parts = Files.createDirectory(empty.resolve(PARTS));
            Set<Path> immutable = new HashSet<>();
            for (String name : Files.readAllLines(directory.resolve(LIST))) {
                Path original = directory.resolve(PARTS).resolve(name);
                Path link = Files.createLink(parts.resolve(name), original);
                immutable.add(link);
            }
            return () -> immutable;
        }
    }
}
