package dev.pando.storage;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/**
 * Finds paths that the JVM has garbled. The JVM decodes its arguments and the name of its working directory with the
 * locale's character set, and substitutes a placeholder for every other byte. Such a path names another directory than
 * the user meant, where a member would find no data and bootstrap a second cluster.
 */
final class FileDiskNames {
    private static final char PLACEHOLDER = '\ufffd';

    private FileDiskNames() {}

    /** Rejects a path that cannot be used, with the reason and the remedy. */
    static void check(String path, boolean isRelative) throws StorageException {
        if (isGarbled(path)) {
            throw garbled("The path " + path, "a path");
        }
        String workingDirectory = System.getProperty("user.dir", "");
        if (isRelative && isGarbled(workingDirectory)) {
            throw garbled(
                    "The path '" + path + "' is relative, and the working directory " + workingDirectory,
                    "an absolute path");
        }
    }

    /** A name that really contains the placeholder is accepted if it exists. */
    private static boolean isGarbled(String path) {
        int last = path.lastIndexOf(PLACEHOLDER);
        if (last < 0) {
            return false;
        }
        int end = path.indexOf('/', last);
        try {
            return !Files.exists(Path.of(end < 0 ? path : path.substring(0, end)));
        } catch (InvalidPathException e) {
            return true;
        }
    }

    private static StorageException garbled(String subject, String alternative) {
        return new StorageException(subject.replace(PLACEHOLDER, '?')
                + " has characters that the locale's character set ("
                + System.getProperty("native.encoding") + ") cannot represent. Start the JVM in a locale that matches"
                + " the name, such as LC_ALL=C.UTF-8, or use " + alternative + " with only ASCII characters.");
    }
}
