package dev.pando.sqlite.internal.transactional;

import dev.pando.service.TransactionalStore;
import dev.pando.sqlite.Sqlite;
import java.net.URL;
import java.net.URLClassLoader;
import java.sql.Connection;

/** Loads a second copy of this module on sqlite-jdbc 3.49.1.0, so that one JVM can run two versions of SQLite. */
final class OldDriver extends URLClassLoader {
    private static final OldDriver INSTANCE = new OldDriver();

    private OldDriver() {
        super(
                new URL[] {OldDriver.class.getResource("/old-driver/sqlite-jdbc.jar"), locationOfSqlite()},
                OldDriver.class.getClassLoader());
    }

    private static URL locationOfSqlite() {
        return Sqlite.class.getProtectionDomain().getCodeSource().getLocation();
    }

    /** Like {@link Sqlite#schema}. */
    @SuppressWarnings("unchecked")
    static TransactionalStore<Connection, Connection> schema(String sql) throws ReflectiveOperationException {
        Class<?> sqlite = INSTANCE.loadClass(Sqlite.class.getName());
        return (TransactionalStore<Connection, Connection>)
                sqlite.getMethod("schema", String.class).invoke(null, sql);
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolves) throws ClassNotFoundException {
        if (!name.startsWith("org.sqlite.") && !name.startsWith("dev.pando.sqlite.")) {
            return super.loadClass(name, resolves);
        }
        Class<?> loaded = findLoadedClass(name);
        return loaded != null ? loaded : findClass(name);
    }

    /** The driver finds its native library as a resource. */
    @Override
    public URL getResource(String name) {
        URL own = findResource(name);
        return own != null ? own : super.getResource(name);
    }
}
