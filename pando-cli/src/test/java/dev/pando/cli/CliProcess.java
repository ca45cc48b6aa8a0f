package dev.pando.cli;

import dev.pando.testsupport.ChildJvm;
import java.util.ArrayList;
import java.util.List;

/** Builds command lines that run the CLI in another process, with this JVM and class path. */
final class CliProcess {
    private CliProcess() {}

    static List<String> command(String... arguments) {
        return command(List.of(), arguments);
    }

    static List<String> command(List<String> jvmFlags, String... arguments) {
        List<String> flags = new ArrayList<>(List.of("-XX:TieredStopAtLevel=1"));
        flags.addAll(jvmFlags);
        return ChildJvm.command(flags, Main.class, arguments);
    }
}
