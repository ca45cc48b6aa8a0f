package dev.pando.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import dev.pando.testsupport.ChildJvm;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs the manual's programs in JVMs of their own. */
final class Programs {
    private Programs() {}

    /** Returns a builder for a main class that has been compiled into the folder, which is its working directory. */
    static ProcessBuilder builder(Path folder, String mainClass, String... arguments) {
        List<String> command = new ArrayList<>(
                List.of(ChildJvm.JAVA, "-Xmx256m", "-XX:TieredStopAtLevel=1", "-cp", classPath(folder), mainClass));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command).directory(folder.toFile());
    }

    /** Lists directories last, because looking for each class in them is very slow under Wine. */
    private static String classPath(Path folder) {
        return Stream.concat(Stream.of(folder.toString()), Stream.of(ChildJvm.CLASS_PATH.split(File.pathSeparator, -1)))
                .sorted(Comparator.comparing(entry -> Files.isDirectory(Path.of(entry))))
                .collect(joining(File.pathSeparator));
    }

    static String nextLine(Process process) throws Exception {
        return CompletableFuture.supplyAsync(
                        () -> process.inputReader(UTF_8).lines().findFirst().orElse(""))
                .get(2, TimeUnit.MINUTES);
    }
}
