package dev.pando.cli;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Builds command lines that run the CLI in another process, with this JVM and class path. */
final class CliProcess {
    private CliProcess() {}

    static List<String> command(String... arguments) {
        return command(List.of(), arguments);
    }

    static List<String> command(List<String> jvmFlags, String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("-XX:TieredStopAtLevel=1");
        command.addAll(jvmFlags);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
        command.addAll(List.of(arguments));
        return command;
    }
}
