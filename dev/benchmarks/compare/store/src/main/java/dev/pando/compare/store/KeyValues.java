package dev.pando.compare.store;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.MachineContext;
import dev.pando.MachineType;
import dev.pando.QueryType;
import dev.pando.rocksdb.RocksBatch;
import dev.pando.rocksdb.RocksReader;
import dev.pando.rocksdb.RocksStateMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.rocksdb.Options;

/** The benchmark's store. A command is a key and its value. A query returns the value of a key. */
final class KeyValues extends RocksStateMachine<byte[], byte[], Long, byte[]> {
    static final MachineType<byte[], byte[]> TYPE = new MachineType<>("store", Codec.bytes(), Codec.bytes());
    static final QueryType<Long, byte[]> GET = new QueryType<>(Codec.longs(), Codec.bytes());
    static final int ENTRY_BYTES = 256;

    private static final byte[] DONE = {};
    private static final int SEED_BUFFER_BYTES = 64 << 20;

    private record Context(Path directory, Optional<String> group) implements MachineContext {}

    private KeyValues(Path directory, BiConsumer<String, Options> tuning) {
        super(new Context(directory, Optional.empty()), GET, tuning);
    }

    /** Writes the initial state once, in key order, so that its files move to the last level without a rewrite. */
    static void createSeed(Path seed, Path scratch, long keys) throws Exception {
        try (KeyValues store = new KeyValues(
                Files.createDirectories(scratch),
                (family, options) ->
                        options.setWriteBufferSize(SEED_BUFFER_BYTES).setLevel0FileNumCompactionTrigger(1))) {
            for (long key = 0; key < keys; key++) {
                store.put(command(key));
            }
            store.checkpoint(Files.createDirectories(seed)).call();
        }
    }

    /** Opens a store. An empty one starts from links to the seed's files. */
    static KeyValues open(Path directory, Path seed) {
        try (Stream<Path> files = Files.list(seed)) {
            Files.createDirectories(directory);
            if (!Files.exists(directory.resolve("CURRENT"))) {
                for (Path file : files.toList()) {
                    Path target = directory.resolve(file.getFileName());
                    if (file.toString().endsWith(".sst")) {
                        Files.createLink(target, file);
                    } else {
                        Files.copy(file, target);
                    }
                }
            }
            return new KeyValues(directory, (family, options) -> {});
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a put of an incompressible value. */
    static byte[] command(long key) {
        ByteBuffer command = ByteBuffer.allocate(ENTRY_BYTES).putLong(key);
        while (command.hasRemaining()) {
            command.putLong(ThreadLocalRandom.current().nextLong());
        }
        return command.array();
    }

    /** Applies a command outside Pando. */
    @SuppressWarnings("NullAway") // this store never uses the context
    void put(byte[] command) {
        apply(null, command);
    }

    @Override
    protected byte[] apply(CommandContext context, byte[] command, RocksBatch batch) {
        batch.put(Arrays.copyOf(command, Long.BYTES), Arrays.copyOfRange(command, Long.BYTES, command.length));
        return DONE;
    }

    @Override
    protected byte[] read(Long key, RocksReader reader) {
        byte[] encoded = ByteBuffer.allocate(Long.BYTES).putLong(key).array();
        return Objects.requireNonNull(reader.get(encoded), "The seed has every key.");
    }
}
