package dev.pando.service;

import dev.pando.service.tables.EmptyRange;
import dev.pando.service.tables.Row;
import dev.pando.service.tables.Rows;
import java.util.Iterator;

/** The transaction of a search for the next deadline. Used on the state machine thread. */
final class DueReader extends TableReader {
    private final EmptyRange handled;

    /** @param handled shared by the searches of a batch, so that none steps over the rows that earlier ones found */
    DueReader(Catalog catalog, Rows base, Runnable limits, EmptyRange handled) {
        super(catalog, base, limits);
        this.handled = handled;
    }

    Iterator<Row> scanDue(byte[] lowest, byte[] end) {
        return handled.scan(rows(), lowest, end, /* isDescending= */ false);
    }
}
