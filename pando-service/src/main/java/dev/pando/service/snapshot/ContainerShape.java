package dev.pando.service.snapshot;

import com.fasterxml.jackson.databind.JavaType;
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
    static final String IS_A_VIEW = "is a view of another collection. Create the view where you use it.";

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
    public boolean isImmutable(Object value) {
        return Containers.isImmutable(value) || isCopiedForEachReference(value);
    }

    @Override
    public boolean isCopiedForEachReference(Object value) {
        boolean isOfJdk =
                Containers.isOfFactory(value) || value.getClass().getName().startsWith("java.util.Collections$Empty");
        return isOfJdk && Containers.keysOf(value).isEmpty();
    }

    @Override
    public boolean accepts(Object value) {
        return type.getRawClass().isInstance(value);
    }

    static boolean hasFixedSize(Object value) {
        return FIXED.matcher(value.getClass().getName()).matches();
    }

    @Override
    public Object copy(Object value, @Nullable Object initial, TrialRestore trial) throws IOException {
        String kind = kindOf(value);
        if (initial != null && Containers.isUnmodifiableView(initial)) {
            throw trial.cannotHold(IS_A_VIEW);
        }
        Object container = containerFor(kind, initial, trial);
        if (container == null
                || (kind.equals(LIKE_INITIAL) && !(isLike(value, initial) && canBeFilled(value.getClass())))) {
            String what = value.getClass().getName() + (comparatorOf(value) == null ? "" : " with a comparator");
            String remedy = canBeFilled(value.getClass())
                    ? "Create it in the initializer of a field. If a record or another collection holds it, wrap it in a class"
                            + " with such a field."
                    : "Use a standard collection with the same order. Handlers need no synchronization.";
            throw trial.cannotHold("holds a " + what + ", which a restore cannot create. " + remedy);
        }
        List<@Nullable Object> contents =
                new ArrayList<>(Containers.keysOf(value).size() * shapes.size());
        if (value instanceof Map<?, ?> map) {
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                contents.add(trial.copy(shapes.get(0), entry.getKey(), null));
                contents.add(trial.copy(shapes.get(1), entry.getValue(), null));
            }
        } else {
            for (Object element : (Collection<?>) value) {
                contents.add(trial.copy(shapes.get(0), element, null));
            }
        }
        Filling filling = new Filling(container, contents, trial.field);
        fill(kind, filling, trial);
        boolean isUnchanged = Containers.isOfFactory(value) && filling.hasContentsOf(value);
        return isUnchanged ? value : container;
    }

    @Override
    public void write(Object value, GraphWriter out) throws IOException {
        out.json.writeStartArray();
        out.json.writeString(kindOf(value));
        if (value instanceof Map<?, ?> map) {
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                out.write(shapes.get(0), entry.getKey());
                out.write(shapes.get(1), entry.getValue());
            }
        } else {
            for (Object element : (Collection<?>) value) {
                out.write(shapes.get(0), element);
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
                && Values.savedFieldsOf(container).isEmpty();
    }

    /** Returns the class of a container's comparator, or null if it has none. */
    private static @Nullable Class<?> comparatorOf(Object container) {
        Comparator<?> comparator = Containers.comparatorOf(container);
        return comparator == null ? null : comparator.getClass();
    }

    @Override
    public Object read(@Nullable Object initial, GraphReader in) throws IOException {
        String kind = in.readTag();
        Object container = containerFor(kind, initial, in);
        if (container == null) {
            throw in.mismatch("the field held another kind of collection (" + kind + ")");
        }
        fill(kind, new Filling(container, in.readRest(shapes), null), in);
        return container;
    }

    /** Returns the container to fill, or null if the field can have none of that kind. */
    private @Nullable Object containerFor(String kind, @Nullable Object initial, Restore restore) {
        boolean isReusable = initial != null
                && kind.equals(kindOf(initial))
                && (kind.equals(LIKE_INITIAL)
                        || (kind.equals(initial.getClass().getSimpleName())
                                && !initial.getClass().isMemberClass()));
        Object reused = isReusable ? restore.claim(Objects.requireNonNull(initial)) : null;
        Object container = reused == null ? create(kind) : reused;
        return container != null && accepts(container) ? container : null;
    }

    private static void fill(String kind, Filling filling, Restore restore) throws IOException {
        if (kind.equals(LIKE_INITIAL)) {
            restore.defer(filling); // a comparator or an overridden method may use other fields
        } else {
            restore.fill(filling);
        }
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
