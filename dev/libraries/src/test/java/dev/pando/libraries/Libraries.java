package dev.pando.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A class path, which starts as that of the tests, and runs programs in JVMs of their own. */
record Libraries(List<Path> entries) {
    static final Libraries CURRENT = new Libraries(Stream.of(ChildJvm.CLASS_PATH.split(File.pathSeparator))
            .map(Path::of)
            .toList());

    /** What a program has printed. */
    record Output(List<String> lines, String log) {}

    /** Returns the jars that the POM copies into a directory. */
    static List<Path> oldest(String library) {
        try (Stream<Path> jars =
                Files.list(Path.of("target", "libraries", library).toAbsolutePath())) {
            return jars.sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException("Run the tests with Maven, which copies the oldest versions.", e);
        }
    }

    /** Removes the jars whose names start with one of the prefixes. */
    Libraries without(String... prefixes) {
        return new Libraries(entries.stream()
                .filter(entry ->
                        Stream.of(prefixes).noneMatch(entry.getFileName().toString()::startsWith))
                .toList());
    }

    Libraries withOldest(String library) {
        return new Libraries(
                Stream.concat(entries.stream(), oldest(library).stream()).toList());
    }

    String path() {
        return String.join(
                File.pathSeparator, entries.stream().map(Path::toString).toList());
    }

    Output run(Path directory, List<String> flags, Class<?> main, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(flags);
        command.addAll(List.of("-cp", path(), main.getName()));
        command.addAll(List.of(arguments));
        return java(directory, command);
    }

    /** Runs {@code java}, and fails unless it succeeds. */
    static Output java(Path directory, List<String> arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(ChildJvm.JAVA, "-Xmx256m", "-XX:TieredStopAtLevel=1"));
        command.add("-Djava.io.tmpdir=" + directory); // for RocksDB's native library
        command.addAll(arguments);
        Path output = directory.resolve("output");
        Path log = directory.resolve("log");
        Process process = new ProcessBuilder(command)
                .redirectOutput(output.toFile())
                .redirectError(log.toFile())
                .start();
        try {
            boolean hasEnded = process.waitFor(150, TimeUnit.SECONDS);
            assertThat(hasEnded && process.exitValue() == 0)
                    .as("%s%s", Files.readString(output), Files.readString(log))
                    .isTrue();
            return new Output(Files.readAllLines(output), Files.readString(log));
        } finally {
            process.destroyForcibly();
        }
    }
}
