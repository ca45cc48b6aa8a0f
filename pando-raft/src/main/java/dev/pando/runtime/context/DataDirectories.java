package dev.pando.runtime.context;

import dev.pando.runtime.env.MemberLogger;
import dev.pando.storage.directory.DataDirectory;
import java.io.IOException;
import org.slf4j.event.Level;

/** Closes a data directory and only logs a failure, so that it cannot hide an earlier exception or result. */
public final class DataDirectories {
    private DataDirectories() {}

    public static void close(DataDirectory directory, MemberLogger log) {
        try {
            directory.close();
        } catch (IOException e) {
            log.log(Level.WARN, e, "The data directory {} could not be closed.", directory.path());
        }
    }
}
