package dev.pando.cli.certs;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;

import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.storage.FileDisk;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/** Writes keys and certificates durably. Neither a running member nor a crash sees part of a file. */
final class AtomicFiles {
    private static final String OWNER_ONLY = "rw-------";
    private static final String READABLE = "rw-r--r--";

    private AtomicFiles() {}

    /** Creates a file that only its owner could ever read. Never replaces a file. */
    static void createKey(Path file, String pem) throws IOException {
        write(file, pem.getBytes(US_ASCII), OWNER_ONLY, /* replaces= */ false);
    }

    /** Creates or replaces a file that holds no secret, such as a certificate. */
    static void writePublic(Path file, String text) throws IOException {
        write(file, text.getBytes(US_ASCII), READABLE, /* replaces= */ true);
    }

    static void replaceKey(Path file, String pem) throws IOException {
        write(file, pem.getBytes(US_ASCII), OWNER_ONLY, /* replaces= */ true);
    }

    static void copyKey(Path source, Path target) throws IOException {
        copy(source, target, OWNER_ONLY);
    }

    static void copyCertificate(Path source, Path target) throws IOException {
        copy(source, target, READABLE);
    }

    /** Leaves an identical target alone, so that it keeps the owner and permissions that the operator gave it. */
    private static void copy(Path source, Path target, String permissions) throws IOException {
        if (!Files.exists(target) || Files.mismatch(source, target) >= 0) {
            write(target, Files.readAllBytes(source), permissions, /* replaces= */ true);
        }
    }

    private static void write(Path file, byte[] content, String permissions, boolean replaces) throws IOException {
        Path directory = requireNonNull(file.toAbsolutePath().getParent());
        FileDisk disk = new FileDisk();
        Path temporary;
        try {
            disk.createDirectories(directory);
            temporary = Files.createTempFile(directory, ".pando-", ".tmp", attributes(directory, permissions));
        } catch (AccessDeniedException e) {
            throw new CommandException(
                    ExitCode.FAILED,
                    "cannot write " + file + "; check the directory's permissions, or choose other paths with --out"
                            + " and --ca-key",
                    e);
        }
        try {
            Files.write(temporary, content, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
            if (replaces) {
                Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
            } else {
                linkIfAbsent(file, temporary);
            }
        } catch (FileAlreadyExistsException e) {
            throw new CommandException(
                    ExitCode.FAILED, file + " already exists and was not overwritten; run the command again", e);
        } finally {
            Files.deleteIfExists(temporary);
        }
        disk.syncDirectory(directory);
    }

    /** A hard link, unlike a rename, fails atomically if another process has just created the file. */
    private static void linkIfAbsent(Path file, Path temporary) throws IOException {
        try {
            Files.createLink(file, temporary);
        } catch (UnsupportedOperationException | FileSystemException e) {
            Files.move(temporary, file); // for file systems without hard links; also fails if the file exists
        }
    }

    private static FileAttribute<?>[] attributes(Path directory, String permissions) {
        if (!directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            return new FileAttribute<?>[0];
        }
        return new FileAttribute<?>[] {
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
        };
    }
}
