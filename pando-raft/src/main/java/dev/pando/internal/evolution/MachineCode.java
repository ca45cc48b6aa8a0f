package dev.pando.internal.evolution;

import dev.pando.Codec;
import dev.pando.internal.argument.ForwardingCodec;
import dev.pando.internal.format.Checksums;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * When two members return different JSON for one command, either their states have diverged or their code differs. This
 * class identifies the code, with two checksums that the members exchange.
 *
 * <p>{@link #build} covers the class files. One build may contain two encodings and choose between them with a flag, so
 * {@link #settings} covers the fields of the new state machine instance and of its result codec. The fields are read by
 * reflection, so no code of the application runs. Thread-safe once it is built.
 */
public final class MachineCode {
    /** Stands for a build or settings that cannot be identified. It matches nothing, not even itself. */
    public static final long UNKNOWN = 0;

    /** Reaches the fields of an instance, and those of the objects that it holds. */
    private static final int DEPTH = 2;

    /** The packages whose fields are not read. They hold no settings, or only ones that {@link ResultFormat} covers. */
    private static final List<String> LIBRARIES =
            List.of("java.", "jdk.", "sun.", "org.rocksdb.", "dev.pando.rocksdb.", "dev.pando.json.");

    private final Class<?> type;
    private final long settings;
    private boolean hasUnknownSettings;

    /** @param machine an instance that its factory has just returned */
    public MachineCode(Object machine, Codec<?> results) {
        Codec<?> codec = ForwardingCodec.unwrap(results);
        Class<?> machineClass = machine.getClass();
        // A hidden class, such as a lambda's, has no class file, so the class that defines it is used instead.
        this.type = machineClass.isHidden() ? machineClass.getNestHost() : machineClass;
        long machineSettings = ofValue(machine, DEPTH);
        long codecSettings = ofValue(codec, DEPTH);
        this.settings = Checksums.extend(machineSettings, codecSettings);
        if (codec.getClass().getPackageName().equals("dev.pando.json")) {
            // Cache the checksum now, because an upgrade may replace the files while this process still runs.
            long unused = BuildFingerprint.of(type);
        }
    }

    /** Returns a checksum of the state machine's class and build. The first call in a process reads the class path. */
    public long build() {
        return BuildFingerprint.of(type);
    }

    /** Returns a checksum of the flags, integers, strings, enum constants and classes in fields, or {@link #UNKNOWN}. */
    public long settings() {
        return hasUnknownSettings ? UNKNOWN : settings;
    }

    /**
     * Returns a checksum of a value and of {@code depth} levels of its fields. Sets {@link #hasUnknownSettings} if a
     * part cannot be identified.
     */
    private long ofValue(@Nullable Object value, int depth) {
        if (value == null) {
            return 0;
        }
        if (value instanceof Boolean || value instanceof Integer || value instanceof String) {
            return value.hashCode();
        }
        if (value instanceof Enum<?> constant) {
            return constant.name().hashCode();
        }
        if (value.getClass().isHidden()) { // a lambda has no name that another process shares
            hasUnknownSettings = true;
            return 0;
        }
        long name = value.getClass().getName().hashCode();
        if (depth == 0) {
            return name;
        }
        long fields = ofFields(value, depth - 1);
        return Checksums.extend(name, fields);
    }

    private long ofFields(Object owner, int depth) {
        long sum = 0;
        try {
            for (Field field : fieldsOf(owner.getClass())) {
                field.setAccessible(true);
                long content = ofValue(field.get(owner), depth);
                sum += Checksums.extend(field.getName().hashCode(), content);
            }
        } catch (IllegalAccessException | LinkageError | RuntimeException e) { // such as a module that is not open
            hasUnknownSettings = true;
        }
        return sum;
    }

    private static List<Field> fieldsOf(Class<?> owner) {
        return Stream.<Class<?>>iterate(owner, MachineCode::mayHaveSettings, Class::getSuperclass)
                .flatMap(declaring -> Stream.of(declaring.getDeclaredFields()))
                .filter(field -> !Modifier.isStatic(field.getModifiers()))
                .toList();
    }

    private static boolean mayHaveSettings(Class<?> owner) {
        return LIBRARIES.stream().noneMatch(owner.getName()::startsWith);
    }
}
