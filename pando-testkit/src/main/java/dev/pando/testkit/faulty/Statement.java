package dev.pando.testkit.faulty;

import dev.pando.Codec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The state of a {@link Ledger}, as a caller sees it.
 *
 * @param lines one for each applied command, in order
 * @param deadlines a hash of the handled deadlines and their indexes
 * @param error the id of the command that made this state wrong; 0 if it is right
 * @param isTorn whether the state has the partial effect of a call that threw
 */
record Statement(List<Line> lines, int deadlines, int error, boolean isTorn) {
    static final Statement EMPTY = new Statement(List.of(), 0, 0, false);
    static final Codec<Statement> CODEC = new Format(0);

    private static final int HEADER_BYTES = 3 * Integer.BYTES + 1;
    private static final int LINE_BYTES = 3 * Integer.BYTES + 1;

    /** A command, with what its context gave it. */
    record Line(int id, int index, int version, int random) {}

    /** A codec of another class. */
    record OtherFormat(Format format) implements Codec<Statement> {
        @Override
        public byte[] encode(Statement value) {
            return format.encode(value);
        }

        @Override
        public Statement decode(byte[] bytes) {
            return format.decode(bytes);
        }
    }

    /** A codec that adds some fields, which every release ignores when it decodes. */
    record Format(int addedFields) implements Codec<Statement> {
        @Override
        public byte[] encode(Statement value) {
            ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + value.lines.size() * LINE_BYTES + addedFields);
            out.putInt(value.lines.size());
            for (Line line : value.lines) {
                out.putInt(line.id).putInt(line.index).put((byte) line.version).putInt(line.random);
            }
            out.putInt(value.deadlines).putInt(value.error).put((byte) (value.isTorn ? 1 : 0));
            return out.array();
        }

        @Override
        public Statement decode(byte[] bytes) {
            ByteBuffer in = ByteBuffer.wrap(bytes);
            List<Line> lines = new ArrayList<>();
            for (int left = in.getInt(); left > 0; left--) {
                lines.add(new Line(in.getInt(), in.getInt(), in.get(), in.getInt()));
            }
            return new Statement(lines, in.getInt(), in.getInt(), in.get() != 0);
        }
    }
}
