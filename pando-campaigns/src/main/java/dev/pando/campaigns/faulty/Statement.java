package dev.pando.campaigns.faulty;

import dev.pando.Codec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;

/**
 * The result type of the simulated application. Like a bank statement, it shows the whole state of a {@link Ledger}.
 *
 * @param lines one for each applied command, in order
 * @param deadlinesHash a hash of the handled deadlines and their indexes
 * @param error the id of the command that made this state wrong, or {@link #NO_ERROR}
 * @param isTorn whether the state has the partial effect of a call that threw
 */
record Statement(List<Line> lines, int deadlinesHash, int error, boolean isTorn) {
    static final int NO_ERROR = 0;
    static final Statement EMPTY = new Statement(List.of(), 0, NO_ERROR, /* isTorn= */ false);
    static final Codec<Statement> CODEC = new Format(/* addedFields= */ 0);

    private static final int FIXED_BYTES = 3 * Integer.BYTES + 1;
    private static final int LINE_BYTES = 3 * Integer.BYTES + 1;

    /**
     * One applied command. Every member must record the same values.
     *
     * @param id the command's id
     * @param index the command's log index
     * @param version the state machine version at which the command was applied
     * @param random a hash of the random ids that the command generated
     */
    record Line(int id, int index, int version, int random) {}

    /** A codec for JSON. Each release adds a field, and reverses the order of the keys. */
    record JsonFormat(int release) implements Codec<Statement> {
        private static final String STATE_PREFIX = "\"state\":\"";

        @Override
        public byte[] encode(Statement value) {
            List<String> fields = new ArrayList<>();
            fields.add(STATE_PREFIX + Base64.getEncoder().encodeToString(CODEC.encode(value)) + "\"");
            fields.add("\"lines\":" + value.lines.size());
            for (int added = 1; added <= release; added++) {
                fields.add("\"added" + added + "\":true");
                Collections.reverse(fields);
            }
            return ("{" + String.join(",", fields) + "}").getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public Statement decode(byte[] bytes) {
            String json = new String(bytes, StandardCharsets.UTF_8);
            int start = json.indexOf(STATE_PREFIX) + STATE_PREFIX.length();
            return CODEC.decode(Base64.getDecoder().decode(json.substring(start, json.indexOf('"', start))));
        }
    }

    /**
     * A codec that appends one zero byte for each added field, to simulate a release that changes the encoding.
     * Decoding ignores these bytes, so every release can read every format.
     */
    record Format(int addedFields) implements Codec<Statement> {
        @Override
        public byte[] encode(Statement value) {
            ByteBuffer out = ByteBuffer.allocate(FIXED_BYTES + value.lines.size() * LINE_BYTES + addedFields);
            out.putInt(value.lines.size());
            for (Line line : value.lines) {
                out.putInt(line.id).putInt(line.index).put((byte) line.version).putInt(line.random);
            }
            out.putInt(value.deadlinesHash).putInt(value.error).put((byte) (value.isTorn ? 1 : 0));
            return out.array();
        }

        @Override
        public Statement decode(byte[] bytes) {
            ByteBuffer in = ByteBuffer.wrap(bytes);
            List<Line> lines = new ArrayList<>();
            int lineCount = in.getInt();
            for (int i = 0; i < lineCount; i++) {
                int id = in.getInt();
                int index = in.getInt();
                int version = in.get();
                int random = in.getInt();
                lines.add(new Line(id, index, version, random));
            }
            int deadlinesHash = in.getInt();
            int error = in.getInt();
            boolean isTorn = in.get() != 0;
            return new Statement(lines, deadlinesHash, error, isTorn);
        }
    }
}
