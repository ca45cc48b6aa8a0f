package dev.pando.sqlite;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.zip.CRC32;

/**
 * Identifies a migration in Java by the writing statements that it passes to the driver, in any order. It ignores
 * values outside of definitions: if those came from a clock, no release could ever replay the log.
 */
final class SqlChecksum {
    private int sum;

    void add(List<String> tokens) {
        if (!SqlRules.mayWrite(tokens)) {
            return;
        }
        boolean isDefinition = SqlRules.mayChangeSchema(tokens);
        CRC32 checksum = new CRC32();
        for (String token : tokens) {
            String name = SqlText.nameOf(token);
            boolean isWord = !name.isEmpty() && Character.isLetter(name.charAt(0));
            if (isDefinition || isWord) {
                checksum.update((name + " ").getBytes(UTF_8));
            }
        }
        sum += (int) checksum.getValue();
    }

    /** Returns a number that is not negative. */
    long value() {
        return Integer.toUnsignedLong(sum);
    }
}
