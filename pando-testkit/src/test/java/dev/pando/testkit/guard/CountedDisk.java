package dev.pando.testkit.guard;

import dev.pando.runtime.env.InMemoryDisk;
import dev.pando.storage.testing.ForwardingDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** A disk in memory, whose writes and syncs are counted. */
final class CountedDisk extends ForwardingDisk {
    private final Tally tally;

    CountedDisk(Tally tally) {
        super(new InMemoryDisk()); // preallocated segments take no memory
        this.tally = tally;
    }

    @Override
    public File open(Path path) throws IOException {
        return new CountedFile(super.open(path));
    }

    @Override
    public File create(Path path) throws IOException {
        return new CountedFile(super.create(path));
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        tally.syncs++;
        super.syncDirectory(directory);
    }

    private final class CountedFile extends ForwardingFile {
        CountedFile(File file) {
            super(file);
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            tally.writes++;
            tally.writtenBytes += source.remaining();
            long mark = tally.mark();
            super.write(source, position);
            tally.wasSimulatedSince(mark);
        }

        @Override
        public void sync() throws IOException {
            tally.syncs++;
            long mark = tally.mark();
            super.sync();
            tally.wasSimulatedSince(mark);
        }
    }
}
