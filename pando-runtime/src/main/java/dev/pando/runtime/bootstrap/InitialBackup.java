package dev.pando.runtime.bootstrap;

import dev.pando.backup.InitialData;
import dev.pando.runtime.statemachine.offline.Advance;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A backup from which a new cluster starts. */
public record InitialBackup(Path backup, long advanceBy) implements InitialData {
    public InitialBackup {
        Objects.requireNonNull(backup, "backup");
        Advance.check(advanceBy);
    }

    @Override
    public Path file() {
        return backup;
    }

    @Override
    public @Nullable Content content() {
        return Content.ofBackup(backup);
    }
}
