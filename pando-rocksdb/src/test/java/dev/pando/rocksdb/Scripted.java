package dev.pando.rocksdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.CommandRejectedException;
import dev.pando.CorruptStoreException;
import dev.pando.MachineContext;
import dev.pando.QueryType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.rocksdb.Options;

/**
 * A state machine whose commands and queries are functions, for tests without a member. Its helpers convert between
 * bytes and text with one character per byte, and show an entry as {@code key=value}.
 */
class Scripted extends RocksStateMachine<Consumer<RocksBatch>, String, Function<RocksReader, ?>, Object> {
    /** A context whose {@code corruption} future completes with the first corruption that is reported. */
    record Context(Path directory, Optional<String> group, CompletableFuture<CorruptStoreException> corruption)
            implements MachineContext {
        Context(Path directory) {
            this(directory, Optional.empty(), new CompletableFuture<>());
        }

        @Override
        public void reportCorruption(CorruptStoreException reported) {
            corruption.complete(reported);
        }
    }

    Scripted(Path directory, String... families) {
        this(directory, (family, options) -> {}, families);
    }

    Scripted(Path directory, BiConsumer<String, Options> tuning, String... families) {
        this(new Context(directory), tuning, families);
    }

    Scripted(MachineContext context, BiConsumer<String, Options> tuning, String... families) {
        super(context, new QueryType<>(unusedCodec(), unusedCodec()), tuning, families);
    }

    @SuppressWarnings("unchecked")
    private static <T> Codec<T> unusedCodec() {
        return (Codec<T>) Codec.bytes();
    }

    @Override
    protected String apply(CommandContext context, Consumer<RocksBatch> command, RocksBatch batch) {
        command.accept(batch);
        return "ok";
    }

    @Override
    protected Object read(Function<RocksReader, ?> query, RocksReader reader) {
        return query.apply(reader);
    }

    void run(Consumer<RocksBatch> command) {
        apply(null, command);
    }

    /** Runs a command and then rejects it, which must undo its writes. */
    void rejectAfter(Consumer<RocksBatch> command) {
        assertThatThrownBy(() -> run(command.andThen(batch -> {
                    throw new CommandRejectedException("no");
                })))
                .isInstanceOf(CommandRejectedException.class);
    }

    Set<Path> checkpointTo(Path directory) throws Exception {
        return checkpoint(Files.createDirectories(directory)).call();
    }

    /** Returns a key that sorts like its number. */
    static byte[] key(int number) {
        return bytes(String.valueOf(1_000_000 + number));
    }

    /** Puts the numbered keys from {@code from} up to but excluding {@code to}, each with itself as its value. */
    static void putKeys(RocksBatch batch, int from, int to) {
        IntStream.range(from, to).forEach(i -> batch.put(key(i), key(i)));
    }

    void put(String key, String value) {
        run(batch -> batch.put(bytes(key), bytes(value)));
    }

    List<String> contents() {
        return inspect(Scripted::all);
    }

    static List<String> all(RocksReader reader) {
        return texts(reader.scan(null, null));
    }

    static List<String> texts(Stream<Map.Entry<byte[], byte[]>> entries) {
        return entries.map(entry -> text(entry.getKey()) + "=" + text(entry.getValue()))
                .toList();
    }

    static byte[] bytes(String text) {
        return text.getBytes(ISO_8859_1);
    }

    static String text(byte[] bytes) {
        return bytes == null ? null : new String(bytes, ISO_8859_1);
    }
}
