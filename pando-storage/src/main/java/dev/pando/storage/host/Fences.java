package dev.pando.storage.host;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.Disk;
import dev.pando.storage.DiskFullException;
import dev.pando.storage.StorageException;
import dev.pando.storage.files.ChecksummedText;
import dev.pando.storage.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Stores which of a host's replicas are <i>fenced</i>: kept stopped, because their data may be outdated or a copy. A
 * {@link Standing} can fence one replica, and a {@link HostFence} fences the whole host.
 *
 * <p>Each record has its own file in the {@link Catalog}'s directory, where older versions ignore it. A file that
 * cannot be read counts as a fence. A change takes effect in memory even if it cannot be saved.
 *
 * <p>Thread-safe, with one writer for each file.
 */
public final class Fences {
    private static final String TITLE = "pando-fence ";
    private static final String FORMAT = "1";
    private static final String HOST_FILE = "host.fence";
    private static final String SUFFIX = ".standing";
    private static final Pattern STANDING_NAME = Pattern.compile("([1-9][0-9]{0,17})" + Pattern.quote(SUFFIX));

    private final HostDirectory host;
    private final Disk disk;
    private final Path directory;

    /** By replica number. */
    private final Map<Long, Standing> standings = new ConcurrentHashMap<>();

    private volatile @Nullable HostFence hostFence;

    /** Reads the files, and deletes those of replicas that no longer exist. */
    Fences(HostDirectory host, Disk disk, Path directory, List<ReplicaRecord> replicas) throws IOException {
        this.host = host;
        this.disk = disk;
        this.directory = directory;
        Set<Long> existingReplicas = new HashSet<>(host.unlisted()); // directories without a catalog record
        replicas.forEach(replica -> existingReplicas.add(replica.number()));
        for (String name : disk.list(directory)) {
            Matcher standing = STANDING_NAME.matcher(name);
            Path path = directory.resolve(name);
            if (name.equals(HOST_FILE)) {
                hostFence = readHostFence(disk, path);
            } else if (standing.matches()) {
                long number = Long.parseLong(standing.group(1));
                if (existingReplicas.contains(number)) {
                    standings.put(number, readStanding(disk, path));
                } else {
                    disk.delete(path);
                }
            }
        }
    }

    /** Returns what was last recorded for a replica. It is obsolete if it names another cluster than the replica's. */
    public Optional<Standing> standingOf(ReplicaRecord replica) {
        return Optional.ofNullable(standings.get(replica.number()));
    }

    public Optional<HostFence> ofHost() {
        return Optional.ofNullable(hostFence);
    }

    public void save(ReplicaRecord replica, Standing standing) throws StorageException {
        standings.put(replica.number(), standing);
        write(
                replica.number() + SUFFIX,
                "kind " + standing.kind() + "\ncluster " + standing.cluster() + "\nrival " + standing.rival()
                        + "\nfleet " + standing.fleet() + "\nindex " + standing.index() + "\n");
    }

    public void fenceHost(HostFence fence) throws StorageException {
        hostFence = fence;
        StringBuilder text = new StringBuilder("kind " + fence.kind() + "\nother " + fence.otherHost() + "\n");
        fence.originals().forEach(id -> text.append("original ").append(id).append('\n'));
        write(HOST_FILE, text.toString());
    }

    public void unfenceHost() throws StorageException {
        hostFence = null;
        host.deleteInCatalog(HOST_FILE);
    }

    void forget(ReplicaRecord replica) throws StorageException {
        Standing forgotten = standings.remove(replica.number());
        if (forgotten != null) {
            host.deleteInCatalog(replica.number() + SUFFIX);
        }
    }

    /** Durably replaces a file. On a full disk, leaves an empty file, which needs no space and counts as a fence. */
    private void write(String name, String lines) throws StorageException {
        host.runChange(() -> {
            try {
                DurableFiles.replace(disk, directory, name, ChecksummedText.encode(TITLE + FORMAT + "\n" + lines));
            } catch (DiskFullException e) {
                DurableFiles.replace(disk, directory, name, new byte[0]);
            }
        });
    }

    private static Standing readStanding(Disk disk, Path path) {
        try {
            ChecksummedText text = ChecksummedText.readIntact(disk, path, TITLE, FORMAT);
            return new Standing(
                    Standing.Kind.valueOf(text.required("kind")),
                    ClusterId.parse(text.required("cluster")),
                    ClusterId.parse(text.required("rival")),
                    ClusterId.parse(text.required("fleet")),
                    Long.parseLong(text.required("index")));
        } catch (IOException | IllegalArgumentException e) {
            return Standing.of(Standing.Kind.UNREADABLE, ClusterId.UNKNOWN);
        }
    }

    private static HostFence readHostFence(Disk disk, Path path) {
        try {
            ChecksummedText text = ChecksummedText.readIntact(disk, path, TITLE, FORMAT);
            return new HostFence(
                    HostFence.Kind.valueOf(text.required("kind")),
                    text.required("other"),
                    text.values("original").stream().map(MemberId::parse).toList());
        } catch (IOException | IllegalArgumentException e) {
            return new HostFence(HostFence.Kind.UNREADABLE, "", List.of());
        }
    }
}
