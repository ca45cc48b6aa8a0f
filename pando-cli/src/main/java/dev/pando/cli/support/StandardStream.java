package dev.pando.cli.support;

import java.io.Console;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * An output stream of this process, which may be a terminal. {@link System#console} cannot tell, because it also
 * depends on standard input.
 */
enum StandardStream {
    OUT(1),
    ERR(2);

    private static final Pattern LINUX_TERMINAL = Pattern.compile("/dev/(pts/|tty|console|hvc).*");

    // Bits of a file's mode, from sys/stat.h.
    private static final int TYPE_MASK = 0xf000;
    private static final int TYPE_PIPE = 0x1000;
    private static final int TYPE_SOCKET = 0xc000;

    private static final int LINUX_O_NONBLOCK = 0x800;
    private static final String FLAGS_FIELD = "flags:";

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

    /**
     * Returns whether the stream is a blocking pipe or socket, where a write fails only if the reader is gone. Java does
     * not reveal a failed write's error number.
     */
    boolean isBlockingPipe() {
        try {
            int mode = (Integer) Files.getAttribute(Path.of("/dev/fd/" + descriptor), "unix:mode");
            int type = mode & TYPE_MASK;
            return (type == TYPE_PIPE || type == TYPE_SOCKET) && !isNonBlocking();
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }

    private boolean isNonBlocking() throws IOException {
        Path info = Path.of("/proc/self/fdinfo/" + descriptor);
        if (!Files.exists(info)) {
            return false;
        }
        return Files.readAllLines(info).stream()
                .filter(line -> line.startsWith(FLAGS_FIELD))
                .map(line -> line.substring(FLAGS_FIELD.length()).strip())
                .anyMatch(octal -> (Long.parseLong(octal, 8) & LINUX_O_NONBLOCK) != 0);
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
    private static boolean hasInteractiveConsole() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }
}
