package dev.pando.sqlite;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Stands between a handler and one of the driver's connections, statements or result sets. The driver offers no
 * authorizer, so this proxy checks the SQL, keeps the transaction from the handler, and reports errors to the
 * {@link Session}.
 */
final class Guard implements InvocationHandler {
    private static final Set<Class<?>> GUARDED =
            Set.of(Statement.class, PreparedStatement.class, ResultSet.class, DatabaseMetaData.class);

    private final Object target;
    private final Session session;

    /** The proxy that has returned this one; null for the connection. */
    private final @Nullable Object parent;

    /** The SQL in a plain statement's batch. */
    private final List<String> batch = new ArrayList<>();

    private Guard(Object target, Session session, @Nullable Object parent) {
        this.target = target;
        this.session = session;
        this.parent = parent;
    }

    static Connection of(Connection connection, Session session) {
        return (Connection) new Guard(connection, session, null).newProxy(Connection.class);
    }

    private Object newProxy(Class<?> type) {
        return Proxy.newProxyInstance(Guard.class.getClassLoader(), new Class<?>[] {type}, this);
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] given) throws Throwable {
        Object[] arguments = given == null ? new Object[0] : given;
        return switch (method.getName()) {
            case "equals" -> proxy == arguments[0];
            case "hashCode" -> System.identityHashCode(proxy);
            case "toString" -> target.toString();
            case "isWrapperFor" -> ((Class<?>) arguments[0]).isInstance(proxy);
            case "unwrap" -> unwrap(proxy, (Class<?>) arguments[0]);
            case "getConnection" -> parent;
            case "getStatement" -> parent instanceof Statement ? parent : null;
            case "isReadOnly" -> session.isReadOnly();
            case "isClosed" -> session.isEnded() || (Boolean) method.invoke(target);
            case "close" -> close(method);
            case "setReadOnly", "setTransactionIsolation" -> null; // hints that libraries give
            case "setAutoCommit" -> Boolean.TRUE.equals(arguments[0]) ? endTransaction() : null;
            case "commit" -> endTransaction();
            case "rollback" -> arguments.length == 0 ? endTransaction() : forward(proxy, method, arguments);
            default -> forward(proxy, method, arguments);
        };
    }

    private Object unwrap(Object proxy, Class<?> type) throws SQLException {
        if (!type.isInstance(proxy)) {
            throw session.forbidden("A handler cannot use the driver's " + type.getSimpleName() + ". Use plain JDBC.");
        }
        return proxy;
    }

    private Object endTransaction() throws SQLException {
        throw session.forbidden(SqlRules.OWN_TRANSACTION);
    }

    /** Closing the connection does nothing, because libraries close what they are given. */
    private @Nullable Object close(Method close) throws Throwable {
        if (parent == null || session.isEnded()) {
            return null;
        }
        session.closed(target);
        return call(close, new Object[0], List.of());
    }

    private @Nullable Object forward(Object proxy, Method method, Object[] arguments) throws Throwable {
        session.requireUsable();
        List<String> compiled = checkSql(method, arguments);
        Object result = call(method, arguments, compiled);
        Class<?> type = method.getReturnType();
        if (result == null || !type.isInterface() || !GUARDED.contains(type)) {
            return result;
        }
        if (result instanceof AutoCloseable resource && !(target instanceof Statement)) { // that closes its own results
            session.opened(resource);
        }
        return new Guard(result, session, proxy).newProxy(type);
    }

    /** Checks the SQL among a call's arguments, and returns the SQL that the call compiles. */
    private List<String> checkSql(Method method, Object[] arguments) throws SQLException {
        String name = method.getName();
        boolean takesSql = name.startsWith("execute") || name.startsWith("prepare") || name.equals("addBatch");
        if (takesSql && arguments.length > 0 && arguments[0] instanceof String sql) {
            session.check(sql);
            if (name.equals("addBatch")) {
                batch.add(sql);
            }
            return List.of(sql);
        }
        if (!name.endsWith("Batch")) {
            return List.of();
        }
        List<String> batched = List.copyOf(batch);
        batch.clear();
        return batched;
    }

    private @Nullable Object call(Method method, Object[] arguments, List<String> compiled) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            Throwable thrown = e.getTargetException();
            throw thrown instanceof SQLException error ? session.failed(error, compiled) : thrown;
        }
    }
}
