package dev.pando.internal.evolution;

import dev.pando.Codec;
import dev.pando.MachineType;
import dev.pando.internal.argument.ForwardingCodec;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What a state machine's type declares about its results: the kind of its codec, and its version. These alone decide
 * how members compare the results ({@code docs/reference/state-machines.md}). Immutable.
 */
public final class ResultFormat<R> {
    /**
     * The encoders of Pando's JSON codecs. The codecs register here, because they are public, and an accessor on them
     * would become part of the API.
     */
    private static final Map<Codec<?>, Function<Object, EncodedResult>> JSON_ENCODERS =
            Collections.synchronizedMap(new WeakHashMap<>());

    private final Codec<R> codec;
    private final int version;
    private final @Nullable Function<Object, EncodedResult> jsonEncoder;
    private final Kind kind;

    /** The kind of a result codec. */
    public enum Kind {
        RECIPE(0),
        LONGS(1),
        STRINGS(2),
        /** One of Pando's JSON codecs. */
        JSON(3),
        /** A codec that overrides {@link Codec#resultChecksum}. */
        OWN_CHECKSUM(4),
        /** Any other codec. */
        BYTES(5);

        /** Part of what members compare, so it never changes. */
        final int code;

        Kind(int code) {
            this.code = code;
        }
    }

    /** Calls no code of the application. */
    public ResultFormat(MachineType<?, R> type) {
        Codec<?> unwrapped = ForwardingCodec.unwrap(type.results());
        boolean isJsonCodec = unwrapped.getClass().getPackageName().equals("dev.pando.json");
        this.codec = type.results();
        this.version = type.version();
        this.jsonEncoder = isJsonCodec ? JSON_ENCODERS.get(unwrapped) : null;
        this.kind = type.kind().startsWith("pando/") ? Kind.RECIPE : kindOf(unwrapped.getClass(), jsonEncoder != null);
    }

    /** @param encoder writes the codec's bytes, and marks their maps and floats. It must not refer to the codec */
    public static void registerJson(Codec<?> codec, Function<Object, EncodedResult> encoder) {
        JSON_ENCODERS.put(codec, encoder);
    }

    /** Records that a codec passes its calls on to a registered one. */
    public static void registerWrapper(Codec<?> wrapper, Codec<?> codec) {
        JSON_ENCODERS.put(wrapper, Objects.requireNonNull(JSON_ENCODERS.get(codec)));
    }

    private static Kind kindOf(Class<?> codec, boolean isJsonCodec) {
        if (isJsonCodec) {
            return Kind.JSON;
        }
        if (codec == Codec.longs().getClass()) {
            return Kind.LONGS;
        }
        if (codec == Codec.strings().getClass()) {
            return Kind.STRINGS;
        }
        return overridesChecksum(codec) ? Kind.OWN_CHECKSUM : Kind.BYTES;
    }

    private static boolean overridesChecksum(Class<?> codec) {
        try {
            return codec.getMethod("resultChecksum", byte[].class).getDeclaringClass() != Codec.class;
        } catch (NoSuchMethodException | LinkageError e) { // without reflection, assume the kind that compares less
            return true;
        }
    }

    public Kind kind() {
        return kind;
    }

    int version() {
        return version;
    }

    /** Any exception comes from the codec. */
    public EncodedResult encode(R result) {
        EncodedResult known = result instanceof EncodedEarly early ? early.encoded() : null;
        if (known != null) {
            return known;
        }
        return jsonEncoder == null ? new EncodedResult(codec.encode(result)) : jsonEncoder.apply(result);
    }

    /** Any exception comes from the codec. */
    long checksum(EncodedResult result) {
        return codec.resultChecksum(result.bytes());
    }
}
