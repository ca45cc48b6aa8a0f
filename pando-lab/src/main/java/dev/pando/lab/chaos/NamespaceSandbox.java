package dev.pando.lab.chaos;

import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.ShutdownHook;
import dev.pando.lab.process.ProgramCommand;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Reruns this CLI in new network, mount and PID namespaces. However the child exits, the kernel kills all processes in
 * them and removes what was set up there. The child shuts down gracefully when its standard input closes, so it never
 * outlives its parent. Requires root, {@code unshare} and {@code ip}.
 */
final class NamespaceSandbox {
    private static final int EXIT_TIMEOUT_S = 10;
    private static final int BUFFER_BYTES = 8 << 10;

    /** Holds the network namespace names. A private tmpfs is mounted over it inside the sandbox. */
    private static final Path HIDDEN = Path.of("/run");

    /** The parent of the members' disks, which disappear with the sandbox. */
    static final Path DISKS = HIDDEN.resolve("pando-disks");

    private static final String SCRIPT =
            "mount -t tmpfs tmpfs " + HIDDEN + " && mkdir " + HIDDEN + "/netns && exec \"$@\"";

    /** A shell command that tests every capability a run needs. */
    private static final String PROBE = "ip link add pando0 type bridge && ip netns add probe"
            + " && ip link add probe0 type veth peer name eth0 netns probe && ip -n probe link set lo up";

    private NamespaceSandbox() {}

    /** Whether this host and user can create the sandbox. */
    static boolean isPossible() throws IOException, InterruptedException {
        if (!Stream.of("unshare", "ip", "sh", "mount", "mkdir").allMatch(NamespaceSandbox::isOnPath)) {
            return false;
        }
        return new ProcessBuilder(sandboxed(List.of("sh", "-c", PROBE)))
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .waitFor()
                == 0;
    }

    /** Whether a file at this path would disappear with the sandbox. */
    static boolean hides(Path file) {
        return file.toAbsolutePath().normalize().startsWith(HIDDEN);
    }

    /** Runs the CLI in the sandbox, forwards its output and returns its exit code. */
    static int run(ProgramCommand program, List<String> arguments, CliContext environment)
            throws IOException, InterruptedException {
        Process process = new ProcessBuilder(sandboxed(program.with(arguments))).start();
        ShutdownHook hook = ShutdownHook.add("chaos-enclosure", () -> end(process));
        try {
            Thread errors =
                    new Thread(() -> forward(process.getErrorStream(), environment.unescapedErr()), "enclosed-stderr");
            errors.start();
            forward(process.getInputStream(), environment.out());
            errors.join();
            return process.waitFor();
        } finally {
            end(process);
            hook.remove();
        }
    }

    /** Copies a stream until it ends. */
    private static void forward(InputStream from, PrintStream to) {
        byte[] bytes = new byte[BUFFER_BYTES];
        try {
            for (int count = from.read(bytes); count >= 0; count = from.read(bytes)) {
                to.write(bytes, 0, count);
                to.flush();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Called inside the sandbox: makes this process exit when its standard input closes. */
    static void endWithInput(InputStream in) {
        Thread.ofPlatform().daemon().name("chaos-stdin").start(() -> {
            forward(in, new PrintStream(PrintStream.nullOutputStream()));
            System.exit(1);
        });
    }

    private static List<String> sandboxed(List<String> command) {
        List<String> all = new ArrayList<>(List.of("unshare", "--net", "--mount", "--propagation", "private"));
        all.addAll(List.of("--pid", "--fork", "--kill-child", "--mount-proc", "sh", "-c", SCRIPT, "sh"));
        all.addAll(command);
        return all;
    }

    private static void end(Process process) {
        try {
            process.getOutputStream().close();
            if (!process.waitFor(EXIT_TIMEOUT_S, TimeUnit.SECONDS)) {
                process.destroyForcibly(); // the kernel then kills everything in the sandbox
            }
        } catch (IOException | InterruptedException e) {
            process.destroyForcibly();
        }
    }

    private static boolean isOnPath(String program) {
        String path = System.getenv("PATH");
        return path != null
                && Stream.of(path.split(File.pathSeparator)).anyMatch(folder -> new File(folder, program).canExecute());
    }
}
