package dev.pando.testkit.machine;

import dev.pando.MachineType;
import dev.pando.internal.evolution.ResultComparison;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The outcome of a call in one release, with the type that decodes it. Two results differ if members would report them
 * as a divergence. Members cannot compare other bytes than JSON between versions, but a test has both codecs, so it
 * also compares the decoded values.
 */
record ReleaseResult(MachineType<?, ?> type, CallOutcome outcome) {
    /** Ignores the reason for a rejection, as members do. */
    boolean differsFrom(ReleaseResult other) {
        byte[] own = outcome.result();
        byte[] others = other.outcome.result();
        if (own == null || others == null) {
            return !kind().equals(other.kind());
        }
        if (ResultComparison.differ(type, own, other.type, others)) {
            return true;
        }
        boolean isSettled = Arrays.equals(own, others) || (isJson(own) && isJson(others));
        return !isSettled
                && DecodedValues.conflict(codec().decode(own), other.codec().decode(others));
    }

    String text() {
        return outcome.text(codec());
    }

    private CheckedCodec<?> codec() {
        return new CheckedCodec<>(type.results(), "The result codec");
    }

    private String kind() {
        if (outcome.thrown() != null) {
            return outcome.failure() == null ? "rejection" : "exception";
        }
        return outcome.result() == null ? "nothing" : "result";
    }

    private static boolean isJson(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1).matches("(?s)\\s*(\\{.*}|\\[.*])\\s*");
    }
}
