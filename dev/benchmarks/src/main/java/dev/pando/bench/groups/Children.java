package dev.pando.bench.groups;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Starts child JVMs with the options of this one, and exchanges lines with them. Stateless. */
final class Children {
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    private Children() {}

    static Process launch(Class<?> main, String... arguments) throws IOException {
        return launch(List.of(), main, arguments);
    }

    /** @param flags override the options of this JVM */
    static Process launch(List<String> flags, Class<?> main, String... arguments) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(flags);
        command.addAll(List.of("-cp", CLASS_PATH, main.getName()));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    static String ask(Process process, String request) throws IOException {
        process.outputWriter(UTF_8).append(request).append('\n').flush();
        return readLine(process);
    }

    static String readLine(Process process) throws IOException {
        String line = process.inputReader(UTF_8).readLine();
        if (line == null) {
            throw new IOException("The host's process has ended.");
        }
        return line;
    }
}
