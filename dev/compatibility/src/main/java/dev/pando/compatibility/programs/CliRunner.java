package dev.pando.compatibility.programs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.reflect.Method;

/**
 * Runs one CLI command for each line of standard input, whose words are separated by tabs. Argument: the CLI's main
 * class, in a copy that calls {@link #exit} instead of {@code System.exit}.
 */
public final class CliRunner {
    /** Begins the line that follows a command's output. The exit code ends it. */
    public static final String EXITED = "exited with ";

    private static int exitCode;

    private CliRunner() {}

    public static void main(String[] args) throws IOException, ReflectiveOperationException {
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        PrintStream out = System.out;
        PrintStream err = System.err;
        for (String command = commands.readLine(); command != null; command = commands.readLine()) {
            System.setErr(err); // removes the wrapper that the previous command installed
            exitCode = 0;
            String[] words = command.split("\t", -1);
            Method cliMain = Class.forName(args[0]).getMethod("main", String[].class);
            cliMain.invoke(null, (Object) words);
            out.println();
            out.println(EXITED + exitCode);
        }
    }

    public static void exit(int code) {
        exitCode = code;
    }
}
