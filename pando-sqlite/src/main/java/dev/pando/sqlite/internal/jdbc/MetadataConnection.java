package dev.pando.sqlite.internal.jdbc;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConfig;

/**
 * A connection for code outside a handler. Libraries open one while they start, to learn the SQL dialect. It is
 * connected to an empty database, so it rejects every statement: a read would return wrong rows, and a write would be
 * lost.
 */
public final class MetadataConnection implements InvocationHandler {
    private final Connection empty;

    private MetadataConnection(Connection empty) {
        this.empty = empty;
    }

    public static Connection open() throws SQLException {
        MetadataConnection handler =
                new MetadataConnection(new SQLiteConfig().createConnection("jdbc:sqlite::memory:"));
        ClassLoader loader = MetadataConnection.class.getClassLoader();
        return (Connection) Proxy.newProxyInstance(loader, new Class<?>[] {Connection.class}, handler);
    }

    @Override
    public @Nullable Object invoke(Object self, Method method, Object @Nullable [] given) throws Throwable {
        Object[] arguments = given == null ? new Object[0] : given;
        if (Statement.class.isAssignableFrom(method.getReturnType())) {
            throw new SQLException("This connection of Sqlite.dataSource() was opened outside the handlers of a"
                    + " transactional service, so it cannot run SQL. Open it on the thread of a command's or a query's"
                    + " handler. Switch off any library that creates or migrates the schema, because Pando does that.");
        }
        return switch (method.getName()) {
            case "equals" -> self == arguments[0];
            case "isWrapperFor" -> ((Class<?>) arguments[0]).isInstance(self);
            case "unwrap" -> JdbcProxy.unwrap(self, (Class<?>) arguments[0]);
            case "setReadOnly" -> null; // a hint, which the driver would reject
            default -> forward(method, arguments);
        };
    }

    private @Nullable Object forward(Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(empty, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }
}
