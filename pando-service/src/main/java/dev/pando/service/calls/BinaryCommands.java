package dev.pando.service.calls;

import dev.pando.service.Command;
import dev.pando.service.declarations.RequestType;
import dev.pando.service.store.SharedStore;
import dev.pando.service.tools.Frame;
import java.lang.reflect.Constructor;
import java.nio.ByteBuffer;

/** Decodes the commands that a {@link SharedStore} sends without JSON. Thread-safe. */
final class BinaryCommands {
    private static final ClassValue<Constructor<?>> READERS = new ClassValue<>() {
        @Override
        protected Constructor<?> computeValue(Class<?> type) {
            try {
                return type.getConstructor(ByteBuffer.class);
            } catch (NoSuchMethodException e) {
                throw new IllegalStateException(type + " needs a constructor that takes a ByteBuffer.", e);
            }
        }
    };

    private BinaryCommands() {}

    static Command<?> decode(RequestType type, ByteBuffer body) {
        if (!SharedStore.BinaryRequest.class.isAssignableFrom(type.type())) {
            throw Frame.malformed();
        }
        try {
            return (Command<?>) READERS.get(type.type()).newInstance(body);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("The " + type + " is malformed.", e);
        }
    }
}
