package dev.pando.service.rocks;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.MachineContext;
import dev.pando.QueryType;
import dev.pando.rocksdb.RocksBatch;
import dev.pando.rocksdb.RocksReader;
import dev.pando.rocksdb.RocksStateMachine;
import dev.pando.service.Store;
import dev.pando.service.support.Unchecked;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import org.rocksdb.Options;

/**
 * The database of a {@code RocksStore}: a RocksDB state machine whose commands and queries are functions. No member
 * runs it directly, so it needs neither the codecs nor the context that its superclass asks for.
 */
public final class RocksWork
        extends RocksStateMachine<Store.Work<RocksBatch, ?>, Object, Store.Work<RocksReader, ?>, Object> {
    static final CommandContext NO_CONTEXT = new NoContext(0, 0, new SplittableRandom(0));

    private record NoContext(long index, long timeMs, RandomGenerator random) implements CommandContext {}

    private static final class NoCodec<T> implements Codec<T> {
        @Override
        public byte[] encode(T value) {
            throw new UnsupportedOperationException("The work of a store never leaves its process.");
        }

        @Override
        public T decode(byte[] bytes) {
            throw new UnsupportedOperationException("The work of a store never leaves its process.");
        }
    }

    public RocksWork(MachineContext context, BiConsumer<String, Options> tuning, String... families) {
        super(context, new QueryType<>(new NoCodec<>(), new NoCodec<>()), tuning, families);
    }

    @SuppressWarnings("unchecked")
    public // a command returns the result of its work
    <T> T write(Store.Work<RocksBatch, T> work) {
        return (T) apply(NO_CONTEXT, work);
    }

    public <T> T readNow(Store.Work<RocksReader, T> work) {
        return inspect(reader -> Unchecked.call(() -> work.run(reader)));
    }

    @Override
    protected Object apply(CommandContext context, Store.Work<RocksBatch, ?> work, RocksBatch batch) {
        return Unchecked.call(() -> work.run(batch));
    }

    @Override
    protected Object read(Store.Work<RocksReader, ?> work, RocksReader reader) {
        return Unchecked.call(() -> work.run(reader));
    }
}
