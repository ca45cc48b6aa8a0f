package dev.pando.rocksdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.MachineContext;
import dev.pando.QueryType;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.rocksdb.Options;

/** A state machine whose commands and queries are functions, for tests without a member. */
class Scripted extends RocksStateMachine<Consumer<RocksBatch>, String, Function<RocksReader, ?>, Object> {
    record Context(Path directory, Optional<String> group) implements MachineContext {}

    Scripted(Path directory, String... families) {
        this(directory, (family, options) -> {}, families);
    }

    Scripted(Path directory, BiConsumer<String, Options> tuning, String... families) {
        super(
                new Context(directory, Optional.empty()),
                new QueryType<>(unusedCodec(), unusedCodec()),
                tuning,
                families);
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
