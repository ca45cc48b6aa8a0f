package dev.pando.storage.host;

import dev.pando.core.membership.MemberId;
import dev.pando.storage.Disk;
import dev.pando.storage.DiskFullException;
import dev.pando.storage.files.ChecksummedText;
import dev.pando.storage.files.DurableFiles;
import dev.pando.storage.store.UnknownFormatException;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The file that holds one {@link ReplicaRecord}. Its length never changes. One thread at a time may write it. */
record CatalogFile(Disk disk, Path catalog, ReplicaName name) {
    private static final int FORMAT = 1;
    private static final String TITLE = "pando-replica ";
    private static final String SUFFIX = ".replica";
    private static final int STATE_LENGTH = 8;
    private static final MemberId NO_MEMBER = new MemberId(0, 0);

    /** Returns the replica that a file in the catalog is named after; null for any other file. */
    static @Nullable ReplicaName replicaOf(String fileName) {
        return fileName.endsWith(SUFFIX)
                ? ReplicaName.parse(fileName.substring(0, fileName.length() - SUFFIX.length()))
                : null;
    }

    Path path() {
        return catalog.resolve(name + SUFFIX);
    }

    /**
     * Returns null if the file is missing, unreadable or corrupt, or holds another replica's record.
     *
     * @throws UnknownFormatException if the file has a newer format
     */
    @Nullable ReplicaRecord read() throws UnknownFormatException {
        ChecksummedText text;
        try {
            text = ChecksummedText.decode(ChecksummedText.read(disk, path()), TITLE);
        } catch (IOException e) {
            return null;
        }
        if (text == null) {
            return null;
        }
        if (!text.format().equals(Integer.toString(FORMAT))) {
            throw new UnknownFormatException(path(), text.format(), FORMAT);
        }
        try {
            ReplicaRecord record = parse(text);
            return ReplicaName.of(record).equals(name) ? record : null;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** Writes the file atomically and durably. */
    void write(ReplicaRecord record) throws IOException {
        DurableFiles.replace(disk, catalog, name + SUFFIX, encode(record));
    }

    /**
     * Like {@link #write}, but overwrites the file in place if the disk is full, so that deleting a group can free
     * space. A crash may then corrupt the file, and the record is rebuilt.
     */
    void update(ReplicaRecord record) throws IOException {
        try {
            write(record);
        } catch (DiskFullException e) {
            if (!disk.exists(path())) {
                throw e;
            }
            DurableFiles.overwrite(disk, path(), encode(record));
        }
    }

    private static byte[] encode(ReplicaRecord record) {
        String state = record.state().name();
        return ChecksummedText.encode(TITLE + FORMAT + "\n"
                + "number " + record.number() + "\n"
                + "group " + record.group() + "\n"
                + "state " + state + " ".repeat(STATE_LENGTH - state.length()) + "\n"
                + "member " + (record.member() == null ? NO_MEMBER : record.member()) + "\n");
    }

    private static ReplicaRecord parse(ChecksummedText text) {
        MemberId member = MemberId.parse(text.required("member"));
        return new ReplicaRecord(
                Long.parseLong(text.required("number")),
                text.required("group"),
                ReplicaRecord.State.valueOf(text.required("state").strip()),
                member.equals(NO_MEMBER) ? null : member);
    }
}
