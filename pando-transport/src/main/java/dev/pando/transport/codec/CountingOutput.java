package dev.pando.transport.codec;

import dev.pando.core.entry.EntryRun;

/** An {@link Output} that only counts the bytes written to it. Not thread-safe. */
final class CountingOutput implements Output {
    private long count;

    long count() {
        return count;
    }

    @Override
    public void u8(int value) {
        count += Byte.BYTES;
    }

    @Override
    public void u16(int value) {
        count += Short.BYTES;
    }

    @Override
    public void u32(int value) {
        count += Integer.BYTES;
    }

    @Override
    public void u64(long value) {
        count += Long.BYTES;
    }

    @Override
    public void bytes(byte[] value, int offset, int length) {
        count += length;
    }

    @Override
    public void run(EntryRun run) {
        count += run.bytes();
    }
}
