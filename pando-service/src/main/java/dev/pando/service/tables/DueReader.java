package dev.pando.service.tables;

import dev.pando.service.rows.EmptyRanges;
import dev.pando.service.rows.Overlay;
import dev.pando.service.rows.Row;
import java.util.Iterator;

/** The transaction of a search for the next deadline. Used on the state machine thread. */
final class DueReader extends TableReader {
    private final Overlay rows;
    private final EmptyRanges handled;

    /** @param handled shared by the searches of a batch, so that none steps over the rows that earlier ones found */
    DueReader(Catalog catalog, Overlay rows, Runnable limits, EmptyRanges handled) {
        super(catalog, rows, limits);
        this.rows = rows;
        this.handled = handled;
    }

    @Override
    public Iterator<Row> scanRows(byte[] lowest, byte[] end, boolean isDescending) {
        return handled.scan(rows, lowest, end, isDescending);
    }
}
