package dev.pando.cli.sql;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.Consistency;
import dev.pando.service.store.Browse;
import dev.pando.service.tools.RemoteService;

/** Reads a SQLite service through its bounded, read-only {@link Browse} query. */
final class ServiceDatabase implements Database {
    private final RemoteService service;
    private final Consistency consistency;
    private final Cancellation cancellation;

    ServiceDatabase(RemoteService service, Consistency consistency, Cancellation cancellation) {
        this.service = service;
        this.consistency = consistency;
        this.cancellation = cancellation;
    }

    @Override
    public void run(String statement, long maxRows, ResultPrinter printer) {
        JsonNode page = browse(Browse.sql(statement, Math.toIntExact(maxRows)));
        printer.begin(page.path("columns").valueStream().map(JsonNode::asText).toList());
        page.path("rows").forEach(row -> printer.row(row.valueStream().toList()));
        printer.end(page.path("more").asBoolean());
    }

    private JsonNode browse(Browse request) {
        try {
            cancellation.stopWith(Thread.currentThread()::interrupt);
            return service.browse(request, consistency);
        } catch (RuntimeException e) {
            cancellation.check();
            throw e;
        } finally {
            cancellation.stopNothing();
            Thread.interrupted(); // clears an interrupt meant for the finished query
        }
    }

    @Override
    public Transaction transaction() {
        return Transaction.NONE;
    }

    @Override
    public long maxRows() {
        return Browse.MAX_LIMIT;
    }

    @Override
    public long defaultRows() {
        return Browse.DEFAULT_LIMIT;
    }

    /** The command owns the client. */
    @Override
    public void close() {}
}
