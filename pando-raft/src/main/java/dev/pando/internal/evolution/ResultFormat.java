package dev.pando.internal.evolution;

import dev.pando.Codec;
import dev.pando.MachineType;
import dev.pando.internal.argument.ForwardingCodec;
import dev.pando.internal.format.Checksums;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;

/**
 * Describes how a state machine's results are encoded. Members compare checksums of their encoded results to detect
 * divergence. During an upgrade, two members may encode the same result differently, so they compare their formats too.
 * Immutable.
 *
 * @param id a checksum that differs between members whose codec or declared version differs; 0 if nothing sets the
 *     codec apart
 * @param isClosed whether members with this id always encode equal results with the same JSON fields
 */
public record ResultFormat(long id, Kind kind, boolean isClosed) {
    /** The format of results whose encoding never changes. */
    public static final ResultFormat STABLE = new ResultFormat(0, Kind.STABLE, /* isClosed= */ true);

    /**
     * What each of Pando's JSON codecs encodes. The codecs register here, because they are public, and an accessor on
     * them would become part of the API.
     */
    private static final Map<Codec<?>, JsonSource> JSON_CODECS = Collections.synchronizedMap(new WeakHashMap<>());

    /** How results are written and checksummed. JSON values of two kinds cannot be compared. */
    public enum Kind {
        /** The encoding never changes, as with Pando's own state machines. */
        STABLE(0),
        /** The checksum covers all bytes. */
        BYTES(1),
        /** The application's codec overrides {@link Codec#resultChecksum}. */
        OWN_CHECKSUM(2),
        /** A JSON codec of Pando, with the default mapper or a mapper of Jackson 2. */
        JACKSON_2(3),
        /** A JSON codec of Pando with the application's mapper of Jackson 3, which writes some values differently. */
        JACKSON_3(4);

        /** Part of what members compare, so it never changes. */
        final int code;

        Kind(int code) {
            this.code = code;
        }
    }

    private record JsonSource(Class<?> type, Kind kind, boolean hasDefaultMapper, int settings) {}

    /**
     * Records what one of Pando's JSON codecs encodes.
     *
     * @param settings a description of the generic type, and of the mapper unless that is the default. It must be the
     *     same in every process
     */
    public static void registerJson(
            Codec<?> codec, Class<?> type, Kind kind, boolean hasDefaultMapper, String settings) {
        JSON_CODECS.put(codec, new JsonSource(type, kind, hasDefaultMapper, settings.hashCode()));
    }

    /** Records that a codec passes its calls on to a registered one. */
    public static void registerWrapper(Codec<?> wrapper, Codec<?> codec) {
        JSON_CODECS.put(wrapper, Objects.requireNonNull(JSON_CODECS.get(codec)));
    }

    /** Calls no code of the application. Reads class files the first time that it meets a class. */
    public static ResultFormat of(MachineType<?, ?> type) {
        Codec<?> results = ForwardingCodec.unwrap(type.results());
        Class<?> codec = results.getClass();
        boolean isBuiltIn = type.kind().startsWith("pando/");
        if (isBuiltIn || codec == Codec.longs().getClass()) {
            return STABLE;
        }
        JsonSource json = codec.getPackageName().equals("dev.pando.json") ? JSON_CODECS.get(results) : null;
        if (json != null) {
            return ofJson(json, type.version());
        }
        if (overridesChecksum(codec)) {
            return new ResultFormat(type.version(), Kind.OWN_CHECKSUM, /* isClosed= */ false);
        }
        boolean isBuiltInCodec = codec.getNestHost() == Codec.class;
        long id = isBuiltInCodec ? 0 : TypeFingerprint.of(codec).value();
        return new ResultFormat(id + type.version(), Kind.BYTES, /* isClosed= */ false);
    }

    private static ResultFormat ofJson(JsonSource json, int version) {
        TypeFingerprint resultType = TypeFingerprint.of(json.type());
        int mapperCode = json.hasDefaultMapper() ? 0 : json.kind().code;
        long id = Checksums.extend(resultType.value(), mapperCode);
        id = Checksums.extend(id, json.settings());
        boolean isClosed = json.hasDefaultMapper() && resultType.isClosed();
        return new ResultFormat(id + version, json.kind(), isClosed);
    }

    private static boolean overridesChecksum(Class<?> codec) {
        try {
            return codec.getMethod("resultChecksum", byte[].class).getDeclaringClass() != Codec.class;
        } catch (NoSuchMethodException | LinkageError e) { // reflection is unavailable for this class
            return false;
        }
    }
}
