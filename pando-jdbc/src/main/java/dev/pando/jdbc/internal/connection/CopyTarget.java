package dev.pando.jdbc.internal.connection;

import dev.pando.backup.NewFile;
import dev.pando.jdbc.internal.store.PlainFiles;
import dev.pando.sqlite.internal.jdbc.Rows;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.sqlite.core.Codes;
import org.sqlite.core.DB;

/**
 * The file to which {@code VACUUM INTO} or {@code backup to} writes. The export goes to a directory beside it. A new
 * target then appears by a rename. SQLite writes an existing one in a transaction, so that a failure leaves its old
 * content, and its other connections stay valid. One thread uses it.
 */
final class CopyTarget {
    /** SQLite takes these names for a database that ends with the statement. */
    private static final Set<String> THROWAWAY_NAMES = Set.of("", ":memory:");

    private static final Pattern URI_PREFIX = Pattern.compile("file:(//(localhost)?(?=/))?");

    /** Without symbolic links. */
    private final Path file;

    private final IfExists ifExists;

    /** What happens to a target that has a database. */
    enum IfExists {
        FAIL,
        REPLACE
    }

    /** Writes the database to a new file. */
    interface Export {
        void to(Path file) throws SQLException;
    }

    private CopyTarget(Path file, IfExists ifExists) {
        this.file = file;
        this.ifExists = ifExists;
    }

    /** @param name the value of the statement's expression */
    static void write(@Nullable Object name, IfExists ifExists, Path dataDirectory, Export export) throws SQLException {
        if (!(name instanceof String || name instanceof Rows.StoredText)) {
            throw DB.newSQLException(Codes.SQLITE_ERROR, "non-text filename");
        }
        if (THROWAWAY_NAMES.contains(name.toString())) {
            return;
        }
        try {
            Path file = realPathOf(pathOf(name.toString()));
            if (file.startsWith(dataDirectory.toRealPath())) {
                throw cannotOpen(name, "It is in the member's data directory. Choose a file outside " + dataDirectory);
            }
            new CopyTarget(file, ifExists).write(export);
        } catch (IOException | IllegalArgumentException e) {
            throw cannotOpen(name, e.toString());
        }
    }

    private static Path pathOf(String name) throws SQLException {
        Matcher uri = URI_PREFIX.matcher(name);
        if (!uri.lookingAt()) {
            return Path.of(name);
        }
        String path = name.substring(uri.end()).replaceFirst("\\?mode=rwc$", "");
        if (path.contains("?") || path.contains("#") || path.startsWith("//") || THROWAWAY_NAMES.contains(path)) {
            throw cannotOpen(name, "Name a local file, without parameters");
        }
        return Path.of(URLDecoder.decode(path.replace("+", "%2B"), StandardCharsets.UTF_8));
    }

    private static Path realPathOf(Path path) throws IOException {
        if (Files.isDirectory(path)) {
            throw new IOException("It is a directory");
        }
        if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            return path.toRealPath();
        }
        Path directory = Objects.requireNonNull(path.toAbsolutePath().getParent());
        return directory.toRealPath().resolve(path.getFileName());
    }

    private static SQLException cannotOpen(Object name, String reason) {
        return DB.newSQLException(Codes.SQLITE_CANTOPEN, "unable to open database: " + name + ". " + reason);
    }

    private void write(Export export) throws IOException, SQLException {
        requireAcceptable(); // before the export, which may take long
        Path scratch = Files.createTempDirectory(file.getParent(), "pando-export-");
        try {
            Path complete = scratch.resolve("complete.db");
            export.to(complete);
            publish(complete);
        } finally {
            PlainFiles.deleteQuietly(scratch);
        }
    }

    private void requireAcceptable() throws SQLException {
        if (file.toFile().length() == 0) {
            return;
        }
        PlainFiles.requireDatabase(file);
        if (ifExists == IfExists.FAIL) {
            throw DB.newSQLException(Codes.SQLITE_ERROR, "output file already exists");
        }
    }

    private void publish(Path complete) throws IOException, SQLException {
        if (Files.exists(file)) {
            requireAcceptable();
            PlainFiles.overwrite(complete, file);
        } else {
            NewFile.requireNoSqliteLog(file);
            Files.move(complete, file);
        }
    }
}
