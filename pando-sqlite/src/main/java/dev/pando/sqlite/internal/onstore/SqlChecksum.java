package dev.pando.sqlite.internal.onstore;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.sqlite.internal.sql.SqlRules;
import dev.pando.sqlite.internal.sql.SqlText;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32;

/**
 * Identifies a migration in Java by the writing statements that it passes to the driver, in any order.
 *
 * <p>Definitions and string constants count in full. Other SQL may hold the time, a numbered alias, or columns in the
 * order of a hash map. No release could replay the log if those counted, so only the set of its plain words does.
 */
final class SqlChecksum {
    private static final Set<String> VALUES = Set.of("NULL", "TRUE", "FALSE");

    private int sum;

    void add(HandlerSql sql) {
        boolean isConstant = isConstant(sql.text());
        for (List<String> tokens : sql.statements()) {
            if (!SqlRules.mayWrite(tokens)) {
                continue;
            }
            List<String> names = tokens.stream().map(SqlText::nameOf).toList();
            boolean countsInFull = isConstant || SqlRules.mayChangeSchema(tokens);
            List<String> counted = countsInFull ? names : plainWordsOf(names);
            CRC32 checksum = new CRC32();
            checksum.update(String.join(" ", counted).getBytes(UTF_8));
            sum += (int) checksum.getValue();
        }
    }

    /** Java interns every constant. This method interns a copy, so that a computed string never passes for one. */
    @SuppressWarnings("ReferenceEquality")
    private static boolean isConstant(String text) {
        return new String(text).intern() == text;
    }

    private static List<String> plainWordsOf(List<String> names) {
        return names.stream()
                .filter(name -> name.chars().allMatch(character -> character == '_' || Character.isLetter(character)))
                .filter(name -> !VALUES.contains(name))
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns a number that is not negative. */
    long value() {
        return Integer.toUnsignedLong(sum);
    }
}
