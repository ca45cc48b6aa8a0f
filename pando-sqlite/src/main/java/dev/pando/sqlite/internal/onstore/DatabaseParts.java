package dev.pando.sqlite.internal.onstore;

import dev.pando.MachineContext;
import dev.pando.sqlite.internal.connection.Links;
import dev.pando.sqlite.internal.files.Checkpoints;
import dev.pando.sqlite.internal.files.RecordTable;
import dev.pando.sqlite.internal.jdbc.ParsedSql;
import dev.pando.sqlite.internal.query.Readers;
import java.nio.file.Path;
import java.util.NavigableMap;

/** Opens and owns the components of one database file of an {@code onStore} service. State machine thread only. */
final class DatabaseParts implements AutoCloseable {
    final Writer writer;
    final Readers readers;
    final RecordTable records;
    final Migrations migrations;
    final Checkpoints checkpoints;

    private final Links links;

    DatabaseParts(MachineContext context, String name, NavigableMap<Integer, Migrations.Step> steps) {
        Path file = context.directory().resolve(name);
        links = new Links(context);
        context.closeIfFactoryFails(links);
        writer = new Writer(links, file);
        links.protect(file, writer.link);
        migrations = new Migrations(writer, steps);
        records = new RecordTable(writer.link, writer.link::beginWriting);
        readers = new Readers(links, file, writer.link, DatabaseParts::asChecked);
        checkpoints = new Checkpoints(links, file, writer.link);
        checkpoints.onLargeLog(readers::endVersion);
    }

    /** A {@link Session} has already checked the SQL, and needs no classification. */
    private static ParsedSql asChecked(String sql) {
        return ParsedSql.of(ParsedSql.Kind.SELECT, sql, "");
    }

    @Override
    public void close() {
        checkpoints.close();
        links.close();
    }
}
