package dev.pando.service.rows;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Encodes the keys of one table. Each starts with the table's name and a zero byte. Immutable. */
public final class KeyCodec<K> {
    /** The objects of one part of a key, such as a string and its array, without their content. */
    private static final int DECODED_PART_BYTES = 32;

    private final String table;
    private final Class<K> declared;
    private final KeyType type;
    private final List<KeyPart> parts;
    private final byte[] start;

    /** @throws IllegalArgumentException if a key cannot have that class */
    public KeyCodec(String table, Class<K> declared) {
        this(table, declared, KeyType.of(declared));
    }

    private KeyCodec(String table, Class<K> declared, KeyType type) {
        this.table = table;
        this.declared = declared;
        this.type = type;
        this.parts = type.scalars().map(KeyType.Scalar::part).toList();
        this.start = startOf(table);
    }

    List<KeyType.Scalar> scalars() {
        return type.scalars().toList();
    }

    /** See {@link KeyType#withTexts}. */
    KeyCodec<K> withTexts(List<Map<Enum<?>, String>> texts) {
        return new KeyCodec<>(table, declared, type.withTexts(texts.iterator()));
    }

    /** Returns the parts of a key that has passed {@link #checkParts}, without converting them. */
    List<Object> partsOf(byte[] key) {
        ByteBuffer in = ByteBuffer.wrap(key).position(start.length);
        List<Object> values = new ArrayList<>();
        parts.forEach(part -> values.add(part.read(in)));
        return values;
    }

    /** Returns the length of the key with which an entry of an index starts. */
    public int lengthOfKeyIn(byte[] entry) {
        ByteBuffer in = ByteBuffer.wrap(entry).position(start.length);
        parts.forEach(part -> part.read(in));
        return in.position();
    }

    /** Like {@link #encodeComponents}, but also accepts a whole key as the only element. */
    public byte[] encodeKeyOrComponents(List<Object> leading) {
        boolean isWhole = leading.size() == 1 && declared.isInstance(leading.get(0));
        return isWhole ? encode(declared.cast(leading.get(0))) : encodeComponents(leading);
    }

    public boolean includes(byte[] key) {
        return key.length >= start.length && Arrays.equals(key, 0, start.length, start, 0, start.length);
    }

    /** Returns the prefix of all the table's keys. */
    public byte[] start() {
        return start;
    }

    /** Returns the prefix of all keys of the table with that name. */
    public static byte[] startOf(String table) {
        return (table + '\0').getBytes(US_ASCII);
    }

    /** Returns the lowest bytes that are above all keys with a prefix. */
    public static byte[] endOf(byte[] prefix) {
        int length = prefix.length;
        while (prefix[length - 1] == (byte) 0xff) {
            length--;
        }
        byte[] end = Arrays.copyOf(prefix, length);
        end[length - 1]++;
        return end;
    }

    public byte[] encode(K key) {
        KeyBuffer out = new KeyBuffer(start);
        write(type, key, out, "key");
        return out.toArray();
    }

    /**
     * Like {@link #encodeComponents}, but if the keys are strings, returns the prefix of those that start with a text.
     */
    public byte[] encodePrefix(List<Object> leading) {
        byte[] prefix = encodeComponents(leading);
        boolean endsWithText = declared == String.class && !leading.isEmpty();
        return endsWithText ? withoutTerminator(prefix) : prefix;
    }

    /** Removes the zero byte that ends the last text, so that the prefix also matches longer texts. */
    private static byte[] withoutTerminator(byte[] prefix) {
        return Arrays.copyOf(prefix, prefix.length - 1);
    }

    /** Returns the prefix of the keys that start with some components. */
    public byte[] encodeComponents(List<Object> leading) {
        List<KeyType> components = type instanceof KeyType.Composite composite ? composite.components() : List.of(type);
        if (leading.size() > components.size()) {
            throw new IllegalArgumentException("The prefix or bound has " + leading.size()
                    + " components, but a key of table '" + table + "' has " + components.size() + ".");
        }
        KeyBuffer out = new KeyBuffer(start);
        for (int i = 0; i < leading.size(); i++) {
            write(components.get(i), leading.get(i), out, "prefix or bound, which starts at a key's first component,");
        }
        return out.toArray();
    }

    /** Returns the prefix of the keys that start with parts that a person has typed. A last text may be incomplete. */
    public byte[] encodeTypedPrefix(List<String> texts) {
        if (texts.size() > parts.size()) {
            throw new IllegalArgumentException("The prefix has " + texts.size() + " parts, but a key of table '" + table
                    + "' has " + parts.size() + ".");
        }
        KeyBuffer out = new KeyBuffer(start);
        for (int i = 0; i < texts.size(); i++) {
            parts.get(i).write(parse(i, texts.get(i)), out);
        }
        byte[] prefix = out.toArray();
        boolean endsWithText = !texts.isEmpty() && parts.get(texts.size() - 1) == KeyPart.TEXT;
        return endsWithText ? withoutTerminator(prefix) : prefix;
    }

    private Object parse(int position, String text) {
        try {
            return parts.get(position).parse(text);
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(
                    "Part " + (position + 1) + " of the prefix does not fit the keys of table '" + table
                            + "'. Write it as the table's rows show it.",
                    e);
        }
    }

    /** Estimates the heap that an encoded key takes once it is decoded. */
    public long decodedBytesOf(byte[] key) {
        return (long) DECODED_PART_BYTES * parts.size() + key.length - start.length;
    }

    public boolean startsWithInstant() {
        return parts.get(0) == KeyPart.INSTANT;
    }

    public Instant firstInstantOf(byte[] key) {
        checkParts(key);
        return (Instant) KeyPart.INSTANT.read(ByteBuffer.wrap(key).position(start.length));
    }

    private void write(KeyType component, @Nullable Object value, KeyBuffer out, String what) {
        try {
            component.write(value, out);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "The " + what + " does not fit table '" + table + "'. " + e.getMessage(), e);
        }
    }

    /** @throws IllegalStateException if a stored key has other parts than the declared class */
    public void checkParts(byte[] key) {
        ByteBuffer in = ByteBuffer.wrap(key).position(start.length);
        for (KeyPart part : parts) {
            if (!part.isNext(in)) {
                throw otherType();
            }
            part.read(in);
        }
        if (in.hasRemaining()) {
            throw otherType();
        }
    }

    private IllegalStateException otherType() {
        return new IllegalStateException(
                "Table '" + table + "' has keys of another type than " + declared.getSimpleName()
                        + ". The type of a key cannot change. Declare a table with a new name, and copy the rows to it.");
    }

    public boolean decodes(byte[] key) {
        try {
            K unused = decode(key);
            return true;
        } catch (IllegalStateException e) {
            return false;
        }
    }

    /** @throws IllegalStateException if the declared class cannot hold the key */
    @SuppressWarnings("unchecked") // Class.cast would reject a primitive class
    public K decode(byte[] key) {
        checkParts(key);
        try {
            return (K) type.read(ByteBuffer.wrap(key).position(start.length));
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new IllegalStateException(
                    "This release cannot decode a key of table '" + table + "': " + e.getMessage()
                            + " Pass over such rows with Scan.readable(), or remove them.",
                    e);
        }
    }
}
