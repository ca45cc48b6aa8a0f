package dev.pando.rocksdb;

import dev.pando.CorruptStoreException;
import dev.pando.MachineContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.BackgroundErrorReason;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Converts the errors of one database to exceptions, and reports corruption to Pando. Thread-safe. */
final class RocksErrors {
    private final MachineContext context;

    RocksErrors(MachineContext context) {
        this.context = context;
    }

    static boolean hasCode(Throwable error, Status.Code code) {
        return error instanceof RocksDBException rocks
                && rocks.getStatus() != null
                && rocks.getStatus().getCode() == code;
    }

    static boolean isCorruption(Throwable error) {
        return error instanceof CorruptFileException || hasCode(error, Status.Code.Corruption);
    }

    /**
     * Returns the exception to throw for an error. Corruption is also reported directly, because the application may
     * catch the exception.
     */
    UncheckedIOException of(Throwable error) {
        if (isCorruption(error)) {
            return report(error);
        }
        return new UncheckedIOException(
                "RocksDB failed in " + context.directory() + ": " + error.getMessage(), new IOException(error));
    }

    private CorruptStoreException report(Throwable error) {
        CorruptStoreException corruption = new CorruptStoreException(
                "The RocksDB in " + context.directory() + " is corrupt: " + error.getMessage(), error);
        context.reportCorruption(corruption);
        return corruption;
    }

    /**
     * Returns a listener that reports corruption as soon as a compaction finds it. RocksDB's Java API cannot pass the
     * listener the errors of a flush without a write-ahead log, so the next write or checkpoint reports those.
     */
    AbstractEventListener newListener() {
        return new AbstractEventListener(AbstractEventListener.EnabledEventCallback.ON_BACKGROUND_ERROR) {
            @Override
            public void onBackgroundError(BackgroundErrorReason reason, Status status) {
                if (status.getCode() == Status.Code.Corruption) {
                    report(new RocksDBException(status));
                }
            }
        };
    }
}
