package dev.pando.sqlite.internal.jdbc;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.util.Objects;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/** The entry point of each JDBC call by a handler. No object of the driver ever reaches the handler. */
abstract class JdbcProxy<T> implements InvocationHandler {
    private static final Object[] NO_ARGUMENTS = {};

    static final String CONNECTION_CLOSED = "08003";

    final Connections connections;
    final T proxy;

    private final Class<? extends T> type;

    /** Names this object to the backend, whose other threads must not keep a dropped connection reachable. */
    private final Object identity = new Object();

    /** Carries an unchecked exception with which the driver has rejected an argument. The handler may catch that. */
    private static final class BadArgument extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final RuntimeException thrown;

        BadArgument(RuntimeException thrown) {
            this.thrown = thrown;
        }
    }

    JdbcProxy(Connections connections, Class<? extends T> type) {
        this.connections = connections;
        this.type = type;
        this.proxy = type.cast(Proxy.newProxyInstance(JdbcProxy.class.getClassLoader(), new Class<?>[] {type}, this));
    }

    /** Handles a call on the handler's thread, while this object is open. */
    abstract @Nullable Object call(Method method, Object[] arguments) throws SQLException;

    /** Called by any thread, also during a call of another one. */
    abstract boolean isClosed();

    void close() throws SQLException {}

    /** Returns the statement whose cancellation ends a call of this object, or else this object. */
    JdbcProxy<?> statement() {
        return this;
    }

    /** Returns whether a call of this object continues an earlier run of its {@link #statement}. */
    boolean readsResult() {
        return type == ResultSet.class;
    }

    /** Opens this closed object again, if the method allows that. */
    void reopenFor(Method method) {}

    @Nullable Object callWhenClosed(Method method) throws SQLException {
        throw new SQLException("The " + type.getSimpleName() + " is closed.");
    }

    @Override
    public final @Nullable Object invoke(Object self, Method method, Object @Nullable [] given) throws SQLException {
        Object[] arguments = given == null ? NO_ARGUMENTS : given;
        Lock turns = connections.turns;
        if (turns == null || !waitsForTurn(method)) {
            return dispatch(self, method, arguments);
        }
        try {
            return invokeInTurn(turns, self, method, arguments);
        } finally {
            connections.closeIfRequired();
        }
    }

    private static boolean waitsForTurn(Method method) {
        return switch (method.getName()) {
            case "cancel", "equals", "hashCode", "toString" -> false;
            default -> true;
        };
    }

    /**
     * Handles a call on a connection of Pando's driver. Neither an abort nor a closed connection waits for a turn. Nor
     * does {@code isClosed}, which often precedes a cancellation.
     */
    private @Nullable Object invokeInTurn(Lock turns, Object self, Method method, Object[] arguments)
            throws SQLException {
        if (method.getName().equals("abort")) {
            connections.backend.abort();
            return null;
        }
        if (connections.backend.closedBy() != null) {
            return callAfterEnd(self, method, arguments);
        }
        if (method.getName().equals("isClosed")) {
            return dispatch(self, method, arguments);
        }
        turns.lock();
        try {
            if (connections.backend.closedBy() != null) {
                return callAfterEnd(self, method, arguments);
            }
            connections.backend.beginCall(statement().identity, readsResult());
            return dispatch(self, method, arguments);
        } catch (SQLException e) {
            throw connections.backend.translate(e);
        } finally {
            turns.unlock();
        }
    }

    /** A rollback succeeds, so that it does not hide the failure that has closed the connection. */
    private @Nullable Object callAfterEnd(Object self, Method method, Object[] arguments) throws SQLException {
        return switch (method.getName()) {
            case "isWrapperFor", "unwrap" -> dispatch(self, method, arguments);
            case "isClosed" -> true;
            case "isValid" -> false;
            case "close", "rollback" -> null;
            default -> {
                SQLException cause = Objects.requireNonNull(connections.backend.closedBy());
                throw new SQLNonTransientConnectionException(
                        "The connection is closed. " + cause.getMessage(), CONNECTION_CLOSED, cause);
            }
        };
    }

    @SuppressWarnings("ReferenceEquality")
    private @Nullable Object dispatch(Object self, Method method, Object[] arguments) throws SQLException {
        return switch (method.getName()) {
            case "equals" -> self == arguments[0];
            case "hashCode" -> System.identityHashCode(self);
            case "toString" -> "Pando's SQLite " + type.getSimpleName();
            case "isWrapperFor" -> ((Class<?>) arguments[0]).isInstance(self);
            case "unwrap" -> unwrap(self, (Class<?>) arguments[0]);
            case "isClosed" -> connections.isEnded() || isClosed();
            case "isValid" ->
                connections.isAccessible() && !isClosed() && connections.backend.isValid((Integer) arguments[0]);
            case "cancel" -> {
                connections.backend.cancel(identity);
                yield null;
            }
            case "close", "abort" -> {
                boolean isOpen = connections.isAccessible() && !connections.hasFailed() && !isClosed();
                yield isOpen && !connections.run.isRevoked() ? guard(method, arguments, /* closes= */ true) : null;
            }
            default -> {
                connections.requireUsable();
                if (isClosed()) {
                    reopenFor(method);
                }
                yield isClosed() ? callWhenClosed(method) : guard(method, arguments, /* closes= */ false);
            }
        };
    }

    private @Nullable Object guard(Method method, Object[] arguments, boolean closes) throws SQLException {
        Object[] copied = StreamArguments.readAhead(method, arguments);
        boolean wasInApplication = connections.run.enterStore();
        try {
            if (closes) {
                close();
                return null;
            }
            return call(method, copied);
        } catch (BadArgument e) {
            throw e.thrown;
        } catch (RuntimeException | Error e) {
            if (connections.turns == null) { // the backend of Pando's driver looks after its own failures
                connections.failure = e; // calls no method, because the stack may be full
            }
            throw e;
        } finally {
            connections.run.exitStore(wasInApplication);
        }
    }

    static Object unwrap(Object proxy, Class<?> wanted) throws SQLException {
        if (!wanted.isInstance(proxy)) {
            throw new SQLException(
                    "Pando does not expose the driver's " + wanted.getSimpleName() + ". Use plain JDBC.");
        }
        return proxy;
    }

    static @Nullable Object forward(Object target, Method method, Object[] arguments) throws SQLException {
        try {
            return method.invoke(target, arguments);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        } catch (InvocationTargetException e) {
            Throwable thrown = e.getTargetException();
            if (thrown instanceof Error error) {
                throw error;
            }
            if (thrown instanceof RuntimeException unchecked) {
                throw new BadArgument(unchecked);
            }
            throw thrown instanceof SQLException error ? error : new SQLException(thrown);
        }
    }

    /** Handles the calls of a {@link #view}. */
    interface Calls {
        @Nullable Object call(Method method, Object[] arguments) throws SQLException;
    }

    /** Returns an object, such as metadata, that is valid while this one is open. */
    final <V> V view(Class<V> viewType, Calls calls) {
        JdbcProxy<T> owner = this;
        JdbcProxy<V> view = new JdbcProxy<>(connections, viewType) {
            @Override
            @Nullable Object call(Method method, Object[] arguments) throws SQLException {
                return calls.call(method, arguments);
            }

            @Override
            boolean isClosed() {
                return owner.isClosed();
            }

            @Override
            JdbcProxy<?> statement() {
                return owner.statement();
            }

            @Override
            boolean readsResult() {
                return owner.readsResult();
            }
        };
        return view.proxy;
    }

    final <V> V viewOf(Class<V> viewType, V target) {
        return view(viewType, (method, arguments) -> forward(target, method, arguments));
    }
}
