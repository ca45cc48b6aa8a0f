package dev.pando.recipes.wire;

import java.io.DataInput;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Reads a buffer in place, as big-endian. A {@link DataInputStream} would allocate more for itself than most commands
 * and values take. Not thread-safe.
 */
public final class BufferInput implements DataInput {
    private final ByteBuffer buffer;

    public BufferInput(ByteBuffer buffer) {
        this.buffer = buffer;
    }

    private void require(int bytes) throws EOFException {
        if (buffer.remaining() < bytes) {
            throw new EOFException();
        }
    }

    @Override
    public void readFully(byte[] target) throws IOException {
        readFully(target, 0, target.length);
    }

    @Override
    public void readFully(byte[] target, int offset, int length) throws IOException {
        require(length);
        buffer.get(target, offset, length);
    }

    @Override
    public int skipBytes(int bytes) {
        int count = Math.max(0, Math.min(bytes, buffer.remaining()));
        buffer.position(buffer.position() + count);
        return count;
    }

    @Override
    public byte readByte() throws IOException {
        require(1);
        return buffer.get();
    }

    @Override
    public int readUnsignedByte() throws IOException {
        return Byte.toUnsignedInt(readByte());
    }

    @Override
    public boolean readBoolean() throws IOException {
        return readByte() != 0;
    }

    @Override
    public int readUnsignedShort() throws IOException {
        return (readUnsignedByte() << 8) | readUnsignedByte();
    }

    @Override
    public short readShort() throws IOException {
        return (short) readUnsignedShort();
    }

    @Override
    public char readChar() throws IOException {
        return (char) readUnsignedShort();
    }

    @Override
    public int readInt() throws IOException {
        return (readUnsignedShort() << 16) | readUnsignedShort();
    }

    @Override
    public long readLong() throws IOException {
        return ((long) readInt() << 32) | Integer.toUnsignedLong(readInt());
    }

    @Override
    public float readFloat() throws IOException {
        return Float.intBitsToFloat(readInt());
    }

    @Override
    public double readDouble() throws IOException {
        return Double.longBitsToDouble(readLong());
    }

    @Override
    public String readUTF() throws IOException {
        return DataInputStream.readUTF(this);
    }

    @Override
    public String readLine() {
        throw new UnsupportedOperationException("The recipes' encoding has no lines.");
    }
}
