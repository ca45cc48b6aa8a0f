package dev.pando.sqlite.internal.jdbc;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.StringReader;
import java.lang.reflect.Method;
import java.sql.SQLException;

/**
 * Buffers the stream that a handler passes to a setter such as {@code setBinaryStream}. A stream may block forever, and
 * Pando cannot abandon a stuck handler while that handler is inside sqlite-jdbc. Stateless.
 */
final class StreamArguments {
    private static final int CHUNK_CHARS = 8_192;

    private StreamArguments() {}

    /** Returns the arguments with any stream buffered. Only setters with an int length work in sqlite-jdbc. */
    static Object[] readAhead(Method method, Object[] arguments) throws SQLException {
        boolean isStreamSetter = arguments.length == 3 && method.getName().endsWith("Stream");
        if (!isStreamSetter || !(arguments[2] instanceof Integer length) || length < 0) {
            return arguments;
        }
        Object[] copied = arguments.clone();
        try {
            if (arguments[1] instanceof InputStream bytes) {
                copied[1] = new ByteArrayInputStream(bytes.readNBytes(length));
            } else if (arguments[1] instanceof Reader text) {
                copied[1] = new StringReader(read(text, length));
            }
        } catch (IOException e) {
            throw new SQLException("The stream of parameter " + arguments[0] + " could not be read: " + e, e);
        }
        return copied;
    }

    private static String read(Reader reader, int length) throws IOException {
        StringBuilder text = new StringBuilder();
        char[] chunk = new char[Math.min(length, CHUNK_CHARS)];
        while (text.length() < length) {
            int count = reader.read(chunk, 0, Math.min(chunk.length, length - text.length()));
            if (count < 0) {
                break;
            }
            text.append(chunk, 0, count);
        }
        return text.toString();
    }
}
