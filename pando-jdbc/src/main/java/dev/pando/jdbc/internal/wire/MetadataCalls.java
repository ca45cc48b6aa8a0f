package dev.pando.jdbc.internal.wire;

import dev.pando.sqlite.internal.jdbc.Backend;
import java.io.IOException;
import java.lang.reflect.Method;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Encodes a call of a method of {@link DatabaseMetaData} that returns rows, as its name and arguments. Stateless. */
public final class MetadataCalls {
    private static final int MAX_ARGUMENTS = 6;

    private MetadataCalls() {}

    /** Writes each argument as a flag that it is not null, and a row of its elements or of itself. */
    public static void put(Backend.MetadataCall call, ValueWriter out) throws IOException {
        out.putText(call.method().getName());
        out.putInt(call.arguments().size());
        for (Object argument : call.arguments()) {
            out.putFlag(argument != null);
            if (argument != null) {
                out.putRow(elementsOf(argument));
            }
        }
    }

    private static List<? extends @Nullable Object> elementsOf(Object argument) {
        return switch (argument) {
            case String[] texts -> Arrays.asList(texts);
            case int[] numbers -> IntStream.of(numbers).asLongStream().boxed().toList();
            case Integer number -> List.of(number.longValue());
            case Boolean flag -> List.of(flag ? 1L : 0L);
            default -> List.of(argument);
        };
    }

    public static Backend.MetadataCall read(ValueReader in) throws IOException {
        Method method = methodOf(in.text(), in.count(MAX_ARGUMENTS));
        List<@Nullable Object> arguments = new ArrayList<>();
        for (Class<?> type : method.getParameterTypes()) {
            boolean isPresent = in.flag();
            arguments.add(isPresent ? argumentOf(type, Fields.parameters(in)) : null);
        }
        return new Backend.MetadataCall(method, arguments);
    }

    private static Method methodOf(String name, int parameters) throws IOException {
        return Stream.of(DatabaseMetaData.class.getMethods())
                .filter(method -> method.getReturnType() == ResultSet.class)
                .filter(method -> method.getName().equals(name) && method.getParameterCount() == parameters)
                .findAny()
                .orElseThrow(() -> new IOException("The request names no method of the database's metadata."));
    }

    private static Object argumentOf(Class<?> type, List<@Nullable Object> elements) throws IOException {
        if (type == String[].class && elements.stream().allMatch(text -> text == null || text instanceof String)) {
            return elements.toArray(String[]::new);
        }
        if (type == int[].class && elements.stream().allMatch(Long.class::isInstance)) {
            return elements.stream()
                    .map(Long.class::cast)
                    .mapToInt(Long::intValue)
                    .toArray();
        }
        Object only = elements.size() == 1 ? elements.getFirst() : null;
        return switch (only) {
            case String text when type == String.class -> text;
            case Long number when type == int.class -> Integer.valueOf(number.intValue());
            case Long number when type == boolean.class -> Boolean.valueOf(number != 0);
            case null, default -> throw new IOException("An argument is no " + type.getSimpleName() + ".");
        };
    }
}
