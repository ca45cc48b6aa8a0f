package dev.pando.cli.support;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Prints to a terminal, and escapes whatever could control it: the characters of {@link TerminalText#isControl}, except
 * tabs and line endings, and bytes that are not UTF-8. All output passes through it, so a command need not know which
 * of its text came from a user or a peer. Thread-safe.
 */
public final class TerminalStream extends PrintStream {
    private final PrintStream terminal;

    /** @param terminal must encode text as UTF-8 */
    public TerminalStream(PrintStream terminal) {
        super(new Escaper(terminal), false, StandardCharsets.UTF_8);
        this.terminal = terminal;
    }

    /** Returns the stream behind the escaping, or the given stream if it does not escape. */
    static PrintStream unescaped(PrintStream stream) {
        return stream instanceof TerminalStream escaping ? escaping.terminal : stream;
    }

    @Override
    public boolean checkError() {
        return super.checkError() || terminal.checkError();
    }

    /** Guarded by the lock of the enclosing stream. */
    private static final class Escaper extends OutputStream {
        private static final int BUFFER_BYTES = 1 << 12;

        private final PrintStream terminal;
        private final CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();

        /** Between writes, holds the start of an incomplete character. */
        private final ByteBuffer bytes = ByteBuffer.allocate(BUFFER_BYTES);

        private final CharBuffer chars = CharBuffer.allocate(BUFFER_BYTES);

        /** Whether a carriage return is held back. It is harmless only directly before a newline. */
        private boolean hasCarriageReturn;

        Escaper(PrintStream terminal) {
            this.terminal = terminal;
        }

        @Override
        public void write(int b) {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] source, int offset, int length) {
            for (int done = 0; done < length; ) {
                int count = Math.min(length - done, bytes.remaining());
                bytes.put(source, offset + done, count).flip();
                terminal.print(escapeBuffered());
                bytes.compact();
                done += count;
            }
        }

        private String escapeBuffered() {
            StringBuilder text = new StringBuilder();
            while (true) {
                CoderResult result = decoder.decode(bytes, chars.clear(), false);
                for (chars.flip(); chars.hasRemaining(); ) {
                    append(text, chars.get());
                }
                if (!result.isError()) {
                    return text.toString();
                }
                for (int i = 0; i < result.length(); i++) {
                    append(text, '\\');
                    text.append('x').append(HexFormat.of().toHexDigits(bytes.get()));
                }
            }
        }

        private void append(StringBuilder text, char c) {
            if (hasCarriageReturn) {
                text.append(c == '\n' ? "\r" : TerminalText.escaped('\r'));
            }
            hasCarriageReturn = c == '\r';
            if (c == '\n' || c == '\t' || !TerminalText.isControl(c)) {
                text.append(c);
            } else if (!hasCarriageReturn) {
                text.append(TerminalText.escaped(c));
            }
        }

        @Override
        public void flush() {
            terminal.flush();
        }
    }
}
