package dev.pando.sqlite.internal.onstore;

import dev.pando.sqlite.internal.sql.Control;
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
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConnection;
import org.sqlite.core.CoreStatement;
import org.sqlite.jdbc4.JDBC4DatabaseMetaData;

/**
 * The proxy through which an {@code onStore} handler uses one of the driver's connections, statements or result sets.
 * The driver offers no authorizer, so this proxy checks the SQL, keeps the handler from ending Pando's transaction, and
 * reports errors to the {@link Session}. Runs on the handler's thread.
 */
final class Guard implements InvocationHandler {
    private static final Set<Class<?>> GUARDED =
            Set.of(Statement.class, PreparedStatement.class, ResultSet.class, DatabaseMetaData.class);

    private final Object target;
    private final Session session;

    /** The proxy that has returned this one; null for the connection. */
    private final @Nullable Object parent;

    /** The SQL in a plain statement's batch. */
    private final List<HandlerSql> batch = new ArrayList<>();

    /** The SQL of a prepared statement; otherwise empty. */
    private List<HandlerSql> prepared = List.of();

    /** The driver's statement that has produced this result set; null for other targets. */
    private @Nullable CoreStatement source;

    /** Null unless the target is a pooled statement, or a result of one. */
    private @Nullable BorrowedStatement borrowed;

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
    @SuppressWarnings("ReferenceEquality")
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
            case "isClosed" -> session.isEnded() || (Boolean) method.invoke(receiverOf(method));
            case "close" -> close(method);
            case "setReadOnly", "setTransactionIsolation" -> null; // hints that libraries give
            case "getAutoCommit" -> session.isAutoCommit();
            case "setAutoCommit", "commit", "rollback", "abort", "setSavepoint", "releaseSavepoint" ->
                control(method, arguments);
            case "prepareStatement" -> prepare(proxy, method, arguments);
            default -> forward(proxy, method, arguments);
        };
    }

    private Object unwrap(Object proxy, Class<?> type) throws SQLException {
        if (!type.isInstance(proxy)) {
            throw session.forbidden("A handler cannot use the driver's " + type.getSimpleName() + ". Use plain JDBC.");
        }
        return proxy;
    }

    private @Nullable Object control(Method method, Object[] arguments) throws Throwable {
        switch (method.getName()) {
            case "setAutoCommit" -> session.setAutoCommit((Boolean) arguments[0]);
            case "commit" -> session.apply(Control.COMMIT);
            case "abort" -> session.abort();
            case "rollback" -> rollback(method, arguments);
            default -> {
                return useSavepoint(Control.SAVEPOINT, method, arguments);
            }
        }
        return null;
    }

    private void rollback(Method method, Object[] arguments) throws Throwable {
        if (arguments.length == 0) {
            session.apply(Control.ROLLBACK);
            return;
        }
        try {
            useSavepoint(Control.ROLLBACK_TO_SAVEPOINT, method, arguments);
        } catch (SQLException | RuntimeException e) { // the savepoint may be null
            session.rollbackFailed();
            throw e;
        }
    }

    private @Nullable Object useSavepoint(Control control, Method method, Object[] arguments) throws Throwable {
        session.requireUsable();
        session.apply(control);
        return call(method, arguments, List.of());
    }

    /** The connection stays usable, because libraries close what they are given. */
    private @Nullable Object close(Method close) throws Throwable {
        if (session.isEnded()) {
            return null;
        }
        if (parent == null) {
            session.transaction.connectionClosed();
            return null;
        }
        if (target instanceof CoreStatement statement) {
            session.transaction.returning.remove(statement);
        }
        if (borrowed != null && target instanceof Statement) {
            session.closed(borrowed);
            borrowed.close();
            return null;
        }
        session.closed(target);
        return call(close, new Object[0], List.of());
    }

    private @Nullable Object prepare(Object proxy, Method method, Object[] arguments) throws Throwable {
        if (!session.lendsStatements() || !hasDefaultCursor(arguments)) {
            return forward(proxy, method, arguments);
        }
        session.requireUsable();
        List<HandlerSql> sql = checkSql(method, arguments);
        BorrowedStatement pooled = session.borrow((String) arguments[0], sql);
        Guard guard = new Guard(pooled.statement, session, proxy);
        guard.prepared = sql;
        guard.borrowed = pooled;
        return guard.newProxy(PreparedStatement.class);
    }

    private static boolean hasDefaultCursor(Object[] arguments) {
        List<Object> options = Arrays.asList(arguments).subList(1, arguments.length);
        return options.isEmpty() || options.equals(List.of(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_READ_ONLY));
    }

    private Object receiverOf(Method method) throws SQLException {
        return borrowed == null ? target : borrowed.receiverOf(method, target);
    }

    private @Nullable Object forward(Object proxy, Method method, Object[] arguments) throws Throwable {
        session.requireUsable();
        List<HandlerSql> sql = List.of();
        Object result;
        if (source != null) {
            result = read(source, method, arguments);
        } else {
            sql = checkSql(method, arguments);
            boolean executes = method.getName().startsWith("execute");
            result = executes ? execute(method, arguments, sql) : call(method, arguments, sql);
        }
        Class<?> type = method.getReturnType();
        if (result == null || !type.isInterface() || !GUARDED.contains(type)) {
            return result;
        }
        if (result instanceof DatabaseMetaData && session.isReadOnly()) {
            // The driver's shared metadata keeps statements, which a cancelled query would leave unusable.
            JDBC4DatabaseMetaData own = new JDBC4DatabaseMetaData((SQLiteConnection) target);
            session.opened(own::close);
            result = own;
        }
        if (result instanceof AutoCloseable resource && !(target instanceof Statement)) { // that closes its own results
            session.opened(resource);
        }
        Guard guard = new Guard(result, session, proxy);
        guard.borrowed = borrowed;
        if (result instanceof PreparedStatement) {
            guard.prepared = sql;
        } else if (target instanceof CoreStatement statement
                && !method.getName().equals("getGeneratedKeys")) {
            guard.source = statement;
        }
        return guard.newProxy(type);
    }

    /** Checks and may replace the SQL among a call's arguments, and returns the SQL that the call compiles. */
    private List<HandlerSql> checkSql(Method method, Object[] arguments) throws SQLException {
        String name = method.getName();
        boolean isBatched = name.equals("addBatch");
        boolean takesSql = name.startsWith("execute") || name.startsWith("prepare") || isBatched;
        if (takesSql && arguments.length > 0 && arguments[0] instanceof String text) {
            HandlerSql sql = HandlerSql.of(text);
            try {
                arguments[0] = session.check(sql, isBatched);
            } catch (SQLException e) {
                notRun(List.of(sql));
                throw e;
            }
            if (isBatched) {
                batch.add(sql);
            }
            return List.of(sql);
        }
        if (!name.endsWith("Batch")) {
            return List.of();
        }
        List<HandlerSql> batched = List.copyOf(batch);
        batch.clear();
        return batched;
    }

    private @Nullable Object execute(Method method, Object[] arguments, List<HandlerSql> compiled) throws Throwable {
        CoreStatement statement = (CoreStatement) target;
        List<HandlerSql> running = compiled.isEmpty() ? prepared : compiled;
        boolean hasReturning = false;
        for (HandlerSql sql : running) {
            session.beforeRunning(sql);
            hasReturning |= sql.hasReturning();
        }
        session.transaction.returning.remove(statement);
        Object result;
        try {
            result = call(method, arguments, compiled);
        } catch (SQLException e) {
            notRun(running);
            throw e;
        }
        if (hasReturning) {
            session.transaction.returning.add(statement);
        }
        return result;
    }

    private void notRun(List<HandlerSql> sql) {
        if (sql.stream().anyMatch(HandlerSql::undoes)) {
            session.rollbackFailed();
        }
    }

    private @Nullable Object read(CoreStatement statement, Method method, Object[] arguments) throws Throwable {
        if (session.transaction.returning.wasEndedEarly(statement)) {
            throw session.forbidden(
                    "Read the result of RETURNING before you begin or end a transaction or a savepoint.");
        }
        return call(method, arguments, List.of());
    }

    private @Nullable Object call(Method method, Object[] arguments, List<HandlerSql> compiled) throws Throwable {
        try {
            return method.invoke(receiverOf(method), arguments);
        } catch (InvocationTargetException e) {
            Throwable thrown = e.getTargetException();
            throw thrown instanceof SQLException error ? session.failed(error, compiled) : thrown;
        }
    }
}
