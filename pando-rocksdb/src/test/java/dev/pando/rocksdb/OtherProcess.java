package dev.pando.rocksdb;

import static java.nio.file.StandardOpenOption.WRITE;

import dev.pando.testsupport.ChildJvm;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.util.List;

/** A process that tries to lock a database as RocksDB does, and keeps the lock until it is closed. */
final class OtherProcess implements AutoCloseable {
    private final Process process;
    private final boolean hasLock;

    OtherProcess(Path database) throws IOException {
        process = ChildJvm.builder(
                        List.of(), OtherProcess.class, database.resolve("LOCK").toString())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        String result = process.inputReader().readLine();
        if (result == null) {
            throw new IOException("The process ended before it tried the lock.");
        }
        hasLock = Boolean.parseBoolean(result);
    }

    boolean hasLock() {
        return hasLock;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }

    public static void main(String[] args) throws IOException {
        try (FileChannel channel = FileChannel.open(Path.of(args[0]), WRITE)) {
            FileLock lock = channel.tryLock();
            System.out.println(lock != null);
            System.in.readAllBytes(); // blocks until the parent ends
        }
    }
}
