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
 * Identifies the code that produces a state machine's results. One build may contain two encodings and choose between
 * them with a flag, so the settings of the new instance and its codec are identified too. Calls no code of the
 * application. Thread-safe once it is built.
 */
public final class MachineCode {
    /** Stands for a build or settings that cannot be identified. It matches nothing, not even itself. */
    public static final long UNKNOWN = 0;

    /** Reaches the fields of an instance, and those of the objects that it holds. */
    private static final int DEPTH = 2;

    /** Packages whose fields hold no settings, or none that {@link ResultFormat} lacks. */
    private static final List<String> LIBRARIES =
            List.of("java.", "jdk.", "sun.", "org.rocksdb.", "dev.pando.rocksdb.", "dev.pando.json.");

    private final Class<?> type;
    private final long settings;
    private boolean hasUnknownSettings;

    /** @param machine an instance that its factory has just returned */
    public MachineCode(Object machine, Codec<?> results) {
        Codec<?> codec = ForwardingCodec.unwrap(results);
        this.type = machine.getClass().isHidden() ? machine.getClass().getNestHost() : machine.getClass();
        this.settings = Checksums.extend(ofValue(machine, DEPTH), ofValue(codec, DEPTH));
        if (codec.getClass().getPackageName().equals("dev.pando.json")) {
            long unused = BuildFingerprint.of(type); // now, because an upgrade may replace the files before a restart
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
        return depth == 0 ? name : Checksums.extend(name, ofFields(value, depth - 1));
    }

    private long ofFields(Object owner, int depth) {
        long sum = 0;
        try {
            for (Field field : fieldsOf(owner.getClass())) {
                field.setAccessible(true);
                sum += Checksums.extend(field.getName().hashCode(), ofValue(field.get(owner), depth));
            }
        } catch (IllegalAccessException | LinkageError | RuntimeException e) { // such as a module that is not open
            hasUnknownSettings = true;
        }
        return sum;
    }

    private static List<Field> fieldsOf(Class<?> owner) {
        return Stream.<Class<?>>iterate(owner, MachineCode::mayHaveSettings, Class::getSuperclass)
                .flatMap(each -> Stream.of(each.getDeclaredFields()))
                .filter(field -> !Modifier.isStatic(field.getModifiers()))
                .toList();
    }

    private static boolean mayHaveSettings(Class<?> owner) {
        return LIBRARIES.stream().noneMatch(owner.getName()::startsWith);
    }
}
