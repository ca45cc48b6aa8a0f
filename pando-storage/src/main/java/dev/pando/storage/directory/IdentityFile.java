package dev.pando.storage.directory;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.CorruptLogException;
import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.UnknownFormatException;
import dev.pando.storage.internal.Failures;
import dev.pando.storage.internal.Remedies;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the file that holds a member's {@link Identity}: text lines of the form {@code name value},
 * ending with a line that holds the checksum of all preceding lines. The first and last lines keep their form in every
 * future format.
 */
final class IdentityFile {
    private static final int FORMAT = 1;
    private static final String TITLE = "pando-identity ";

    /** The format of a member with a custom log store. Versions without custom stores reject it as unknown. */
    private static final String CUSTOM_LOG_FORMAT = FORMAT + "-custom-log";

    private static final String CRC = "crc ";
    private static final String REPLICA = "replica";

    /** A line that older versions ignore, so for them the member is simply removed. */
    private static final String MAY_REJOIN = "rejoin allowed";

    private IdentityFile() {}

    /** Returns whether an identity file, intact or not, is that of a member with a custom log store. */
    static boolean hasCustomLog(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8).startsWith(TITLE + CUSTOM_LOG_FORMAT + "\n");
    }

    static byte[] encode(Identity identity) {
        return encode(identity, false);
    }

    static byte[] encode(Identity identity, boolean hasCustomLog) {
        StringBuilder text = new StringBuilder();
        text.append(TITLE).append(hasCustomLog ? CUSTOM_LOG_FORMAT : FORMAT).append('\n');
        text.append("member ").append(identity.member()).append('\n');
        text.append("cluster ").append(identity.cluster()).append('\n');
        text.append("state ").append(identity.state()).append('\n');
        text.append("advertised ").append(identity.advertised()).append('\n');
        Admission admission = identity.admission();
        for (String address : admission.via()) {
            text.append("via ").append(address).append('\n');
        }
        if (admission.isReplica()) {
            text.append("as ").append(REPLICA).append('\n');
        }
        if (admission.replaced() != null) {
            text.append("replaces ").append(admission.replaced()).append('\n');
        }
        if (identity.mayRejoin()) {
            text.append(MAY_REJOIN).append('\n');
        }
        String crc = crcOf(text.toString());
        text.append(CRC).append(crc).append('\n');
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Decodes an identity.
     *
     * @param path the file's path, for error messages
     * @throws CorruptLogException if the file is corrupt
     * @throws StorageException if the file has a newer format
     */
    static Identity decode(byte[] bytes, Path path) throws StorageException {
        String text = new String(bytes, StandardCharsets.UTF_8);
        int crcAt = text.lastIndexOf(CRC);
        boolean intact = text.startsWith(TITLE)
                && crcAt > 0
                && text.substring(crcAt).equals(CRC + crcOf(text.substring(0, crcAt)) + "\n");
        if (!intact) {
            throw corrupt(path, "the checksum of the identity file is wrong.");
        }
        List<String> lines = text.substring(0, crcAt).lines().toList();
        String format = lines.get(0).substring(TITLE.length());
        if (!format.equals(Integer.toString(FORMAT)) && !format.equals(CUSTOM_LOG_FORMAT)) {
            throw new UnknownFormatException(path, format, FORMAT);
        }
        try {
            return parse(lines);
        } catch (IllegalArgumentException e) {
            throw corrupt(path, Failures.messageOf(e));
        }
    }

    /** Returns the bytes of an identity file. */
    static byte[] read(Disk disk, Path path) throws IOException {
        try (Disk.File file = disk.open(path)) {
            ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(Math.min(file.size(), 1 << 20)));
            int length = file.read(bytes, 0);
            byte[] text = new byte[length];
            bytes.flip().get(text);
            return text;
        }
    }

    private static Identity parse(List<String> lines) {
        return new Identity(
                MemberId.parse(required(lines, "member")),
                ClusterId.parse(required(lines, "cluster")),
                Identity.State.valueOf(required(lines, "state")),
                required(lines, "advertised"),
                new Admission(values(lines, "via"), isReplica(lines), replaced(lines)),
                lines.contains(MAY_REJOIN));
    }

    private static boolean isReplica(List<String> lines) {
        String as = optional(lines, "as");
        if (as != null && !as.equals(REPLICA)) {
            throw new IllegalArgumentException("the line 'as' has the unknown role '" + as + "'.");
        }
        return as != null;
    }

    private static @Nullable MemberId replaced(List<String> lines) {
        String replaced = optional(lines, "replaces");
        return replaced == null ? null : MemberId.parse(replaced);
    }

    private static String required(List<String> lines, String name) {
        String value = optional(lines, name);
        if (value == null) {
            throw new IllegalArgumentException("the line '" + name + "' is missing.");
        }
        return value;
    }

    private static @Nullable String optional(List<String> lines, String name) {
        List<String> values = values(lines, name);
        return values.isEmpty() ? null : values.get(0);
    }

    private static List<String> values(List<String> lines, String name) {
        return lines.stream()
                .filter(line -> line.startsWith(name + " "))
                .map(line -> line.substring(name.length() + 1))
                .toList();
    }

    private static String crcOf(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return "%08x".formatted(crc.getValue());
    }

    private static CorruptLogException corrupt(Path path, @Nullable String what) {
        return new CorruptLogException(
                path, 0, 0, String.valueOf(what), "Nothing was changed. Check the disk. " + Remedies.BEYOND_REPAIR);
    }
}
