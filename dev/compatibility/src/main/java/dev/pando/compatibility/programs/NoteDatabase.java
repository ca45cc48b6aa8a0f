package dev.pando.compatibility.programs;

import dev.pando.service.Agenda;
import dev.pando.service.Handlers;
import dev.pando.service.Service;
import dev.pando.service.TransactionalStore;
import dev.pando.sqlite.Sqlite;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** Keeps notes in SQLite, which is either a service's own database or that of the JDBC driver. */
record NoteDatabase(TransactionalStore<Connection, Connection> database) implements NoteStore<Connection, Connection> {
    static final String SCHEMA = "CREATE TABLE notes (line TEXT)";

    static NoteDatabase inSqlite() {
        return new NoteDatabase(Sqlite.schema(SCHEMA));
    }

    @Override
    public Handlers<Connection, Connection> handlers(Service service) {
        return service.transactional(database);
    }

    @Override
    public Agenda agenda(Connection db) {
        return Sqlite.agenda(db);
    }

    @Override
    public List<Agenda.Scheduled> scheduled(Connection db, int limit) {
        return Sqlite.agenda(db).scheduled("", limit);
    }

    @Override
    public void add(Connection db, String line) throws SQLException {
        Sql.update(db, "INSERT INTO notes VALUES (?)", line);
    }

    @Override
    public List<String> lines(Connection db) throws SQLException {
        return Sql.select(db, "SELECT line FROM notes");
    }
}
