package dev.pando.ondisk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.CommandRejectedException;
import dev.pando.ConcurrentQueryable;
import dev.pando.FileStateMachine;
import dev.pando.MachineContext;
import dev.pando.MachineType;
import dev.pando.QueryType;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;

/**
 * A state machine that counts commands, and stores the count like a small log-structured database.
 *
 * <p>Each batch writes its number of commands to a new immutable file "segment-N". The mutable file "meta/segments"
 * holds the number of segments. The file "lock" makes a second instance in the same directory fail. The command
 * "reject" is rejected, "fail" throws after a write, and any other command adds one.
 */
class FileCounter implements FileStateMachine<String, Long>, ConcurrentQueryable<String, Long>, AutoCloseable {

    static final MachineType<String, Long> TYPE = new MachineType<>("counter", Codec.strings(), Codec.longs());
    static final QueryType<String, Long> QUERIES = new QueryType<>(Codec.strings(), Codec.longs());

    final Path directory;
    private final FileChannel lock;
    private long segments;
    private long buffered;

    FileCounter(MachineContext context) {
        directory = context.directory();
        try {
            lock = FileChannel.open(directory.resolve("lock"), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
            segments = Files.exists(directory.resolve("meta/segments")) ? readNumber("meta/segments") : 0;
            Files.createDirectories(directory.resolve("meta"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private long readNumber(String file) {
        assertThat(lock.isOpen()).isTrue();
        try {
            return Long.parseLong(Files.readString(directory.resolve(file)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private long sumOfSegments(long count) {
        return LongStream.range(0, count).map(i -> readNumber("segment-" + i)).sum();
    }

    @Override
    public Long apply(CommandContext context, String command) {
        if (command.equals("reject")) {
            throw new CommandRejectedException("rejected");
        }
        buffered++;
        if (command.equals("fail")) {
            endBatch();
            throw new IllegalStateException("failed after a write");
        }
        return sumOfSegments(segments) + buffered;
    }

    @Override
    public void endBatch() {
        try {
            Files.writeString(directory.resolve("segment-" + segments), Long.toString(buffered));
            segments++;
            buffered = 0;
            Files.writeString(directory.resolve("meta/segments"), Long.toString(segments));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Callable<Set<Path>> checkpoint(Path empty) throws IOException {
        Path meta = Files.createDirectory(empty.resolve("meta"));
        Files.writeString(meta.resolve("segments"), Long.toString(segments));
        Set<Path> immutable = new HashSet<>();
        for (long i = 0; i < segments; i++) {
            Path link = Files.createLink(empty.resolve("segment-" + i), directory.resolve("segment-" + i));
            immutable.add(link);
        }
        return () -> immutable;
    }

    @Override
    public void snapshot(OutputStream out) throws IOException {
        new DataOutputStream(out).writeLong(sumOfSegments(segments));
    }

    @Override
    public void restore(InputStream in) throws IOException {
        buffered = new DataInputStream(in).readLong();
    }

    @Override
    public QueryType<String, Long> queryType() {
        return QUERIES;
    }

    @Override
    public Read<Long> beginRead(String query) {
        long pinned = segments;
        return () -> sumOfSegments(pinned);
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
