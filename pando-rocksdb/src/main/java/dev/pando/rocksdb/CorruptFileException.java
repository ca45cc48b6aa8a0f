package dev.pando.rocksdb;

import java.io.IOException;
import java.nio.file.Path;

/** Corruption that this module has found by itself. {@link RocksErrors} reports it to Pando. */
final class CorruptFileException extends IOException {
    private static final long serialVersionUID = 1;

    CorruptFileException(Path file, String problem) {
        super(file.getFileName() + ": " + problem);
    }
}
