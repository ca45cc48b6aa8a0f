package dev.pando.cli.support;

import java.io.File;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import org.jline.utils.Signals;

/** Irreversible changes to the whole process. They have no effect if the CLI runs inside another application. */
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

    /** Dies of SIGINT where possible. A shell then ends its loop, which it does not after a plain exit with 130. */
    public static void dieOfInterrupt() throws IOException {
        if (isOwned && new File(SHELL).canExecute()) {
            var unused = Signals.registerDefault("INT");
            new ProcessBuilder(
                            SHELL,
                            "-c",
                            "kill -s INT " + ProcessHandle.current().pid())
                    .start()
                    .onExit()
                    .join();
        }
    }
}
