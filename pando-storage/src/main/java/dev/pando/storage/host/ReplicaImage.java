package dev.pando.storage.host;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.pando.core.membership.MemberId;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * A packed replica's record and directory tree in memory, and their encoding in a slot. A name is a path within the
 * replica's directory with a slash before each part; the directory itself has the empty name. Not thread-safe.
 */
final class ReplicaImage {
    /** The number, the state, whether it is trashed, the member, the group's length, and the two counts. */
    private static final int FIXED_BYTES = 8 + 1 + 1 + 16 + 1 + 2 + 2;

    private static final int MAX_NAME_LENGTH = 128;
    private static final Pattern NAME = Pattern.compile("(/\\w[\\w.-]*)*");
    private static final MemberId NO_MEMBER = new MemberId(0, 0);
    private static final List<ReplicaRecord.State> STATES = List.of(
            ReplicaRecord.State.CREATING,
            ReplicaRecord.State.ACTIVE,
            ReplicaRecord.State.REMOVED,
            ReplicaRecord.State.DELETED);

    ReplicaRecord record;
    boolean isTrashed;

    // The names are interned, because all replicas have the same ones.
    final Set<String> directories = new TreeSet<>();
    final Map<String, FileImage> files = new TreeMap<>();

    ReplicaImage(ReplicaRecord record) {
        this.record = record;
    }

    static Path resolve(Path directory, String name) {
        return name.isEmpty() ? directory : directory.resolve(name.substring(1));
    }

    /** Returns whether the slot can hold this name, and those of its parents. */
    boolean canAdd(String name) {
        int bytes = Integer.BYTES;
        for (int end = name.length(); end >= 0; end = name.lastIndexOf('/', end - 1)) {
            bytes += 1 + end;
        }
        return name.length() <= MAX_NAME_LENGTH && bytes <= freeBytes() && NAME.matcher(name).matches();
    }

    boolean exists(String name) {
        return files.containsKey(name) || directories.contains(name);
    }

    List<String> list(String directory) {
        List<String> children = new ArrayList<>();
        for (Set<String> names : List.of(directories, files.keySet())) {
            for (String name : names) {
                if (name.lastIndexOf('/') == directory.length() && name.startsWith(directory)) {
                    children.add(name.substring(directory.length() + 1));
                }
            }
        }
        children.sort(null);
        return children;
    }

    void addDirectories(String name) {
        for (int end = name.length(); end >= 0; end = name.lastIndexOf('/', end - 1)) {
            directories.add(name.substring(0, end).intern());
        }
    }

    boolean hasSegment() {
        for (String name : files.keySet()) {
            if (name.endsWith(".log")) {
                return true;
            }
        }
        return false;
    }

    /** Returns how much more the slot can hold. */
    int freeBytes() {
        int bytes = FIXED_BYTES + record.group().length();
        for (String name : directories) {
            bytes += 1 + name.length();
        }
        for (Map.Entry<String, FileImage> file : files.entrySet()) {
            bytes += 1 + file.getKey().length() + file.getValue().encodedBytes();
        }
        return SlotFormat.MAX_CONTENT_BYTES - bytes;
    }

    ByteBuffer encode() {
        ByteBuffer out = ByteBuffer.allocate(SlotFormat.MAX_CONTENT_BYTES - freeBytes());
        MemberId member = Objects.requireNonNullElse(record.member(), NO_MEMBER);
        out.putLong(record.number()).put((byte) STATES.indexOf(record.state())).put((byte) (isTrashed ? 1 : 0));
        out.putLong(member.high()).putLong(member.low());
        putText(out, record.group());
        out.putShort((short) directories.size());
        directories.forEach(name -> putText(out, name));
        out.putShort((short) files.size());
        files.forEach((name, file) -> {
            putText(out, name);
            file.encode(out);
        });
        return out.flip();
    }

    static ReplicaImage decode(ByteBuffer in) {
        long number = in.getLong();
        ReplicaRecord.State state = STATES.get(in.get());
        boolean isTrashed = in.get() != 0;
        MemberId member = new MemberId(in.getLong(), in.getLong());
        ReplicaImage image =
                new ReplicaImage(new ReplicaRecord(number, readText(in), state, member.equals(NO_MEMBER) ? null : member));
        image.isTrashed = isTrashed;
        for (int left = in.getShort(); left > 0; left--) {
            image.directories.add(readName(in));
        }
        for (int left = in.getShort(); left > 0; left--) {
            image.files.put(readName(in), FileImage.decode(in));
        }
        return image;
    }

    private static void putText(ByteBuffer out, String text) {
        out.put((byte) text.length()).put(text.getBytes(ISO_8859_1));
    }

    private static String readName(ByteBuffer in) {
        String name = readText(in);
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("The name '" + name + "' is invalid.");
        }
        return name.intern();
    }

    private static String readText(ByteBuffer in) {
        byte[] text = new byte[Byte.toUnsignedInt(in.get())];
        in.get(text);
        return new String(text, ISO_8859_1);
    }
}
