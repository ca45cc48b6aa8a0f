package dev.pando.compatibility.programs;

import dev.pando.service.Agenda;
import dev.pando.service.Handlers;
import dev.pando.service.ReadTransaction;
import dev.pando.service.Service;
import dev.pando.service.Table;
import dev.pando.service.Tables;
import dev.pando.service.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Keeps notes in a table, on the heap or in RocksDB. */
record NoteTable(Tables tables) implements NoteStore<Transaction, ReadTransaction> {
    private static final Table<UUID, String> NOTES = Table.of("notes", UUID.class, String.class);

    static NoteTable onHeap() {
        return new NoteTable(Tables.onHeap(NOTES));
    }

    static NoteTable inRocksDb() {
        return new NoteTable(Tables.inRocksDb(NOTES));
    }

    @Override
    public Handlers<Transaction, ReadTransaction> handlers(Service service) {
        return service.transactional(tables);
    }

    @Override
    public Agenda agenda(Transaction tx) {
        return tx;
    }

    @Override
    public List<Agenda.Scheduled> scheduled(ReadTransaction tx, int limit) {
        return tx.scheduled("", limit);
    }

    @Override
    public void add(Transaction tx, String line) {
        tx.put(NOTES, UUID.randomUUID(), line);
    }

    @Override
    public List<String> lines(ReadTransaction tx) {
        List<String> lines = new ArrayList<>();
        tx.scan(NOTES).forEach(row -> lines.add(row.getValue()));
        return lines;
    }
}
