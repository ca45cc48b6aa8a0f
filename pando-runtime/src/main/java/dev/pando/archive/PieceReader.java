package dev.pando.archive;

import static java.util.Objects.requireNonNull;

import dev.pando.ArchiveStore;
import dev.pando.backup.BackupException;
import dev.pando.backup.BackupReader;
import dev.pando.internal.Failures;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.LongConsumer;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/** Reads and checks an archive's objects, and reports the bytes that it has fetched. One thread uses it. */
final class PieceReader {
    private static final int BUFFER_BYTES = 64 << 10;

    /** Most runs are small, so the time of a request would otherwise dominate a restore. */
    private static final int RUNS_AHEAD = 8;

    private final ArchiveStore store;
    private final LongConsumer onFetched;

    /** Receives what was read. */
    interface Sink<T> {
        void accept(T content) throws IOException;
    }

    /** Marks a failure of the store, which says nothing about the object. */
    private static final class TransferFailure extends UncheckedIOException {
        private static final long serialVersionUID = 1;

        TransferFailure(IOException cause) {
            super(cause);
        }
    }

    PieceReader(ArchiveStore store, LongConsumer onFetched) {
        this.store = store;
        this.onFetched = onFetched;
    }

    /**
     * Opens a base for a sink, and reads whatever the sink leaves.
     *
     * @return whether the cluster enforced an access policy
     * @throws BadPieceException if the base is corrupt or missing, even after the sink has read from it
     */
    boolean readBase(Piece base, Sink<BackupReader> sink) throws IOException {
        try (BackupReader reader = BackupReader.open(sourceOf(base))) {
            sink.accept(reader);
            BackupReader.Summary summary = reader.readToEnd(entry -> {});
            if (!summary.cluster().equals(base.cluster()) || summary.lastIndex() != base.lastIndex()) {
                throw BadPieceException.corrupt(base, "it holds other entries than its name states");
            }
            return summary.isPolicyEnforced();
        } catch (TransferFailure e) {
            throw requireNonNull(e.getCause());
        } catch (BackupException e) {
            if (e.isUnknownFormat()) {
                requireIntactGzip(base);
                throw e;
            }
            throw BadPieceException.corrupt(base, Failures.messageOf(e));
        } catch (ZipException | EOFException e) {
            throw BadPieceException.corrupt(base, Failures.messageOf(e));
        }
    }

    private BackupReader.Source sourceOf(Piece base) {
        return new BackupReader.Source() {
            @Override
            public InputStream open() throws IOException {
                return decompress(base);
            }

            @Override
            public String name() {
                return "the backup";
            }
        };
    }

    /** Corrupt compressed data may decode to garbage, which must not pass for the format of a newer version. */
    private void requireIntactGzip(Piece base) throws IOException {
        try (InputStream content = decompress(base)) {
            content.transferTo(OutputStream.nullOutputStream());
        } catch (TransferFailure e) {
            throw requireNonNull(e.getCause());
        } catch (ZipException | EOFException e) {
            throw BadPieceException.corrupt(base, Failures.messageOf(e));
        }
    }

    private InputStream decompress(Piece base) throws IOException {
        InputStream stored = new CountingStream(open(base), onFetched) {
            @Override
            public int read(byte[] target, int offset, int length) {
                try {
                    return super.read(target, offset, length);
                } catch (IOException e) {
                    throw new TransferFailure(e);
                }
            }
        };
        try {
            return new GZIPInputStream(stored, BUFFER_BYTES);
        } catch (IOException | RuntimeException e) {
            stored.close();
            throw e;
        }
    }

    private InputStream open(Piece piece) throws IOException {
        try {
            return store.open(piece.name());
        } catch (NoSuchFileException e) {
            throw BadPieceException.missing(piece);
        }
    }

    RunFormat.Run readRun(Piece run) throws IOException {
        return decode(run, fetch(run));
    }

    /** Passes runs to a sink in their order, and fetches the next ones meanwhile. */
    void readRuns(List<Piece> runs, Sink<RunFormat.Run> sink) throws IOException {
        ExecutorService fetchers = Executors.newVirtualThreadPerTaskExecutor();
        try {
            Deque<Future<byte[]>> ahead = new ArrayDeque<>();
            Iterator<Piece> unrequested = runs.iterator();
            for (Piece run : runs) {
                while (ahead.size() < RUNS_AHEAD && unrequested.hasNext()) {
                    Piece next = unrequested.next();
                    ahead.add(fetchers.submit(() -> fetch(next)));
                }
                sink.accept(decode(run, await(ahead.remove())));
            }
        } finally {
            fetchers.shutdownNow();
        }
    }

    private byte[] fetch(Piece run) throws IOException {
        try (InputStream in = open(run)) {
            return in.readNBytes(RunFormat.MAX_CONTENT_BYTES);
        }
    }

    private RunFormat.Run decode(Piece run, byte[] stored) throws IOException {
        onFetched.accept(stored.length);
        return RunFormat.decode(run, stored);
    }

    private static byte[] await(Future<byte[]> fetched) throws IOException {
        try {
            return fetched.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException known) {
                throw known;
            }
            throw Failures.unchecked(requireNonNull(e.getCause()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("The thread was interrupted while it read the archive.");
        }
    }
}
