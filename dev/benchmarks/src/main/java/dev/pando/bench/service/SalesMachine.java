package dev.pando.bench.service;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.MachineType;
import dev.pando.StateMachine;
import dev.pando.bench.service.Sales.Receipt;
import dev.pando.bench.service.Sales.Sell;
import dev.pando.json.JsonCodec;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.function.BiFunction;

/** {@link Sales} as a state machine written by hand. */
final class SalesMachine<C, R> implements StateMachine<C, R> {
    static final MachineType<Sales.Request, Sales.Response> TYPE =
            new MachineType<>("by-hand", JsonCodec.of(Sales.Request.class), JsonCodec.of(Sales.Response.class));

    /** The cheapest case: with one kind of command, the JSON needs no type names. */
    static final MachineType<Sell, Receipt> ONLY_SELL =
            new MachineType<>("only-sell", JsonCodec.of(Sell.class), JsonCodec.of(Receipt.class));

    private static final Codec<Saved> SNAPSHOTS = JsonCodec.of(Saved.class);

    private final Sales sales = new Sales();
    private final BiFunction<Sales, C, R> handler;

    record Saved(Map<String, Long> sold, long receipts) {}

    SalesMachine(BiFunction<Sales, C, R> handler) {
        this.handler = handler;
    }

    @Override
    public R apply(CommandContext context, C command) {
        return handler.apply(sales, command);
    }

    @Override
    public void snapshot(OutputStream out) throws IOException {
        out.write(SNAPSHOTS.encode(new Saved(sales.sold, sales.receipts)));
    }

    @Override
    public void restore(InputStream in) throws IOException {
        Saved saved = SNAPSHOTS.decode(in.readAllBytes());
        sales.sold.clear();
        sales.sold.putAll(saved.sold());
        sales.receipts = saved.receipts();
    }
}
