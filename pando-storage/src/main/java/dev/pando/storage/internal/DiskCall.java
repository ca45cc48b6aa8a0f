package dev.pando.storage.internal;

import java.io.IOException;

/** An operation on the disk, such as opening a file. */
public interface DiskCall<T> {
    T run() throws IOException;
}
