package dev.pando.storage.files;

import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The content of a small text file: a title line that ends with the format, lines of the form {@code name value}, and a
 * last line with the checksum of all preceding lines. The first and last lines keep their form in every future format.
 *
 * @param format the rest of the first line, after the title
 * @param lines the lines between the first and the last
 */
public record ChecksummedText(String format, List<String> lines) {
    private static final String CRC = "crc ";
    private static final int MAX_BYTES = 1 << 20;

    /** Returns the bytes of a file with this text, which must end with a line break, and its checksum. */
    public static byte[] encode(String text) {
        return (text + lastLineAfter(text)).getBytes(StandardCharsets.UTF_8);
    }

    /** Returns null if the bytes do not start with the title, or their checksum is wrong. */
    public static @Nullable ChecksummedText decode(byte[] bytes, String title) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        int crcAt = text.lastIndexOf(CRC);
        boolean intact = text.startsWith(title)
                && crcAt > 0
                && text.substring(crcAt).equals(lastLineAfter(text.substring(0, crcAt)));
        if (!intact) {
            return null;
        }
        List<String> lines = text.substring(0, crcAt).lines().toList();
        return new ChecksummedText(lines.get(0).substring(title.length()), lines.subList(1, lines.size()));
    }

    /** Returns the bytes of a file, or its first megabyte. */
    public static byte[] read(Disk disk, Path path) throws IOException {
        try (Disk.File file = disk.open(path)) {
            ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(Math.min(file.size(), MAX_BYTES)));
            int length = file.read(bytes, 0);
            return Arrays.copyOf(bytes.array(), length);
        }
    }

    /** Returns the text of a file; null if the file is corrupt, or has another title or format. */
    public static @Nullable ChecksummedText read(Disk disk, Path path, String title, String format) throws IOException {
        ChecksummedText text = decode(read(disk, path), title);
        return text != null && text.format().equals(format) ? text : null;
    }

    /** Like {@link #read(Disk, Path, String, String)}, but throws instead of returning null. */
    public static ChecksummedText readIntact(Disk disk, Path path, String title, String format) throws IOException {
        ChecksummedText text = read(disk, path, title, format);
        if (text == null) {
            throw new StorageException("It is corrupt, or has a newer format.");
        }
        return text;
    }

    /** @throws IllegalArgumentException if no line has this name */
    public String required(String name) {
        String value = optional(name);
        if (value == null) {
            throw new IllegalArgumentException("the line '" + name + "' is missing.");
        }
        return value;
    }

    public @Nullable String optional(String name) {
        List<String> values = values(name);
        return values.isEmpty() ? null : values.get(0);
    }

    public List<String> values(String name) {
        return lines.stream()
                .filter(line -> line.startsWith(name + " "))
                .map(line -> line.substring(name.length() + 1))
                .toList();
    }

    private static String lastLineAfter(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return CRC + HexFormat.of().toHexDigits((int) crc.getValue()) + "\n";
    }
}
