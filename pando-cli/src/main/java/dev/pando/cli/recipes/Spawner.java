package dev.pando.cli.recipes;

import dev.pando.cli.support.ProcessArguments;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts the processes of a {@link ProcessTree}: its watchdog script, and the user's command if the launcher has not
 * prepared a process for it.
 *
 * <p>The command should start as it would from a shell, which {@link ProcessBuilder} alone cannot arrange. Where
 * necessary, it is wrapped in {@code setsid}, {@code env} and {@code sh}. Each wrapper replaces itself with the next,
 * so the process id stays the same. {@code setsid} gives a process its own process group. It is not used on a terminal,
 * to which the process would lose access.
 */
final class Spawner {
    private static final String SHELL = "/bin/sh";
    private static final String SETSID = "/usr/bin/setsid";

    private final boolean hasShell = isProgram(SHELL);
    private final boolean hasOwnGroup = isProgram(SETSID) && !hasTerminal();

    /** On Windows, such a path is relative to the current drive, and does not name a part of the system. */
    private static boolean isProgram(String path) {
        File file = new File(path);
        return file.isAbsolute() && file.canExecute();
    }

    /** Starts a script whose output is discarded. Returns null on a system without a POSIX shell. */
    @Nullable Process startScript(String script) throws IOException {
        if (!hasShell) {
            return null;
        }
        return startQuietly(builder(List.of(SHELL, "-c", script)));
    }

    Child startCommand(List<String> command, long token) throws IOException {
        ProcessBuilder builder = builder(hasShell ? withOriginalBytes(command) : command);
        builder.environment().put("PANDO_LOCK_TOKEN", Long.toString(token));
        Process process = start(builder.inheritIO());
        return new Child(process.toHandle(), process.onExit().thenApply(Process::exitValue));
    }

    private static Process startQuietly(ProcessBuilder builder) throws IOException {
        return builder.redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.DISCARD)
                .start();
    }

    /** Leaves a program that Java cannot start to the shell, which gives the reason and exits with 126 or 127. */
    private Process start(ProcessBuilder builder) throws IOException {
        try {
            return builder.start();
        } catch (IOException e) {
            if (!hasShell) {
                throw e;
            }
            return builder.command(inShell("exec \"$@\"", builder.command())).start();
        }
    }

    private static boolean hasTerminal() {
        try {
            new FileInputStream("/dev/tty").close();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private ProcessBuilder builder(List<String> command) {
        List<String> words = hasOwnGroup ? concat(List.of(SETSID, "--"), command) : command;
        return new ProcessBuilder(words);
    }

    /**
     * Java cannot pass bytes that the locale does not define, such as non-ASCII text under cron. A shell script
     * restores the arguments that had such bytes: it appends their originals to its parameters, and executes the
     * command with those in their place. For {@code cat} and the byte 0xff, the script is:
     *
     * <p><code>set -- "$@" "$(printf '\377x')"; exec "${1}" "${3%x}"</code>
     *
     * <p>The x is added and removed again because the shell would strip final newlines from the output of printf.
     */
    private static List<String> withOriginalBytes(List<String> command) throws IOException {
        Map<Integer, byte[]> originals = ProcessArguments.originalBytes(command);
        if (originals.isEmpty()) {
            return command;
        }
        StringBuilder setParameters = new StringBuilder("set -- \"$@\"");
        StringBuilder exec = new StringBuilder("exec");
        int parameterCount = command.size();
        for (int i = 0; i < command.size(); i++) {
            byte[] original = originals.get(i);
            if (original == null) {
                exec.append(" \"${" + (i + 1) + "}\"");
            } else {
                setParameters.append(" \"$(printf '" + octalEscapes(original) + "x')\"");
                parameterCount++;
                exec.append(" \"${" + parameterCount + "%x}\"");
            }
        }
        return inShell(setParameters + "; " + exec, command);
    }

    private static String octalEscapes(byte[] bytes) {
        StringBuilder escapes = new StringBuilder();
        for (byte value : bytes) {
            escapes.append('\\').append(Integer.toOctalString(Byte.toUnsignedInt(value)));
        }
        return escapes.toString();
    }

    private static List<String> inShell(String script, List<String> arguments) {
        return concat(List.of(SHELL, "-c", script, "pando"), arguments);
    }

    private static List<String> concat(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
