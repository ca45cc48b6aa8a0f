package dev.pando.service.values;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.std.ContainerDeserializerBase;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.type.CollectionType;
import com.fasterxml.jackson.databind.type.MapType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Supplier;

/**
 * Makes a mapper decode what was encoded: sets and maps keep their order, and a Kotlin {@code object} is its one
 * instance. A sorted collection can be decoded only in its natural order, so another order is an error.
 *
 * <p>A {@code Queue} arrives in the order of its iterator. A field that is declared as {@code Collection}, {@code
 * List}, {@code Set} or {@code Map} comes back as a plain collection of that type.
 */
@SuppressWarnings("serial") // Jackson's classes are serializable, but these are never serialized
final class ExactDecoding extends SimpleModule {
    /** The attribute of a reader that sorts such a collection instead, because the log may already hold it. */
    static final String MAY_REORDER = "pando-may-reorder";

    ExactDecoding() {
        super("pando-exact-decoding");
        addValueInstantiator(HashSet.class, instantiator(HashSet.class, LinkedHashSet::new));
        addValueInstantiator(HashMap.class, instantiator(HashMap.class, LinkedHashMap::new));
        setDeserializerModifier(new Wrapping());
    }

    private static ValueInstantiator instantiator(Class<?> type, Supplier<Object> factory) {
        return new ValueInstantiator.Base(type) {
            @Override
            public boolean canCreateUsingDefault() {
                return true;
            }

            @Override
            public Object createUsingDefault(DeserializationContext context) {
                return factory.get();
            }
        };
    }

    static boolean isSorted(Class<?> type) {
        return Types.isOfJdk(type)
                && (SortedMap.class.isAssignableFrom(type)
                        || SortedSet.class.isAssignableFrom(type)
                        || type == PriorityQueue.class);
    }

    private static final class Wrapping extends BeanDeserializerModifier {
        @Override
        public JsonDeserializer<?> modifyDeserializer(
                DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> usual) {
            Object instance = Types.singletonOf(bean.getBeanClass());
            return instance == null ? usual : new Singleton(usual, instance);
        }

        @Override
        public JsonDeserializer<?> modifyCollectionDeserializer(
                DeserializationConfig config, CollectionType type, BeanDescription bean, JsonDeserializer<?> usual) {
            return checked(type, usual);
        }

        @Override
        public JsonDeserializer<?> modifyMapDeserializer(
                DeserializationConfig config, MapType type, BeanDescription bean, JsonDeserializer<?> usual) {
            return checked(type, usual);
        }

        private static JsonDeserializer<?> checked(JavaType type, JsonDeserializer<?> usual) {
            return isSorted(type.getRawClass()) && usual instanceof ContainerDeserializerBase
                    ? new OrderCheck(usual)
                    : usual;
        }
    }

    private static final class Singleton extends DelegatingDeserializer {
        private final Object instance;

        Singleton(JsonDeserializer<?> usual, Object instance) {
            super(usual);
            this.instance = instance;
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> usual) {
            return new Singleton(usual, instance);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
            super.deserialize(in, context);
            return instance;
        }
    }

    private static final class OrderCheck extends DelegatingDeserializer {
        OrderCheck(JsonDeserializer<?> usual) {
            super(usual);
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> usual) {
            return new OrderCheck(usual);
        }

        @Override
        @SuppressWarnings("unchecked") // both containers have the declared element types
        public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
            ValueInstantiator creators = ((ContainerDeserializerBase<?>) getDelegatee()).getValueInstantiator();
            if (context.getAttribute(MAY_REORDER) != null || creators == null || !creators.canCreateUsingDefault()) {
                return super.deserialize(in, context);
            }
            Object sorted = creators.createUsingDefault(context);
            if (sorted instanceof Map<?, ?> map) {
                Map<Object, Object> written = new LinkedHashMap<>();
                super.deserialize(in, context, written);
                fill(() -> ((Map<Object, Object>) map).putAll(written), written.keySet(), map.keySet(), in);
            } else {
                Collection<Object> elements = (Collection<Object>) sorted;
                List<Object> written = new ArrayList<>();
                super.deserialize(in, context, written);
                fill(() -> elements.addAll(written), written, elements, in);
            }
            return sorted;
        }

        private void fill(Runnable filling, Collection<?> written, Collection<?> sorted, JsonParser in)
                throws LostOrderException {
            try {
                filling.run();
            } catch (ClassCastException | NullPointerException e) { // the elements have no natural order
                throw new LostOrderException(in, handledType());
            }
            if (!Arrays.equals(written.toArray(), sorted.toArray())) {
                throw new LostOrderException(in, handledType());
            }
        }
    }

    /** A sorted collection was encoded in the order of a comparator. */
    static final class LostOrderException extends JsonMappingException {
        LostOrderException(JsonParser in, Class<?> type) {
            super(
                    in,
                    "A " + type.getSimpleName()
                            + " would lose its order, because JSON holds no comparator. Declare it as "
                            + (Map.class.isAssignableFrom(type) ? "a Map or a List" : "a List or a Set")
                            + ", which keep any order.");
        }
    }
}
