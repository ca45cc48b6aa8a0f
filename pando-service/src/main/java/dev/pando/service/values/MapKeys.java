package dev.pando.service.values;

import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.ser.PropertyWriter;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import com.fasterxml.jackson.databind.ser.std.StdKeySerializers;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds a map whose keys would be garbled by JSON. Jackson writes a key with {@code toString}, and reads it by passing
 * that text to the key's constructor: {@code Choice[name=tea]} would become the name of a choice. Stateless.
 */
public final class MapKeys {
    private MapKeys() {}

    /** Returns the class of such keys, or null if a type has none. */
    public static @Nullable Class<?> findGarbled(JsonType json) {
        SerializerProvider serializers = json.mapper().getSerializerProviderInstance();
        Set<JavaType> visited = new HashSet<>();
        Deque<JavaType> open = new ArrayDeque<>(List.of(json.type()));
        while (!open.isEmpty() && visited.size() < RowShape.MAX_PARTS) {
            JavaType type = open.remove();
            boolean isNew = visited.add(type);
            try {
                if (isNew
                        && type.isMapLikeType()
                        && isGarbled(type.getKeyType(), serializers)
                        && !hasOwnParser(type.getKeyType(), json.mapper())) {
                    return type.getKeyType().getRawClass();
                }
                if (isNew) {
                    addParts(type, serializers, open);
                }
            } catch (JsonMappingException e) {
                // The declaration has checked the type, so only a property's own serializer writes this part.
            }
        }
        return null;
    }

    private static void addParts(JavaType type, SerializerProvider serializers, Deque<JavaType> parts)
            throws JsonMappingException {
        if (type.hasContentType()) {
            parts.add(type.getContentType());
            return;
        }
        if (Types.isOfJdk(type.getRawClass())) {
            return;
        }
        parts.addAll(type.getBindings().getTypeParameters());
        Types.casesOf(type.getRawClass())
                .filter(found -> !type.hasRawClass(found))
                .forEach(found -> parts.add(serializers.constructType(found)));
        JsonSerializer<?> writer = serializers.findValueSerializer(type);
        if (writer instanceof BeanSerializerBase) {
            for (Iterator<PropertyWriter> all = writer.properties(); all.hasNext(); ) {
                PropertyWriter property = all.next();
                JsonDeserialize reading = property.getAnnotation(JsonDeserialize.class);
                boolean parsesKeys = reading != null && reading.keyUsing() != KeyDeserializer.None.class;
                if (property.getAnnotation(JsonSerialize.class) == null && !parsesKeys) {
                    parts.add(property.getType());
                }
            }
        }
    }

    private static boolean isGarbled(JavaType key, SerializerProvider serializers) throws JsonMappingException {
        Class<?> type = key.getRawClass();
        if (Types.isOfJdk(type) || Modifier.isAbstract(type.getModifiers())) {
            return false;
        }
        JsonSerializer<?> writer = serializers.findKeySerializer(key, null);
        return writer instanceof StdKeySerializers.Default && !hasOwnText(type);
    }

    private static boolean hasOwnParser(JavaType key, ObjectMapper mapper) {
        DeserializationContext context = ((DefaultDeserializationContext) mapper.getDeserializationContext())
                .createDummyInstance(mapper.getDeserializationConfig());
        try {
            return Types.isOfApplication(context.findKeyDeserializer(key, null));
        } catch (JsonMappingException e) {
            return false;
        }
    }

    /** Returns whether the application wrote the class's {@code toString}. A record's generated one is final. */
    private static boolean hasOwnText(Class<?> type) {
        try {
            Method text = type.getMethod("toString");
            return type.isRecord() ? !Modifier.isFinal(text.getModifiers()) : text.getDeclaringClass() != Object.class;
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException(type + " lacks toString().", e);
        }
    }
}
