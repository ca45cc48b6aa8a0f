package dev.pando.runtime.snapshot;

import java.io.IOException;

/** An operation that uses the disk, and so must not run on the node's event loop. */
public interface DiskTask {
    void run() throws IOException;
}
