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

/** {@link Sales} as a state machine written by hand. It has one kind of command, so its JSON needs no type names. */
final class SalesMachine implements StateMachine<Sell, Receipt> {
    static final MachineType<Sell, Receipt> TYPE =
            new MachineType<>("by-hand", JsonCodec.of(Sell.class), JsonCodec.of(Receipt.class));

    private static final Codec<Saved> SNAPSHOTS = JsonCodec.of(Saved.class);

    private final Sales sales = new Sales();

    record Saved(Map<String, Long> sold, long receipts) {}

    @Override
    public Receipt apply(CommandContext context, Sell sell) {
        return sales.sell(sell);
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
