package dev.pando.libraries.app;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.MachineContext;
import dev.pando.MachineType;
import dev.pando.QueryType;
import dev.pando.json.JsonCodec;
import dev.pando.rocksdb.RocksBatch;
import dev.pando.rocksdb.RocksReader;
import dev.pando.rocksdb.RocksStateMachine;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** Counts orders in RocksDB. Its commands and results are JSON, with times, optionals and sealed types. */
public final class Orders extends RocksStateMachine<Orders.Command, Orders.Receipt, String, String> {
    public static final MachineType<Command, Receipt> TYPE =
            new MachineType<>("orders", JsonCodec.of(Command.class), JsonCodec.of(Receipt.class));
    public static final QueryType<String, String> COUNT = new QueryType<>(Codec.strings(), JsonCodec.of(String.class));

    public static final Command SAMPLE =
            new Place(Instant.EPOCH, Map.of(LocalDate.EPOCH, OptionalInt.of(2)), Optional.of(new Cancel()));

    private static final byte[] KEY = {1};

    public sealed interface Command {}

    public record Place(Instant at, Map<LocalDate, OptionalInt> deliveries, Optional<Command> then)
            implements Command {}

    public record Cancel() implements Command {}

    public record Receipt(long number, List<Command> commands, Optional<String> note) {}

    public Orders(MachineContext context) {
        super(context, COUNT);
    }

    @Override
    protected Receipt apply(CommandContext context, Command command, RocksBatch batch) {
        byte[] former = batch.get(KEY);
        long number = former == null ? 1 : Codec.longs().decode(former) + 1;
        batch.put(KEY, Codec.longs().encode(number));
        return new Receipt(number, List.of(command), Optional.empty());
    }

    @Override
    protected String read(String unit, RocksReader reader) {
        byte[] count = reader.get(KEY);
        return (count == null ? 0 : Codec.longs().decode(count)) + " " + unit;
    }
}
