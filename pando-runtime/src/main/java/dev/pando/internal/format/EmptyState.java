package dev.pando.internal.format;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Arrays;

/**
 * The only event in the snapshot of an empty projection. Retention writes snapshots without events, so the marker
 * distinguishes an empty state from deleted entries. Readers do not pass it to the application.
 */
public final class EmptyState {
    private static final byte[] MARKER = "\0dev.pando/empty-state\0".getBytes(US_ASCII);

    private EmptyState() {}

    public static byte[] marker() {
        return MARKER.clone();
    }

    public static boolean isMarker(byte[] event) {
        return Arrays.equals(event, MARKER);
    }
}
