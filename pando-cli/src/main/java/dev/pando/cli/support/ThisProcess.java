package dev.pando.cli.support;

import java.io.File;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import org.jline.utils.Signals;

/**
 * Irreversible changes to the whole process, which make {@code pando lock} behave like the command that it wraps. They
 * take effect only after the CLI's main method has called {@link #claim}, so they cannot harm a test or an application
 * that runs commands in its own JVM.
 */
public final class ThisProcess {
    private static final String SHELL = "/bin/sh";

    private static volatile boolean isOwned;

    private ThisProcess() {}

    /** Declares that the process runs one command, and then exits. */
    public static void claim() {
        isOwned = true;
    }

    /** Closes standard output, to which the JVM writes a thread dump on SIGQUIT. A child's copy stays open. */
    public static void closeStandardOutput() throws IOException {
        if (isOwned) {
            new FileOutputStream(FileDescriptor.out).close();
        }
    }

    /**
     * Kills this process with SIGINT where possible. After Ctrl+C, a shell ends a loop only if the running command died
     * of that signal, and not if it merely exited with the equivalent code, 130.
     */
    public static void dieOfInterrupt() throws IOException {
        if (isOwned && new File(SHELL).canExecute()) {
            var unused = Signals.registerDefault("INT");
            long ownPid = ProcessHandle.current().pid();
            Process kill = new ProcessBuilder(SHELL, "-c", "kill -s INT " + ownPid).start();
            kill.onExit().join();
        }
    }
}
