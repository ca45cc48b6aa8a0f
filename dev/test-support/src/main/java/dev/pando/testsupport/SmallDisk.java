package dev.pando.testsupport;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A real file system that a test can fill. It is a tmpfs in a mount namespace, so only a child JVM sees it, and it ends
 * with that process. That needs root and {@code unshare}.
 */
public final class SmallDisk {
    private final Path directory;
    private final Path output;

    /** @param parent receives the mount point {@code small}, and the child's output */
    public SmallDisk(Path parent) throws IOException {
        directory = Files.createDirectories(parent.resolve("small"));
        output = parent.resolve("output");
    }

    public Path directory() {
        return directory;
    }

    public boolean canMount() throws InterruptedException {
        try {
            return run(List.of("true")) == 0;
        } catch (IOException e) {
            return false;
        }
    }

    /** Runs a main class that sees the disk, and fails with its output unless it succeeds. */
    public void runJvm(Class<?> main, String... arguments) throws IOException, InterruptedException {
        String classPath = ChildJvm.CLASS_PATH + ":" + System.getProperty("jdk.module.path", "");
        List<String> command =
                new ArrayList<>(List.of(ChildJvm.JAVA, "-XX:TieredStopAtLevel=1", "-cp", classPath, main.getName()));
        command.addAll(List.of(arguments));
        int exitCode = run(command);
        if (exitCode != 0) {
            throw new AssertionError("The child has exited with " + exitCode + ":\n" + Files.readString(output));
        }
    }

    private int run(List<String> command) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of("unshare", "--mount", "--propagation", "private", "sh", "-c"));
        all.add("mount -t tmpfs -o size=64m tmpfs \"$0\" && exec \"$@\"");
        all.add(directory.toString());
        all.addAll(command);
        Process process = new ProcessBuilder(all)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            return process.waitFor();
        } finally {
            process.destroyForcibly();
        }
    }

    /** Uses up the free space. Called in the child. */
    public void fill() throws IOException {
        fillUpTo(0);
    }

    /** Like {@link #fill}, but leaves some bytes free. */
    public void fillUpTo(long freeBytes) throws IOException {
        if (Files.getFileStore(directory).getTotalSpace() > 64 << 20) {
            throw new IllegalStateException("Only the child JVM may fill " + directory + ".");
        }
        byte[] block = new byte[4096];
        try (OutputStream out = Files.newOutputStream(directory.resolve("filler"))) {
            while (directory.toFile().getUsableSpace() > freeBytes) {
                out.write(block);
            }
        } catch (IOException full) {
            // Another writer has taken the last block.
        }
    }

    /** Undoes {@link #fill}. */
    public void free() throws IOException {
        Files.delete(directory.resolve("filler"));
    }
}
