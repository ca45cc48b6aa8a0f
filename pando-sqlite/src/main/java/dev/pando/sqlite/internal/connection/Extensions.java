package dev.pando.sqlite.internal.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.sqlite.Collation;
import org.sqlite.Function;

/** The SQL functions and collations of an application, by their names in lower case. Immutable. */
public record Extensions(Map<String, Declared> functions, Map<String, Order> collations) {
    public static final Extensions NONE = new Extensions(Map.of(), Map.of());

    /** SQLite's limit. */
    private static final int MAX_NAME_BYTES = 255;

    /** @param factory returns a new instance for each connection */
    public record Declared(Supplier<? extends Function> factory, boolean isDeterministic, boolean isAggregate) {
        /** Returns whether only the leader calls the function in a write, and sends its results to the others. */
        public boolean isRecorded() {
            return !isDeterministic && !isAggregate;
        }
    }

    @SuppressWarnings("ReferenceEquality")
    public Extensions withFunction(String name, Supplier<? extends Function> factory, boolean isDeterministic) {
        Function first = Objects.requireNonNull(factory.get(), "The factory of a function returned null.");
        Function second = factory.get();
        if (first == second) {
            throw new IllegalArgumentException("The factory of the function " + name + " must return a new instance for"
                    + " each call, because an instance belongs to one connection. Pass a constructor.");
        }
        Declared declared = new Declared(factory, isDeterministic, first instanceof Function.Aggregate);
        return new Extensions(with(functions, name, declared), collations);
    }

    public Extensions withCollation(String name, Comparator<String> order) {
        return new Extensions(functions, with(collations, name, new Order.Shared(order)));
    }

    public Extensions withCollation(String name, Supplier<? extends Collation> factory) {
        Order order = new Order.OfCollation(factory);
        Comparator<String> unused = order.forConnection(); // a bad factory must fail here, and not in a member
        return new Extensions(functions, with(collations, name, order));
    }

    /** Returns the declarations of both. Where they have the same name, the later one replaces this one's. */
    public Extensions and(Extensions later) {
        return new Extensions(merge(functions, later.functions), merge(collations, later.collations));
    }

    private static <T> Map<String, T> merge(Map<String, T> earlier, Map<String, T> later) {
        Map<String, T> all = new TreeMap<>(earlier);
        all.putAll(later);
        return Collections.unmodifiableMap(all);
    }

    /** Returns whether a function of this name is declared, and may give another result for the same arguments. */
    public boolean isVolatile(String name) {
        Declared declared = functions.get(lowerCase(name));
        return declared != null && !declared.isDeterministic;
    }

    private static <T> Map<String, T> with(Map<String, T> declared, String name, T value) {
        if (name.isEmpty() || name.getBytes(UTF_8).length > MAX_NAME_BYTES) {
            throw new IllegalArgumentException("A name needs 1 to " + MAX_NAME_BYTES + " bytes: '" + name + "'.");
        }
        String key = lowerCase(name);
        if (declared.containsKey(key)) {
            throw new IllegalArgumentException(name + " is already declared. One function receives all calls of its"
                    + " name, and can count their arguments with args().");
        }
        return merge(declared, Map.of(key, value));
    }

    /** SQLite ignores the case of ASCII letters only. */
    private static String lowerCase(String name) {
        StringBuilder lower = new StringBuilder();
        name.chars().forEach(c -> lower.append((char) (c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c)));
        return lower.toString();
    }

    public void defineOn(Link link) {
        try {
            defineOn(link.connection, link::collationFailed);
        } catch (SQLException e) {
            throw link.links.failure(e);
        }
    }

    /**
     * @param onCollationFailure receives the name of a collation, and what it has thrown. SQLite cannot fail a
     *     comparison, so the caller must fail the statement once that returns
     */
    public void defineOn(Connection connection, BiConsumer<String, Throwable> onCollationFailure) throws SQLException {
        for (Map.Entry<String, Declared> function : functions.entrySet()) {
            Declared declared = function.getValue();
            int flags = declared.isDeterministic ? Function.FLAG_DETERMINISTIC : 0;
            Function instance = declared.factory.get();
            Function.create(connection, function.getKey(), instance, SqlFunction.ANY_ARGUMENTS, flags);
        }
        for (Map.Entry<String, Order> collation : collations.entrySet()) {
            String name = collation.getKey();
            Comparator<String> order = collation.getValue().forConnection();
            Collation.create(connection, name, collationOf(name, order, onCollationFailure));
        }
    }

    private static Collation collationOf(
            String name, Comparator<String> order, BiConsumer<String, Throwable> onFailure) {
        return new Collation() {
            @Override
            protected int xCompare(String one, String other) {
                try {
                    return order.compare(one, other);
                } catch (Throwable thrown) {
                    onFailure.accept(name, thrown);
                    return one.compareTo(other);
                }
            }
        };
    }
}
