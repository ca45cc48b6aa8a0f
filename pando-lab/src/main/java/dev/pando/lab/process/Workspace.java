package dev.pando.lab.process;

import dev.pando.storage.snapshot.LocalFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A temporary directory for one command run, deleted on close unless {@link #keep} was called. */
public final class Workspace implements AutoCloseable {
    private final Path folder;
    private volatile boolean kept;

    /** @param command the command's name, used in the directory name */
    public Workspace(String command) throws IOException {
        folder = Files.createTempDirectory(prefix(command));
    }

    /** Creates the workspace under {@code parent} instead of the system's temporary directory. */
    public Workspace(String command, Path parent) throws IOException {
        folder = Files.createTempDirectory(parent, prefix(command));
    }

    private static String prefix(String command) {
        return "pando-" + command + "-";
    }

    public Path folder() {
        return folder;
    }

    /** Prevents {@link #close} from deleting the directory. */
    public void keep() {
        kept = true;
    }

    public boolean isKept() {
        return kept;
    }

    @Override
    public void close() throws IOException {
        if (!kept) {
            LocalFiles.delete(folder);
        }
    }
}
