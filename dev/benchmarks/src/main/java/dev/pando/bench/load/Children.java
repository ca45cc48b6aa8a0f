package dev.pando.bench.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Starts child JVMs with the options of this one, and exchanges lines with them. Stateless. */
public final class Children {
    public static final String CLASS_PATH = System.getProperty("java.class.path");

    private Children() {}

    public static Process launch(Class<?> main, String... arguments) throws IOException {
        return launch(List.of(), main, arguments);
    }

    /** @param flags override the options of this JVM */
    public static Process launch(List<String> flags, Class<?> main, String... arguments) throws IOException {
        return launch(flags, CLASS_PATH, main, arguments);
    }

    /** @param classPath has {@code main}, and may have another build of Pando */
    public static Process launch(List<String> flags, String classPath, Class<?> main, String... arguments)
            throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(flags);
        command.addAll(List.of("-cp", classPath, main.getName()));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    public static String ask(Process process, String request) throws IOException {
        send(process, request);
        return readLine(process);
    }

    public static void send(Process process, String request) throws IOException {
        process.outputWriter(UTF_8).append(request).append('\n').flush();
    }

    public static String readLine(Process process) throws IOException {
        String line = process.inputReader(UTF_8).readLine();
        if (line == null) {
            throw new IOException("The child process has ended.");
        }
        return line;
    }
}
