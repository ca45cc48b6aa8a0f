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

/** Starts children of this JVM. Each gets its own process group, unless it would lose access to a terminal. */
final class Spawner {
    private static final String SHELL = "/bin/sh";
    private static final String SETSID = "/usr/bin/setsid";
    private static final String ENV = "/usr/bin/env";
    private static final List<String> UNBLOCK_SIGQUIT = List.of(ENV, "--default-signal=QUIT", "--");

    private final boolean hasShell = new File(SHELL).canExecute();
    private final boolean hasOwnGroup = new File(SETSID).canExecute() && !hasTerminal();

    /** Starts a script whose output is discarded. Returns null on a system without a POSIX shell. */
    @Nullable Process startScript(String script) throws IOException {
        return hasShell ? startQuietly(builder(List.of(SHELL, "-c", script))) : null;
    }

    Child startCommand(List<String> command, long token) throws IOException {
        ProcessBuilder builder = builder(hasShell ? withEmptySignalMask(withOriginalBytes(command)) : command);
        builder.environment().put("PANDO_LOCK_TOKEN", Long.toString(token));
        Process process = start(builder.inheritIO());
        return new Child(process.toHandle(), process.onExit().thenApply(Process::exitValue));
    }

    /** The children of Java 17 start with SIGQUIT blocked. GNU env unblocks it, but reads a=b as an assignment. */
    private static List<String> withEmptySignalMask(List<String> command) throws IOException {
        if (command.get(0).contains("=") || !new File(ENV).canExecute()) {
            return command;
        }
        Process probe =
                startQuietly(new ProcessBuilder(UNBLOCK_SIGQUIT)).onExit().join();
        return probe.exitValue() == 0
                ? Stream.concat(UNBLOCK_SIGQUIT.stream(), command.stream()).toList()
                : command;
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
        return new ProcessBuilder(
                hasOwnGroup
                        ? Stream.concat(Stream.of(SETSID, "--"), command.stream())
                                .toList()
                        : command);
    }

    /** Java cannot pass bytes that the locale does not define, as under cron, so a shell restores those arguments. */
    private static List<String> withOriginalBytes(List<String> command) throws IOException {
        Map<Integer, byte[]> originals = ProcessArguments.originalBytes(command);
        if (originals.isEmpty()) {
            return command;
        }
        StringBuilder append = new StringBuilder("set -- \"$@\"");
        StringBuilder exec = new StringBuilder("; exec");
        int last = command.size();
        for (int i = 0; i < command.size(); i++) {
            byte[] bytes = originals.get(i);
            if (bytes != null) {
                append.append(" \"$(printf '");
                for (byte each : bytes) {
                    append.append('\\').append(Integer.toOctalString(each & 0xff));
                }
                append.append("x')\""); // the x protects final newlines
            }
            exec.append(bytes == null ? " \"${" + (i + 1) + "}\"" : " \"${" + ++last + "%x}\"");
        }
        return inShell(append.append(exec).toString(), command);
    }

    private static List<String> inShell(String script, List<String> arguments) {
        return Stream.concat(Stream.of(SHELL, "-c", script, "pando"), arguments.stream())
                .toList();
    }
}
