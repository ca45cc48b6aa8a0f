package dev.pando.testkit.machine;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Renders an object graph as text, so that values without {@code equals} can be compared and shown. Equal contents give
 * equal text: identity hash codes and transient fields are left out, and sets and maps are sorted.
 */
final class ValueText {
    private static final int MAX_DEPTH = 100;
    private static final int MAX_OBJECTS = 200_000;
    private static final int SHOWN_CHARS = 200;
    private static final int CONTEXT_CHARS = 60;
    private static final Pattern IDENTITY_HASH = Pattern.compile("@[0-9a-f]{4,8}\\b");

    /** The accessible fields of a class and its superclasses, by name. */
    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            List<Field> fields = new ArrayList<>();
            for (Class<?> each = type; each != null && !isOfJdk(each); each = each.getSuperclass()) {
                Arrays.stream(each.getDeclaredFields())
                        .filter(field -> !field.isSynthetic() && !Modifier.isTransient(field.getModifiers()))
                        .filter(Field::trySetAccessible)
                        .forEach(fields::add);
            }
            if (!type.isRecord()) {
                fields.sort(Comparator.comparing(Field::getName));
            }
            return fields;
        }
    };

    private final boolean keepsOrder;

    /** The objects from the root to the current one. */
    private final Set<Object> path = Collections.newSetFromMap(new IdentityHashMap<>());

    private int objects;

    private ValueText(boolean keepsOrder) {
        this.keepsOrder = keepsOrder;
    }

    /** Returns the text of a value, or null if the value is too large or cannot be traversed. */
    static @Nullable String of(@Nullable Object value) {
        return of(value, false);
    }

    /** @param keepsOrder whether sets and maps appear in iteration order */
    static @Nullable String of(@Nullable Object value, boolean keepsOrder) {
        try {
            return new ValueText(keepsOrder).render(value);
        } catch (RuntimeException e) {
            return null;
        }
    }

    /** Returns whether two values are equal or have the same contents. */
    static boolean areSame(@Nullable Object one, @Nullable Object other) {
        return Objects.equals(one, other) || Objects.equals(of(one), of(other));
    }

    /** Returns a short text for a message: the value's own, if its class provides a useful one. */
    static String show(Object value) {
        String own = value.toString();
        boolean isUseful = !(value instanceof CharSequence || value instanceof ByteBuffer)
                && !IDENTITY_HASH.matcher(own).find();
        return excerpt(isUseful ? own : Objects.requireNonNullElse(of(value), own), 0);
    }

    /** Returns "X on one side, but Y on the other", with long texts cut to the part where they begin to differ. */
    static String contrast(String one, String oneSide, String other, String otherSide) {
        int at = Arrays.mismatch(one.toCharArray(), other.toCharArray());
        int from = Math.max(one.length(), other.length()) <= SHOWN_CHARS ? 0 : Math.max(0, at - CONTEXT_CHARS);
        return excerpt(one, from) + " " + oneSide + ", but " + excerpt(other, from) + " " + otherSide;
    }

    private static String excerpt(String text, int from) {
        int to = Math.min(text.length(), from + SHOWN_CHARS);
        return (from > 0 ? "..." : "") + text.substring(from, to) + (to < text.length() ? "..." : "");
    }

    /** Returns the accessible fields of a class, static ones included, that are not transient. */
    static List<Field> fields(Class<?> type) {
        return FIELDS.get(type);
    }

    static @Nullable Object read(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("Cannot read " + field + ", although it was made accessible.", e);
        }
    }

    private String render(@Nullable Object value) {
        if (++objects > MAX_OBJECTS || path.size() > MAX_DEPTH) {
            throw new IllegalArgumentException("The value is too large to compare.");
        }
        if (value == null
                || value instanceof Number
                || value instanceof Boolean
                || value instanceof Character
                || value instanceof AtomicBoolean) {
            return String.valueOf(value);
        } else if (value instanceof CharSequence) {
            return "\"" + value + "\"";
        } else if (value instanceof Enum<?> constant) {
            return constant.name();
        } else if (value instanceof byte[] bytes) {
            return "0x" + HexFormat.of().formatHex(bytes);
        } else if (value instanceof ByteBuffer buffer) {
            byte[] bytes = new byte[buffer.remaining()];
            buffer.duplicate().get(bytes);
            return render(bytes);
        } else if (!path.add(value)) {
            return "(cycle)";
        }
        String text = renderComposite(value);
        path.remove(value);
        return text;
    }

    private String renderComposite(Object value) {
        List<String> parts = new ArrayList<>();
        Class<?> type = value.getClass();
        if (value instanceof Map<?, ?> map) {
            map.forEach((key, mapped) -> parts.add(render(key) + "=" + render(mapped)));
            return "{" + join(parts, false) + "}";
        } else if (value instanceof Collection<?> elements) {
            elements.forEach(element -> parts.add(render(element)));
            return "[" + join(parts, value instanceof List || value instanceof Deque) + "]";
        } else if (type.isArray()) {
            for (int i = 0; i < Array.getLength(value); i++) {
                parts.add(render(Array.get(value, i)));
            }
            return "[" + join(parts, true) + "]";
        } else if (value instanceof Map.Entry<?, ?> entry) {
            return render(entry.getKey()) + "=" + render(entry.getValue());
        } else if (value instanceof Optional<?> optional) {
            return "Optional[" + render(optional.orElse(null)) + "]";
        } else if (value instanceof AtomicReference<?> reference) {
            return render(reference.get());
        } else if (type.isHidden()) {
            return "(lambda)";
        }
        for (Field field : fields(type)) {
            if (!Modifier.isStatic(field.getModifiers())) {
                parts.add(field.getName() + "=" + render(read(field, value)));
            }
        }
        if (parts.isEmpty() && definesEquals(type)) { // a value whose fields are inaccessible, such as an Instant
            return IDENTITY_HASH.matcher(value.toString()).replaceAll("");
        }
        return type.getSimpleName() + "[" + join(parts, true) + "]";
    }

    private String join(List<String> parts, boolean isOrdered) {
        if (!isOrdered && !keepsOrder) {
            Collections.sort(parts);
        }
        return String.join(", ", parts);
    }

    private static boolean definesEquals(Class<?> type) {
        try {
            return type.getMethod("equals", Object.class).getDeclaringClass() != Object.class;
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException(type + " has no equals method.", e);
        }
    }

    static boolean isOfJdk(Class<?> type) {
        return type.getName().startsWith("java.");
    }
}
