package dev.pando.service.declarations;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.OutcomeUnknownException;
import dev.pando.internal.evolution.EncodedEarly;
import dev.pando.internal.evolution.EncodedResult;
import dev.pando.service.tools.Inexact;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What a service's state machine returns for a command or a query. {@link OutcomeJson} encodes it. */
public sealed interface ServiceOutcome {
    static OutcomeUnknownException undecodable(IllegalArgumentException cause) {
        return new OutcomeUnknownException(
                "The command was applied, but its result cannot be decoded. " + cause.getMessage(), cause);
    }

    /** What a handler has returned. */
    final class Result implements ServiceOutcome, EncodedEarly {
        /** The declared name of the request. */
        final String name;

        public final @Nullable Object value;

        /**
         * The JSON of a value that later commands might change, or else null. A caller on the member decodes its own
         * copy from it. The field is transient, so that the testkit does not compare it.
         */
        public final transient byte @Nullable [] frozen;

        /** See {@code Store.schemaChecksum}. Callers do not decode it. */
        final transient int schema;

        /** See {@link Inexact}; null if the value arrives as it is. */
        public final transient @Nullable String warning;

        /** Set, on the state machine thread, if a request key has needed the encoding. */
        private transient @Nullable EncodedResult encoded;

        public Result(String name, @Nullable Object value, byte @Nullable [] frozen) {
            this(name, value, frozen, 0, null);
        }

        public Result(
                String name, @Nullable Object value, byte @Nullable [] frozen, int schema, @Nullable String warning) {
            this.warning = warning;
            this.schema = schema;
            this.name = name;
            this.value = value;
            this.frozen = frozen;
        }

        @Override
        public @Nullable EncodedResult encoded() {
            return encoded;
        }

        public void keepEncoded(EncodedResult encoded) {
            this.encoded = encoded;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Result result
                    && name.equals(result.name)
                    && Objects.deepEquals(value, result.value);
        }

        @Override
        public int hashCode() {
            return name.hashCode();
        }

        @Override
        public String toString() {
            return String.valueOf(value);
        }
    }

    /**
     * A declared error that a handler has thrown.
     *
     * @param message the error's message, or a warning of {@link Inexact}
     */
    record Failure(
            String name,
            Map<String, @Nullable Object> fields,
            @Nullable String message) implements ServiceOutcome {
        @Override
        public String toString() {
            return "error " + name + " " + fields + " (" + message + ")";
        }
    }

    /**
     * An outcome that was encoded at the first use of a request key.
     *
     * @param json null if this member has not kept it
     */
    record Stored(@Nullable String json) implements ServiceOutcome {}

    /** An outcome that the leader has encoded into an effect. Clients receive that JSON as it is. */
    @SuppressWarnings("ArrayRecordComponent") // compared by its content
    record Evaluated(byte[] json) implements ServiceOutcome {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Evaluated evaluated && Arrays.equals(json, evaluated.json);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(json);
        }

        @Override
        public String toString() {
            return new String(json, UTF_8);
        }
    }
}
