package dev.pando.storage.host;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.Disk;
import dev.pando.storage.JournalBarrier;
import dev.pando.storage.StorageException;
import dev.pando.storage.access.PolicyMarker;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.files.ChecksummedText;
import dev.pando.storage.files.DurableFiles;
import dev.pando.storage.files.HostLayout;
import dev.pando.storage.internal.Failures;
import dev.pando.storage.internal.LockFiles;
import dev.pando.storage.store.UnknownFormatException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The file that marks a directory as a host's, and holds its format, ID and fleet. Stateless. */
final class HostIdentityFile {
    private static final int FORMAT = 1;

    /** Adds the fleet. An older version, which would ignore the fleet, rejects it. */
    private static final int FLEET_FORMAT = 2;

    private static final String TITLE = "pando-host ";

    /** Names allowed in an empty directory: leftovers of an earlier attempt, and what a file system puts in its root. */
    private static final Set<String> EMPTY = Set.of(
            LockFiles.LOCK,
            LockFiles.OWNER,
            HostLayout.IDENTITY + DurableFiles.UNFINISHED,
            JournalBarrier.FILE_NAME,
            PolicyMarker.NAME,
            "lost+found");

    private static final String REMEDY = " Nothing was changed. Put the file back, or start a host with an empty data"
            + " directory and replace this host's replicas."
            + " Keep this directory, which may hold a group's newest data.";

    record Content(MemberId id, FleetMembership fleet) {}

    private HostIdentityFile() {}

    /**
     * Returns the ID and fleet of the host in a directory; null if the directory is empty or does not exist.
     *
     * @throws StorageException if the directory holds anything else, or the file is corrupt or has a newer format
     */
    static @Nullable Content read(Disk disk, Path directory) throws IOException {
        List<String> names = disk.list(directory);
        Path path = directory.resolve(HostLayout.IDENTITY);
        if (names.contains(HostLayout.IDENTITY)) {
            return decode(ChecksummedText.read(disk, path), path);
        }
        if (DataDirectory.holdsMember(disk, directory)) {
            throw new StorageException(directory + " is the data directory of a single member, not of a host. Nothing"
                    + " was changed. Resume the member there, or give the host an empty directory.");
        }
        if (names.contains(HostLayout.CATALOG) || names.contains(HostLayout.REPLICAS)) {
            throw new StorageException(path + " is missing, although the directory holds a host's data." + REMEDY);
        }
        for (String name : names) {
            if (!EMPTY.contains(name)) {
                throw new StorageException(directory + " contains files that do not belong to a host, such as '" + name
                        + "'. Specify an empty directory, or a path that does not exist yet.");
            }
        }
        return null;
    }

    static void write(Disk disk, Path directory, MemberId id) throws IOException {
        byte[] bytes = ChecksummedText.encode(TITLE + FORMAT + "\nid " + id + "\n");
        DurableFiles.replace(disk, directory, HostLayout.IDENTITY, bytes);
    }

    static void writeFleet(Disk disk, Path directory, MemberId id, FleetMembership fleet) throws IOException {
        StringBuilder text = new StringBuilder(
                TITLE + FLEET_FORMAT + "\nid " + id + "\nfleet " + fleet.id() + "\naddress " + fleet.address() + "\n");
        if (!fleet.movedFrom().isEmpty()) {
            text.append("moved-from ").append(fleet.movedFrom()).append('\n');
        }
        fleet.contacts()
                .forEach(contact -> text.append("contact ").append(contact).append('\n'));
        DurableFiles.replace(disk, directory, HostLayout.IDENTITY, ChecksummedText.encode(text.toString()));
    }

    private static Content decode(byte[] bytes, Path path) throws StorageException {
        ChecksummedText text = ChecksummedText.decode(bytes, TITLE);
        if (text == null) {
            throw new StorageException(path + " is corrupt: its checksum is wrong." + REMEDY);
        }
        if (!text.format().equals(Integer.toString(FORMAT)) && !text.format().equals(Integer.toString(FLEET_FORMAT))) {
            throw new UnknownFormatException(path, text.format(), FLEET_FORMAT);
        }
        try {
            String fleet = text.optional("fleet");
            return new Content(
                    MemberId.parse(text.required("id")),
                    fleet == null
                            ? FleetMembership.NONE
                            : new FleetMembership(
                                    ClusterId.parse(fleet),
                                    text.required("address"),
                                    text.values("contact"),
                                    Objects.requireNonNullElse(text.optional("moved-from"), "")));
        } catch (IllegalArgumentException e) {
            throw new StorageException(path + " is corrupt: " + Failures.messageOf(e) + REMEDY, e);
        }
    }
}
