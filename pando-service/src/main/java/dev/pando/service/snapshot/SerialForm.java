package dev.pando.service.snapshot;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.Serializable;
import java.lang.invoke.SerializedLambda;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The inside of one of the JDK's objects, such as a composed comparator or an unmodifiable view. The JDK closes their
 * fields to reflection, but lists them for serialization. Nothing is ever deserialized.
 */
final class SerialForm {
    /** The object's class and primitive fields, with a number in place of each part. */
    final byte[] bytes;

    /** The objects that it refers to directly. */
    final List<@Nullable Object> parts;

    private SerialForm(byte[] bytes, List<@Nullable Object> parts) {
        this.bytes = bytes;
        this.parts = parts;
    }

    /** Returns null if the object is not serializable. */
    static @Nullable SerialForm of(Object value) {
        if (!(value instanceof Serializable)) {
            return null;
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        List<@Nullable Object> parts = new ArrayList<>();
        try (ObjectOutputStream out = new PartCollector(bytes, parts)) {
            out.writeObject(value);
        } catch (IOException e) {
            return null;
        }
        return new SerialForm(bytes.toByteArray(), parts);
    }

    private static final class PartCollector extends ObjectOutputStream {
        private final List<@Nullable Object> parts;
        private boolean isInside;

        PartCollector(OutputStream out, List<@Nullable Object> parts) throws IOException {
            super(out);
            this.parts = parts;
            enableReplaceObject(true);
        }

        @Override
        protected Object replaceObject(Object object) {
            if (isInside) {
                parts.add(object);
                return Integer.toString(parts.size());
            }
            isInside = true;
            if (object instanceof SerializedLambda lambda) {
                for (int i = 0; i < lambda.getCapturedArgCount(); i++) {
                    parts.add(lambda.getCapturedArg(i));
                }
                return lambda.getImplClass() + "." + lambda.getImplMethodName();
            }
            return object;
        }
    }
}
