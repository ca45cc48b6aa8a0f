package dev.pando;

import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;

/** Keeps a sum in a file. A file that holds no number is corrupt. */
class SumFile implements FileStateMachine<Long, Long> {
    static final MachineType<Long, Long> TYPE = new MachineType<>("sum", Codec.longs(), Codec.longs());

    final MachineContext context;
    final Path file;

    SumFile(MachineContext context) {
        this.context = context;
        this.file = context.directory().resolve("sum");
    }

    static RaftOptions options(Path directory, Function<MachineContext, SumFile> factory) {
        return Raft.options()
                .dataDir(directory)
                .segmentBytes(64 << 10)
                .electionTimeout(RealClock.ELECTION_TIMEOUT)
                .machineInDirectory(TYPE, factory);
    }

    long load() {
        try {
            return Files.exists(file) ? Long.parseLong(Files.readString(file)) : 0;
        } catch (NumberFormatException e) {
            throw new CorruptStoreException(file + " holds no number.", e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void store(Object content) {
        try {
            Files.writeString(file, content.toString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Long apply(CommandContext command, Long amount) {
        long sum = load() + amount;
        store(sum);
        return sum;
    }

    @Override
    public Long query(Long unused) {
        return load();
    }

    @Override
    public Callable<Set<Path>> checkpoint(Path empty) throws IOException {
        Files.writeString(empty.resolve("sum"), Long.toString(load()));
        return Set::of;
    }
}
