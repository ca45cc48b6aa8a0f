package dev.pando.core.configuration;

import dev.pando.core.feature.FeatureLevel;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Encodes the field of a {@link CatalogEntry} that holds the state machine's kind.
 *
 * <p>From protocol level 4 on, an entry also has a version and a random seed. They cannot have fields of their own,
 * because older clients must decode a configuration to make a backup. They are therefore appended to the kind as a
 * suffix, which is left out if both are 0.
 */
final class KindField {
    /** A NUL character, 8 hexadecimal digits of the version, and 16 of the seed. */
    static final int SUFFIX_BYTES = 25;

    private static final Pattern WITH_SUFFIX = Pattern.compile("(?s)(.*)\\x00([0-7][0-9a-f]{7})([0-9a-f]{16})");

    private KindField() {}

    static String encode(CatalogEntry entry, int level) {
        if (level < FeatureLevel.MACHINE_VERSIONS) {
            return entry.kind();
        }
        boolean hasDefaults = entry.version() == 0 && entry.seed() == 0;
        // A kind that itself ends like a suffix needs a real one, or decoding would cut off its end.
        if (hasDefaults && !WITH_SUFFIX.matcher(entry.kind()).matches()) {
            return entry.kind();
        }
        HexFormat hex = HexFormat.of();
        return entry.kind() + '\0' + hex.toHexDigits(entry.version()) + hex.toHexDigits(entry.seed());
    }

    static CatalogEntry decode(String name, String field, boolean isRetired, int level) {
        Matcher parts = WITH_SUFFIX.matcher(field);
        if (level < FeatureLevel.MACHINE_VERSIONS || !parts.matches()) {
            return new CatalogEntry(name, field, isRetired);
        }
        int version = HexFormat.fromHexDigits(parts.group(2));
        long seed = HexFormat.fromHexDigitsToLong(parts.group(3));
        return new CatalogEntry(name, parts.group(1), isRetired, version, seed);
    }
}
