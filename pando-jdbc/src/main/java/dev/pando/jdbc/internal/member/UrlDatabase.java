package dev.pando.jdbc.internal.member;

import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.jdbc.internal.store.DriverProvider;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;

/** The database that a URL names, whether or not its member is running. Thread-safe. */
public sealed interface UrlDatabase permits EmbeddedMember, ThrowawayDatabase, RemoteDatabase {
    static UrlDatabase of(DriverUrl url) {
        return switch (url.location()) {
            case MemoryName name -> ThrowawayDatabase.of(name);
            case RemoteDatabase remote -> remote;
            default -> EmbeddedMember.of(url);
        };
    }

    /** Returns the declaration of the store that the connections use. */
    DriverProvider database(DriverUrl url);

    /** Opens a connection, and starts the member unless it is running. */
    Connection connect(DriverUrl url) throws InterruptedException, SQLException;

    /** Writes a plain SQLite file. Never creates a database. */
    void export(DriverUrl url, Path file) throws InterruptedException, SQLException;

    /** Starts the member with the application's own options. */
    Member start(DriverUrl url, RaftOptions own);

    /**
     * Starts the member for a framework, which must also {@linkplain #stopAndDisown stop} it.
     *
     * @param defaults the framework's properties, with the names of the URL's options
     */
    Member startForFramework(DriverUrl url, RaftOptions own, Map<String, String> defaults);

    void stop();

    /** Stops a member whose framework has closed its connections. A later connection may then start a plain one. */
    void stopAndDisown();
}
