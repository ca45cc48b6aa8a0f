package dev.pando.service.snapshot;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import dev.pando.service.values.Property;
import dev.pando.service.values.Types;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A collection or a map, written as {@code [KIND, ELEMENT...]} or {@code [KIND, KEY, VALUE...]}. The kind is one of the
 * JDK's classes, or states that the container is like its initial value.
 */
final class ContainerShape implements Shape {
    /** The kind of a container that only the application's constructor can create, such as one with a comparator. */
    private static final String LIKE_INITIAL = "initial";

    @SuppressWarnings("JdkObsolete") // the application has chosen the class
    private static final Map<String, Supplier<Object>> KINDS = Map.ofEntries(
            Map.entry("ArrayDeque", ArrayDeque::new),
            Map.entry("ArrayList", ArrayList::new),
            Map.entry("ConcurrentHashMap", ConcurrentHashMap::new),
            Map.entry("HashMap", HashMap::new),
            Map.entry("HashSet", HashSet::new),
            Map.entry("LinkedHashMap", LinkedHashMap::new),
            Map.entry("LinkedHashSet", LinkedHashSet::new),
            Map.entry("LinkedList", LinkedList::new),
            Map.entry("PriorityQueue", PriorityQueue::new),
            Map.entry("TreeMap", TreeMap::new),
            Map.entry("TreeSet", TreeSet::new));

    /** The classes whose instances never grow or shrink, and which any container of the same order can replace. */
    private static final Pattern FIXED = Pattern.compile("java\\.util\\.(ImmutableCollections\\$.*|Arrays\\$ArrayList"
            + "|Collections\\$(Empty|Singleton|Copies|Unmodifiable)(List|RandomAccessList|Set|Map))"
            + "|kotlin\\.collections\\.Empty(List|Set|Map)");

    /** The kind of each class, if it has no comparator. */
    private static final ClassValue<String> KIND_OF = new ClassValue<>() {
        @Override
        protected String computeValue(Class<?> type) {
            if (Types.isOfJdk(type) && !type.isMemberClass() && KINDS.containsKey(type.getSimpleName())) {
                return type.getSimpleName();
            } else if (EnumSet.class.isAssignableFrom(type)) {
                return "EnumSet";
            } else if (type == EnumMap.class) {
                return "EnumMap";
            } else if (!FIXED.matcher(type.getName()).matches()) {
                return LIKE_INITIAL;
            } else if (Map.class.isAssignableFrom(type)) {
                return "LinkedHashMap";
            }
            return Set.class.isAssignableFrom(type) ? "LinkedHashSet" : "ArrayList";
        }
    };

    private final JavaType type;

    /** The shape of the elements, or those of the keys and the values. */
    private final List<Shape> shapes;

    ContainerShape(JavaType type, List<Shape> shapes) {
        this.type = type;
        this.shapes = shapes;
    }

    @Override
    public boolean hasIdentity() {
        return true;
    }

    @Override
    public boolean isConstant(Object value) {
        String name = value.getClass().getName();
        return name.startsWith("java.util.ImmutableCollections$") || name.startsWith("java.util.Collections$Empty");
    }

    @Override
    public void write(Object value, @Nullable Object initial, GraphWriter out) throws IOException {
        String kind = kindOf(value);
        if (initial != null && initial.getClass().getName().startsWith("java.util.Collections$Unmodifiable")) {
            throw out.cannotHold("is a view of another collection. Create the view where you use it.");
        }
        if (kind.equals(LIKE_INITIAL) && !(isLike(value, initial) && canBeFilled(value.getClass()))) {
            String what = value.getClass().getName() + (comparatorOf(value) == null ? "" : " with a comparator");
            throw out.cannotHold("holds a " + what + ", which a restore cannot create. Use a standard collection in"
                    + " its natural order, or create this one in the initializer of its own field.");
        }
        out.json.writeStartArray();
        out.json.writeString(kind);
        if (value instanceof Map<?, ?> map) {
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                out.write(shapes.get(0), entry.getKey(), null);
                out.write(shapes.get(1), entry.getValue(), null);
            }
        } else {
            for (Object element : (Collection<?>) value) {
                out.write(shapes.get(0), element, null);
            }
        }
        out.json.writeEndArray();
    }

    private static String kindOf(Object container) {
        return comparatorOf(container) == null ? KIND_OF.get(container.getClass()) : LIKE_INITIAL;
    }

    private static boolean isLike(Object value, @Nullable Object initial) {
        return initial != null
                && initial.getClass() == value.getClass()
                && Objects.equals(comparatorOf(initial), comparatorOf(value));
    }

    /** Rules out views, the immutable containers of libraries, and subclasses that have fields of their own. */
    private static boolean canBeFilled(Class<?> container) {
        if (Types.isOfJdk(container)) {
            return container.getEnclosingClass() == null && container != IdentityHashMap.class;
        }
        Class<?> parent = container.getSuperclass();
        return !KIND_OF.get(parent).equals(LIKE_INITIAL)
                && Property.allOf(TypeFactory.defaultInstance().constructType(container))
                        .isEmpty();
    }

    /** Returns the class of a container's comparator, or null if it has none. */
    private static @Nullable Class<?> comparatorOf(Object container) {
        Comparator<?> comparator = null;
        if (container instanceof SortedMap<?, ?> map) {
            comparator = map.comparator();
        } else if (container instanceof SortedSet<?> set) {
            comparator = set.comparator();
        } else if (container instanceof PriorityQueue<?> queue) {
            comparator = queue.comparator();
        }
        return comparator == null ? null : comparator.getClass();
    }

    @Override
    public Object read(@Nullable Object initial, GraphReader in) throws IOException {
        String kind = in.readTag();
        boolean isReusable = initial != null
                && kind.equals(kindOf(initial))
                && (kind.equals(LIKE_INITIAL) || kind.equals(initial.getClass().getSimpleName()));
        Object reused = isReusable ? in.claim(Objects.requireNonNull(initial)) : null;
        Object container = reused == null ? create(kind) : reused;
        if (container == null || !type.getRawClass().isInstance(container)) {
            throw in.mismatch("the field held another kind of collection (" + kind + ")");
        }
        Filling filling = new Filling(container, in.readRest(shapes));
        if (kind.equals(LIKE_INITIAL)) {
            in.defer(filling); // a comparator or an overridden method may use other fields
        } else {
            in.fill(List.of(filling));
        }
        return container;
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // the elements of these two classes are enums
    private @Nullable Object create(String kind) {
        if (kind.equals("EnumSet")) {
            return EnumSet.noneOf((Class) type.getContentType().getRawClass());
        } else if (kind.equals("EnumMap")) {
            return new EnumMap(type.getKeyType().getRawClass());
        }
        Supplier<Object> factory = KINDS.get(kind);
        return factory == null ? null : factory.get();
    }
}
