package dev.pando.cli.recipes;

import dev.pando.cli.support.ProcessArguments;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A child process and its descendants, which are killed when the tree is closed or this process dies. Not thread-safe.
 *
 * <p>A descendant whose parent has exited is found only if an earlier scan saw it, or through the child's process
 * group. The child gets its own group only if there is no terminal, because it would lose access to one.
 */
final class ProcessTree implements AutoCloseable {
    private static final String SHELL = "/bin/sh";
    private static final String SETSID = "/usr/bin/setsid";

    /** A helper that does what Java cannot: it sends any signal, and kills the watched processes at end of input. */
    private static final String WATCHDOG = """
            trap '' HUP INT QUIT TERM USR1
            watched=
            while read -r action ids; do
              if [ "$action" = watch ]; then watched=$ids; else kill -s "$action" -- $ids; fi
            done
            [ -z "$watched" ] || kill -s KILL -- $watched
            """;

    private final boolean hasOwnGroup = new File(SETSID).canExecute() && !hasTerminal();
    private final Process child;

    /** Null on a system without a POSIX shell. */
    private final @Nullable Process watchdog;

    /** The processes that were alive at the last scan, parents first. */
    private Set<ProcessHandle> processes;

    ProcessTree(List<String> command, Map<String, String> variables) throws IOException {
        boolean hasShell = new File(SHELL).canExecute();
        ProcessBuilder builder =
                builder(hasShell ? withOriginalBytes(command) : command).inheritIO();
        builder.environment().putAll(variables);
        watchdog = hasShell
                ? builder(List.of(SHELL, "-c", WATCHDOG))
                        .redirectOutput(Redirect.DISCARD)
                        .redirectError(Redirect.DISCARD)
                        .start()
                : null;
        try {
            child = start(builder, hasShell);
        } catch (IOException e) {
            stopWatchdog();
            throw e;
        }
        processes = Set.of(child.toHandle());
        watch();
    }

    /** Leaves a program that Java cannot start to the shell, which gives the reason and exits with 126 or 127. */
    private static Process start(ProcessBuilder builder, boolean hasShell) throws IOException {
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

    Process child() {
        return child;
    }

    /** Finds new descendants, and returns whether any process is alive. */
    boolean scan() {
        Set<ProcessHandle> found = new LinkedHashSet<>();
        for (ProcessHandle process : processes) {
            if (process.isAlive() && found.add(process)) {
                process.descendants().forEach(found::add);
            }
        }
        processes = found;
        watch();
        return !found.isEmpty();
    }

    private void watch() {
        send("watch " + ids() + (hasOwnGroup ? " -" + child.pid() : ""));
    }

    void signalChild(String signal) {
        send(signal + " " + child.pid());
    }

    /** Sends a signal that requests termination. */
    void signalAll(String signal) {
        if (!send(signal + " " + ids())) {
            processes.forEach(ProcessHandle::destroy);
        }
    }

    /** Lets the remaining processes run on. */
    void detach() {
        processes = Set.of();
        send("watch");
    }

    private String ids() {
        return processes.stream().map(process -> Long.toString(process.pid())).collect(Collectors.joining(" "));
    }

    /** Returns false if no watchdog runs. */
    private boolean send(String line) {
        if (watchdog == null) {
            return false;
        }
        try {
            watchdog.getOutputStream().write((line + "\n").getBytes(StandardCharsets.US_ASCII));
            watchdog.getOutputStream().flush();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private void stopWatchdog() throws IOException {
        if (watchdog != null && watchdog.isAlive()) {
            watchdog.getOutputStream().close();
            watchdog.onExit().join();
        }
    }

    @Override
    public void close() throws IOException {
        processes.forEach(ProcessHandle::destroyForcibly);
        stopWatchdog();
    }
}
