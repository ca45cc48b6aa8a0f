package dev.pando.storage.host;

import dev.pando.core.membership.ClusterId;
import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.files.ChecksummedText;
import dev.pando.storage.files.DurableFiles;
import dev.pando.storage.internal.Failures;
import dev.pando.storage.store.Notices;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Stores a host's {@link Declaration} and its {@link HostConflict}.
 *
 * <p>Each has a file in the {@link Catalog}'s directory, where older versions ignore it. A file that cannot be read
 * counts as absent: the host then raises the alarm again if the other side still runs. Thread-safe, with one writer.
 */
public final class RecoveryRecords {
    private static final String TITLE = "pando-recovery ";
    private static final String FORMAT = "1";
    private static final String DECLARATION_FILE = "host.declaration";
    private static final String CONFLICT_FILE = "host.conflict";

    private final HostDirectory host;
    private final Disk disk;
    private final Path directory;

    private volatile Declaration declaration;
    private volatile Optional<HostConflict> conflict;

    RecoveryRecords(HostDirectory host, Disk disk, Path directory, Notices notices) {
        this.host = host;
        this.disk = disk;
        this.directory = directory;
        this.declaration = read(DECLARATION_FILE, RecoveryRecords::parseDeclaration, notices)
                .orElse(Declaration.NONE);
        this.conflict = read(CONFLICT_FILE, RecoveryRecords::parseConflict, notices);
    }

    public Declaration declaration() {
        return declaration;
    }

    public Optional<HostConflict> conflict() {
        return conflict;
    }

    /** Durably replaces the declaration. It takes effect only if it was saved. */
    public void declare(Declaration changed) throws StorageException {
        write(
                DECLARATION_FILE,
                "given-up-at " + changed.givenUpAtMs() + "\ncloned-from " + changed.clonedFrom() + "\n"
                        + lines("given-up", changed.givenUp()));
        declaration = changed;
    }

    /** Raises the alarm. It takes effect even if it cannot be saved. */
    public void raise(HostConflict found) throws StorageException {
        conflict = Optional.of(found);
        write(
                CONFLICT_FILE,
                "cause " + found.cause() + "\nnew-side " + found.isNewSide() + "\nother " + found.otherHost()
                        + "\nfleet " + found.otherFleet() + "\n" + lines("host", found.otherHosts()));
    }

    /** Ends the alarm, even if its file cannot be deleted. */
    public void endConflict() throws StorageException {
        conflict = Optional.empty();
        host.deleteInCatalog(CONFLICT_FILE);
    }

    private static String lines(String key, List<?> values) {
        return values.stream().map(value -> key + " " + value + "\n").collect(Collectors.joining());
    }

    private void write(String name, String lines) throws StorageException {
        byte[] bytes = ChecksummedText.encode(TITLE + FORMAT + "\n" + lines);
        host.runChange(() -> DurableFiles.replace(disk, directory, name, bytes));
    }

    private <T> Optional<T> read(String name, Function<ChecksummedText, T> parser, Notices notices) {
        Path path = directory.resolve(name);
        try {
            if (!disk.exists(path)) {
                return Optional.empty();
            }
            ChecksummedText text = ChecksummedText.readIntact(disk, path, TITLE, FORMAT);
            return Optional.of(parser.apply(text));
        } catch (IOException | IllegalArgumentException e) {
            notices.warn("{} cannot be read, and is ignored. {}", path, Failures.messageOf(e));
            return Optional.empty();
        }
    }

    private static Declaration parseDeclaration(ChecksummedText text) {
        return new Declaration(
                Long.parseLong(text.required("given-up-at")),
                text.values("given-up").stream().map(ClusterId::parse).toList(),
                ClusterId.parse(text.required("cloned-from")));
    }

    private static HostConflict parseConflict(ChecksummedText text) {
        return new HostConflict(
                HostConflict.Cause.valueOf(text.required("cause")),
                Boolean.parseBoolean(text.required("new-side")),
                text.required("other"),
                ClusterId.parse(text.required("fleet")),
                text.values("host"));
    }
}
