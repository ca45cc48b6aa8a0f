package dev.pando.compatibility.programs;

import dev.pando.service.Agenda;
import dev.pando.service.Handlers;
import dev.pando.service.Service;
import java.sql.SQLException;
import java.util.List;

/**
 * The data of an {@link AgendaSample} in one kind of store: its agenda, and lines of text.
 *
 * @param <W> what a command's handler receives
 * @param <V> what a query's handler receives
 */
interface NoteStore<W, V> {
    Handlers<W, V> handlers(Service service);

    Agenda agenda(W tx);

    List<Agenda.Scheduled> scheduled(V tx, int limit);

    /** Stores a line, even if the store already has an equal one. */
    void add(W tx, String line) throws SQLException;

    List<String> lines(V tx) throws SQLException;
}
