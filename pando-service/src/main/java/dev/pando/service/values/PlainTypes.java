package dev.pando.service.values;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.ResolvedRecursiveType;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Converts Jackson's types back to those of reflection. A mapper applies its modules only to a type that it resolves
 * itself, so it would not recognize an {@code Optional} that another mapper has resolved.
 */
final class PlainTypes {
    private PlainTypes() {}

    static Type of(JavaType type) {
        if (type.isArrayType()) {
            return new ArrayOf(of(type.getContentType()));
        }
        List<JavaType> arguments = type.getBindings().getTypeParameters();
        if (arguments.isEmpty() || type instanceof ResolvedRecursiveType) {
            return type.getRawClass();
        }
        return new Generic(
                type.getRawClass(), arguments.stream().map(PlainTypes::of).toList());
    }

    private record ArrayOf(Type component) implements GenericArrayType {
        @Override
        public Type getGenericComponentType() {
            return component;
        }
    }

    private record Generic(Class<?> raw, List<Type> arguments) implements ParameterizedType {
        @Override
        public Type[] getActualTypeArguments() {
            return arguments.toArray(Type[]::new);
        }

        @Override
        public Type getRawType() {
            return raw;
        }

        @Override
        public @Nullable Type getOwnerType() {
            return raw.getDeclaringClass();
        }
    }
}
