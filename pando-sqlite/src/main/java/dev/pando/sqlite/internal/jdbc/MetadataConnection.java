package dev.pando.sqlite.internal.jdbc;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConfig;

/**
 * A connection for code outside a handler. Libraries open one while they start, to learn the SQL dialect. It is
 * connected to an empty database, so it rejects every statement: a read would return wrong rows, and a write would be
 * lost.
 */
public final class MetadataConnection implements InvocationHandler {
    private static final Set<Class<?>> WRAPPED =
            Set.of(DatabaseMetaData.class, ResultSet.class, ResultSetMetaData.class);

    /** The driver's connection, or an object from which a caller could reach it. */
    private final Object target;

    /** The proxy of the connection; null if this handler is that of the connection. */
    private final @Nullable Object connection;

    private MetadataConnection(Object target, @Nullable Object connection) {
        this.target = target;
        this.connection = connection;
    }

    public static Connection open() throws SQLException {
        Connection empty = new SQLiteConfig().createConnection("jdbc:sqlite::memory:");
        return (Connection) wrap(Connection.class, empty, null);
    }

    private static Object wrap(Class<?> type, Object target, @Nullable Object connection) {
        ClassLoader loader = MetadataConnection.class.getClassLoader();
        return Proxy.newProxyInstance(loader, new Class<?>[] {type}, new MetadataConnection(target, connection));
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public @Nullable Object invoke(Object self, Method method, Object @Nullable [] given) throws Throwable {
        Object[] arguments = given == null ? new Object[0] : given;
        if (connection == null && Statement.class.isAssignableFrom(method.getReturnType())) {
            throw new SQLException("This connection of Sqlite.dataSource() was opened outside the handlers of a"
                    + " transactional service, so it cannot run SQL. Open it on the thread of a command's or a query's"
                    + " handler. Switch off any library that creates or migrates the schema, because Pando does that.");
        }
        return switch (method.getName()) {
            case "equals" -> self == arguments[0];
            case "isWrapperFor" -> ((Class<?>) arguments[0]).isInstance(self);
            case "unwrap" -> JdbcProxy.unwrap(self, (Class<?>) arguments[0]);
            case "setReadOnly" -> null; // a hint, which the driver would reject
            case "getStatement" -> null; // as JDBC specifies for a result of the metadata
            case "getConnection" -> connection;
            default -> {
                Object result = forward(method, arguments);
                Class<?> type = method.getReturnType();
                boolean isWrapped = result != null && WRAPPED.contains(type);
                yield isWrapped
                        ? wrap(type, Objects.requireNonNull(result), Objects.requireNonNullElse(connection, self))
                        : result;
            }
        };
    }

    private @Nullable Object forward(Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }
}
