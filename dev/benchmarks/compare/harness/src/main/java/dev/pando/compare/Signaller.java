package dev.pando.compare;

import java.io.IOException;

/** Signals a process through a shell that is started in advance, so that start-up time is not measured. */
final class Signaller implements AutoCloseable {
    enum Signal {
        KILL,
        STOP
    }

    private final Process shell;
    private final String command;

    Signaller(Signal signal, long pid) throws IOException {
        command = "kill -" + signal + " " + pid;
        shell = new ProcessBuilder("sh", "-c", "read line && " + command + " && echo")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    /** Returns once the signal has been sent. */
    void send() throws IOException {
        shell.getOutputStream().write('\n');
        shell.getOutputStream().flush();
        if (shell.getInputStream().read() < 0) {
            throw new IllegalStateException("The command '" + command + "' failed.");
        }
    }

    @Override
    public void close() {
        shell.destroyForcibly();
    }
}
