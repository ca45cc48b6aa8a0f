package dev.pando.cli.support;

import java.io.Console;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * An output stream of this process, which may be a terminal. {@link System#console} cannot tell: up to Java 21 it also
 * depends on standard input, and from Java 22 it may exist without a terminal.
 */
enum StandardStream {
    OUT(1),
    ERR(2);

    private static final Pattern LINUX_TERMINAL = Pattern.compile("/dev/(pts/|tty|console|hvc).*");

    private final int descriptor;

    StandardStream(int descriptor) {
        this.descriptor = descriptor;
    }

    boolean isTerminal() {
        try {
            Path target = Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor));
            return LINUX_TERMINAL.matcher(target.toString()).matches();
        } catch (IOException | UnsupportedOperationException e) {
            return isTerminalAccordingToShell();
        }
    }

    /** Asks a child process that inherits the stream. For systems without {@code /proc}, such as macOS. */
    boolean isTerminalAccordingToShell() {
        try {
            Process test = new ProcessBuilder("/bin/sh", "-c", "test -t " + descriptor)
                    .redirectOutput(Redirect.INHERIT)
                    .redirectError(Redirect.INHERIT)
                    .start();
            return test.onExit().join().exitValue() == 0;
        } catch (IOException e) {
            return hasInteractiveConsole();
        }
    }

    /** Returns whether both standard input and standard output are terminals, which is all that Windows reveals. */
    @SuppressWarnings("SystemConsoleNull") // it is null without a terminal before Java 22
    private static boolean hasInteractiveConsole() {
        Console console = System.console();
        try {
            return console != null
                    && (Boolean) Console.class.getMethod("isTerminal").invoke(console);
        } catch (ReflectiveOperationException e) {
            return true; // before Java 22, a console is always a terminal
        }
    }
}
