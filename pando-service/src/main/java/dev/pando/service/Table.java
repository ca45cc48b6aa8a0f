package dev.pando.service;

import dev.pando.service.declarations.Declarations;
import dev.pando.service.rows.KeyCodec;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Declares a sorted map from keys to values, which a service with {@link Tables} stores. A table holds no data itself,
 * so keep it in a constant. Handlers use it through their {@link Transaction}. Immutable.
 *
 * <pre>{@code
 * static final Table<String, Card> CARDS = Table.of("cards", String.class, Card.class);
 * }</pre>
 *
 * @param <K> the type of keys
 * @param <V> the type of values
 * @apiNote Application API.
 */
public final class Table<K, V> {
    private final String name;
    private final KeyCodec<K> keys;
    private final Class<V> valueType;

    private Table(String name, KeyCodec<K> keys, Class<V> valueType) {
        this.name = name;
        this.keys = keys;
        this.valueType = valueType;
    }

    /**
     * @param name identifies the table's rows, so it must never change. It has 1 to 100 ASCII letters, digits, dots,
     *     hyphens and underscores
     * @param keyType a string, a number, a boolean, an enum, a {@code UUID}, an {@code Instant}, a {@code LocalDate}, a
     *     {@code LocalDateTime}, or a record or Kotlin data class of those. Keys have their natural order, except that
     *     an enum sorts by its name. A record sorts by its first component, then by its second, and so on
     * @param valueType a record, or another class that the service's mapper can write and read as JSON
     * @throws IllegalArgumentException if the name or a type is not allowed
     */
    public static <K, V> Table<K, V> of(String name, Class<K> keyType, Class<V> valueType) {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(keyType, "keyType");
        Objects.requireNonNull(valueType, "valueType");
        try {
            Declarations.checkName(name);
            if (valueType == Object.class || valueType.getTypeParameters().length > 0) {
                throw new IllegalArgumentException("The class " + valueType.getSimpleName() + " does not state the type"
                        + " of its content. Put it in a record, such as record Tags(List<String> tags).");
            }
            return new Table<>(name, new KeyCodec<>(name, keyType), valueType);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("Cannot declare table '" + name + "'. " + e.getMessage(), e);
        }
    }

    public String name() {
        return name;
    }

    /**
     * Declares an index, by which a scan finds rows in the order of another key.
     *
     * @param name follows the rules for a table's name
     * @param keyType any type that a table's key can have
     * @param key returns a value's index key, or null to leave its row out. It must depend only on that value.
     *     Every member calls it for each row when it starts, and for each row that is written
     * @throws IllegalArgumentException if the name or the type is not allowed
     */
    @SuppressWarnings("unchecked") // the function returns only keys of that type
    public <I> Index<K, V> index(String name, Class<I> keyType, Function<? super V, ? extends @Nullable I> key) {
        Objects.requireNonNull(keyType, "keyType");
        Objects.requireNonNull(key, "key");
        try {
            Declarations.checkName(Objects.requireNonNull(name, "name"));
            String storedName = this.name + "@" + name;
            return new Index<>(
                    this, storedName, new KeyCodec<>(storedName, (Class<Object>) keyType), key, /* isUnique= */ false);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "Cannot declare index '" + name + "' of " + this + ". " + e.getMessage(), e);
        }
    }

    KeyCodec<K> keys() {
        return keys;
    }

    Class<V> valueType() {
        return valueType;
    }

    @Override
    public String toString() {
        return "table '" + name + "'";
    }
}
