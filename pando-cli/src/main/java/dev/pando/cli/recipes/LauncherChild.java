package dev.pando.cli.recipes;

import dev.pando.cli.recipes.LockSupervisor.Event;
import dev.pando.cli.support.ProcessArguments;
import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The command under {@code pando lock} should inherit the caller's file descriptors and environment, but a JVM cannot
 * pass descriptors to a child. On Linux, the launcher therefore runs {@code lock-parent.pl}, the parent, which starts
 * two processes: this JVM, and a child that waits until {@link #start} sends it the command to execute.
 *
 * <p>This class is the JVM's end of the pipes to the parent and the child. The parent sends lines, each of which is the
 * name of an {@link Event} or the child's exit code. A thread of this class reads them.
 *
 * <p>Without the parent, the JVM starts the command itself, and forwards only SIGTERM, SIGINT, SIGHUP and SIGUSR1.
 * SIGSTOP, or reading the terminal from the background, then freezes the JVM, which cannot end the command meanwhile.
 * If {@code /bin/sh} is dash, the launcher also drops variables whose names are not identifiers, such as {@code a.b}.
 */
final class LauncherChild {
    /** The system property in which the parent passes process ids and the pipes' descriptors, separated by commas. */
    private static final String PROPERTY = "pando.parent";

    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");

    private final long parentPid;

    /** Null if the child had already ended when this object was created. */
    private final @Nullable ProcessHandle handle;

    private final Path fromParent;
    private final Path toChild;
    private final Path toParent;
    private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();

    private LauncherChild(String[] link) {
        parentPid = Long.parseLong(link[0]);
        handle = ProcessHandle.of(Long.parseLong(link[1])).orElse(null);
        fromParent = DESCRIPTORS.resolve(link[2]);
        toChild = DESCRIPTORS.resolve(link[3]);
        toParent = DESCRIPTORS.resolve(link[4]);
    }

    /** Returns null if this JVM has to start the command itself. */
    static @Nullable LauncherChild find() {
        String link = System.getProperty(PROPERTY);
        return link == null ? null : new LauncherChild(link.split(",", -1));
    }

    /** Returns the id of the process that the user started. */
    static long pandoPid() {
        LauncherChild child = find();
        return child == null ? ProcessHandle.current().pid() : child.parentPid;
    }

    /** Reads the parent's reports on a new thread. The parent's death counts as {@link Event#KILL}. */
    void listen(Consumer<Event> listener) {
        Thread reader = Thread.ofPlatform().daemon().name("pando-lock-parent").start(() -> readReports(listener));
        // A JVM delays its exit for a thread that is blocked in a read.
        Runtime.getRuntime().addShutdownHook(new Thread(reader::interrupt));
    }

    private void readReports(Consumer<Event> listener) {
        // A read from a channel can be interrupted, unlike one from a FileInputStream. The channel is wrapped in a
        // stream because a scanner that reads it directly would wait for a full buffer.
        try (Scanner reports =
                new Scanner(Channels.newInputStream(FileChannel.open(fromParent)), StandardCharsets.US_ASCII)) {
            while (reports.hasNextLine()) {
                String line = reports.nextLine();
                if (Character.isDigit(line.charAt(0))) {
                    exitCode.complete(Integer.parseInt(line));
                } else {
                    listener.accept(Event.valueOf(line));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            listener.accept(Event.KILL);
        }
    }

    /** Completes when the process has ended, which a signal can cause before {@link #start}. */
    CompletableFuture<Integer> exitCode() {
        return exitCode;
    }

    Child child() throws IOException {
        if (handle == null) {
            throw new IOException("the command's process was killed before it could start");
        }
        return new Child(handle, exitCode);
    }

    /** Reports that the lock is held. From then on, the parent does not suspend this JVM. */
    void reportHeld() throws IOException {
        try (OutputStream out = new FileOutputStream(toParent.toFile())) {
            out.write('.');
        }
    }

    /** Sends the token, the number of words and the words, each followed by a zero byte. */
    void start(List<String> command, long token) throws IOException {
        try (OutputStream out = new BufferedOutputStream(new FileOutputStream(toChild.toFile()))) {
            out.write((token + "\0" + command.size() + "\0").getBytes(StandardCharsets.US_ASCII));
            for (byte[] word : ProcessArguments.bytes(command)) {
                out.write(word);
                out.write(0);
            }
        }
    }
}
