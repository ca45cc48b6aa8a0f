package dev.pando.internal.format;

import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/** Derives the id that marks a state machine's entries in the log from its name. */
public final class MachineIds {
    private static final int IDS = 0xffff;

    private MachineIds() {}

    /** Returns 1 to 65,535. */
    public static int of(String name) {
        CRC32C crc = new CRC32C();
        crc.update(name.getBytes(StandardCharsets.UTF_8));
        return (int) (crc.getValue() % IDS) + 1;
    }
}
