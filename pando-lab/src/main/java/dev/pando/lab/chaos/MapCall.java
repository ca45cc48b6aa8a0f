package dev.pando.lab.chaos;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.cli.output.Json;
import java.util.Locale;

/**
 * One client call on the replicated map during a chaos run, and whether it took effect.
 *
 * @param client the calling client's number, from 0
 * @param value the value written (unique within a run) or read; {@link #ABSENT} for none
 * @param expected the value that a compare-and-set expects, as this client read it; {@link #ABSENT} for none
 * @param version the key's version in the response; may be {@link #NO_VERSION} or {@link #UNKNOWN_VERSION}
 * @param startNs when the call started, relative to the start of the run
 * @param endNs when the call returned or was abandoned
 */
record MapCall(
        int client,
        Kind kind,
        String key,
        long value,
        long expected,
        long version,
        long startNs,
        long endNs,
        Outcome outcome)
        implements Call {
    static final long ABSENT = 0;

    /** Version marker: there was no response, or it contained no version. */
    static final long UNKNOWN_VERSION = -1;

    /** The version of a key that has no value. */
    static final long NO_VERSION = 0;

    /** The type of call. */
    enum Kind {
        PUT,
        READ,
        CAS
    }

    @Override
    public boolean isAcknowledgedWrite() {
        return kind != Kind.READ && outcome == Outcome.OK;
    }

    @Override
    public ObjectNode json() {
        ObjectNode line = Json.object();
        line.put("client", client);
        line.put("op", kind.name().toLowerCase(Locale.ROOT));
        line.put("key", key);
        put(line, "value", value);
        if (kind == Kind.CAS) {
            put(line, "expected", expected);
        }
        if (version != UNKNOWN_VERSION) {
            line.put("version", version);
        }
        line.put("start", startNs);
        line.put("end", endNs);
        line.put("result", outcome.label());
        return line;
    }

    private static void put(ObjectNode line, String field, long value) {
        if (value == ABSENT) {
            line.putNull(field);
        } else {
            line.put(field, value);
        }
    }
}
