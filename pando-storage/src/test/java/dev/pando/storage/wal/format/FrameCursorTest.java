package dev.pando.storage.wal.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.pando.storage.Disk;
import dev.pando.storage.testing.ForwardingDisk;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.wal.TestLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class FrameCursorTest {
    private static final int WINDOW_BYTES = 1024;
    private static final long WRITTEN = 0x0102030405060708L;

    @Test
    void window_is_reloaded_after_a_failed_read() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        disk.createDirectories(TestLog.LOG);
        Disk.File stored = disk.create(SegmentNames.log(TestLog.LOG, 1));
        stored.write(ByteBuffer.allocate(2 * WINDOW_BYTES).putLong(WINDOW_BYTES - 4, WRITTEN), 0);
        Disk.File failing = new ForwardingDisk.ForwardingFile(stored) {
            private int reads;

            @Override
            public int read(ByteBuffer target, long position) throws IOException {
                if (++reads == 2) {
                    target.putLong(-1);
                    throw new IOException("Input/output error");
                }
                return super.read(target, position);
            }
        };
        FrameCursor cursor =
                new FrameCursor(failing, new SegmentKey(1, 1, SegmentFormat.PLAIN), 0, stored.size(), WINDOW_BYTES);
        cursor.peek();
        cursor.moveTo(WINDOW_BYTES - 4);

        assertThatIOException().isThrownBy(cursor::peek);

        assertThat(cursor.peek()).isEqualTo(WRITTEN);
    }
}
