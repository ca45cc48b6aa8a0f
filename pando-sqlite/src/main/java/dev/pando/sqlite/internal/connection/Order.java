package dev.pando.sqlite.internal.connection;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Comparator;
import java.util.Objects;
import java.util.function.Supplier;
import org.sqlite.Collation;

/** The sort order of a declared collation. Immutable. */
public sealed interface Order {
    /** Returns a comparator for one connection. */
    Comparator<String> forConnection();

    /** An order whose comparator all connections share. */
    record Shared(Comparator<String> comparator) implements Order {
        public Shared {
            Objects.requireNonNull(comparator, "order");
        }

        @Override
        public Comparator<String> forConnection() {
            return comparator;
        }
    }

    /**
     * An order that a {@link Collation} implements. SQLite must not call that directly, because it would continue a
     * write after a failed comparison. Its method is protected, so only reflection can call it.
     */
    record OfCollation(Supplier<? extends Collation> factory) implements Order {
        @Override
        public Comparator<String> forConnection() {
            Collation collation = Objects.requireNonNull(factory.get(), "The factory of a collation returned null.");
            Method compare = comparisonOf(collation.getClass());
            boolean isAccessible = compare.trySetAccessible();
            if (!isAccessible) {
                Class<?> owner = compare.getDeclaringClass();
                throw new IllegalArgumentException("Pando cannot call " + owner.getName() + ". Add 'opens "
                        + owner.getPackageName() + ";' to its module, or declare the collation with a Comparator.");
            }
            return (one, other) -> call(compare, collation, one, other);
        }

        private static Method comparisonOf(Class<?> type) {
            try {
                return type.getDeclaredMethod("xCompare", String.class, String.class);
            } catch (NoSuchMethodException e) {
                return comparisonOf(Objects.requireNonNull(type.getSuperclass()));
            }
        }

        private static int call(Method compare, Collation collation, String one, String other) {
            try {
                return (Integer) compare.invoke(collation, one, other);
            } catch (InvocationTargetException e) {
                Throwable thrown = e.getTargetException();
                throw thrown instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(thrown);
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
