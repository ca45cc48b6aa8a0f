package dev.pando.core.configuration;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The limits on a catalog of state machines. They keep a configuration within the 1 MiB in which repair searches for the
 * end of a segment header, and a status that reports every state machine as halted within one frame.
 */
public final class CatalogLimits {
    /** The most state machines, including retired ones. */
    public static final int MAX_MACHINES = 4_096;

    /** The most bytes that the encoded entries take, not counting their versions and seeds. */
    public static final int MAX_BYTES = 512 << 10;

    /** The encoded size of an entry whose name and kind are empty. */
    private static final int ENTRY_BYTES = 2 * Short.BYTES + 1;

    private CatalogLimits() {}

    /** Returns why a configuration cannot hold this catalog, or null if it can. */
    public static @Nullable String violation(List<CatalogEntry> machines) {
        long bytes = 0;
        for (CatalogEntry machine : machines) {
            bytes += ENTRY_BYTES
                    + machine.name().getBytes(UTF_8).length
                    + machine.kind().getBytes(UTF_8).length;
            if (!survivesEncoding(machine.name()) || !survivesEncoding(machine.kind())) {
                return "The name or kind of state machine '" + machine.name()
                        + "' has an unpaired surrogate. Use valid Unicode.";
            }
        }
        if (machines.size() > MAX_MACHINES || bytes > MAX_BYTES) {
            return "The catalog would list " + machines.size() + " state machines in " + bytes
                    + " bytes, but the limits are " + MAX_MACHINES + " state machines and " + MAX_BYTES
                    + " bytes. Use fewer state machines or shorter names.";
        }
        return null;
    }

    private static boolean survivesEncoding(String text) {
        return new String(text.getBytes(UTF_8), UTF_8).equals(text);
    }
}
