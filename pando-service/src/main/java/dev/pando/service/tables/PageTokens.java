package dev.pando.service.tables;

import dev.pando.CommandRejectedException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.zip.CRC32C;

/**
 * Encodes a position in a table or an index as the token of a {@code Page}. A checksum, which covers the name of that
 * table or index, tells a token from any other text. Stateless.
 */
final class PageTokens {
    private PageTokens() {}

    /** @param start the prefix of all positions */
    static String encode(byte[] position, byte[] start) {
        ByteBuffer token = ByteBuffer.allocate(Integer.BYTES + position.length - start.length)
                .putInt(checksumOf(position))
                .put(position, start.length, position.length - start.length);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(token.array());
    }

    static byte[] decode(String text, byte[] start) {
        try {
            ByteBuffer token = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text.strip()));
            int checksum = token.getInt();
            byte[] position = ByteBuffer.allocate(start.length + token.remaining())
                    .put(start)
                    .put(token)
                    .array();
            if (checksum != checksumOf(position)) {
                throw invalid();
            }
            return position;
        } catch (IllegalArgumentException | BufferUnderflowException e) {
            throw invalid();
        }
    }

    private static int checksumOf(byte[] position) {
        CRC32C checksum = new CRC32C();
        checksum.update(position);
        return (int) checksum.getValue();
    }

    private static CommandRejectedException invalid() {
        return new CommandRejectedException(
                "The page's token is invalid. Use the one that the previous page has returned.");
    }
}
