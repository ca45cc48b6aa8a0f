package dev.pando.service.values;

import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.databind.JsonMappingException;
import org.jspecify.annotations.Nullable;

/** Names a place in JSON, as in {@code lines[2].item}. The root has the empty path. Stateless. */
final class FieldPaths {
    private FieldPaths() {}

    static String of(JsonMappingException failure) {
        String path = "";
        for (JsonMappingException.Reference step : failure.getPath()) {
            path = join(path, stepOf(step.getFieldName(), step.getIndex()));
        }
        return path;
    }

    static String of(@Nullable JsonStreamContext context) {
        if (context == null || context.inRoot()) {
            return "";
        }
        return join(
                of(context.getParent()),
                stepOf(context.getCurrentName(), context.inArray() ? context.getCurrentIndex() : -1));
    }

    private static String stepOf(@Nullable String field, int index) {
        if (field != null) {
            return field;
        }
        return index < 0 ? "" : "[" + index + "]";
    }

    static String join(String outer, String inner) {
        return outer.isEmpty() || inner.isEmpty() || inner.startsWith("[") ? outer + inner : outer + "." + inner;
    }
}
