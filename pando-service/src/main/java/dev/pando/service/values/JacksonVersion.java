package dev.pando.service.values;

import com.fasterxml.jackson.core.Version;
import com.fasterxml.jackson.databind.cfg.PackageVersion;
import java.util.Arrays;

/** Rejects a Jackson that is too old. Version 2.15.0 would silently omit the components of records. */
public final class JacksonVersion {
    private static final int[] OLDEST = {2, 15, 2};

    private JacksonVersion() {}

    public static void check() {
        check(PackageVersion.VERSION);
    }

    static void check(Version found) {
        int[] numbers = {found.getMajorVersion(), found.getMinorVersion(), found.getPatchLevel()};
        if (Arrays.compare(numbers, OLDEST) < 0) {
            throw new IllegalStateException(
                    "Pando needs jackson-databind 2.15.2 or later, but found " + found + ". Upgrade Jackson.");
        }
    }
}
