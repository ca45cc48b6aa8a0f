package dev.pando.archive;

import dev.pando.ArchiveStore;
import java.net.URI;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.regex.Pattern;

/** Opens the store at an archive's location, which is a directory or a URL. Stateless. */
public final class ArchiveStores {
    /** A single letter before the colon is a drive of Windows. */
    private static final Pattern SCHEME = Pattern.compile("([A-Za-z][A-Za-z0-9+.-]+):(.*)", Pattern.DOTALL);

    private static final String FORMS = "Use a directory, or a URL such as s3://bucket/prefix.";

    private ArchiveStores() {}

    /** Returns whether a location is meant as a URL, although it may be invalid. */
    public static boolean isUrl(String location) {
        return SCHEME.matcher(location).matches();
    }

    /**
     * Checks the syntax of a location.
     *
     * @throws IllegalArgumentException if it is invalid. The message never quotes credentials
     */
    public static void check(String location) {
        directoryOf(location);
    }

    /**
     * Returns the directory that a location names, or empty if another kind of store has it.
     *
     * @throws IllegalArgumentException if the location is invalid
     */
    public static Optional<Path> directoryOf(String location) {
        if (location.isBlank()) {
            throw new IllegalArgumentException("The archive's location is empty. " + FORMS);
        }
        if (location.equals("-")) {
            throw new IllegalArgumentException("An archive cannot be standard input or output. " + FORMS);
        }
        if (location.startsWith("~")) {
            throw new IllegalArgumentException(
                    "The archive's location begins with ~, which only a shell expands. Use the full path.");
        }
        if (!isUrl(location)) {
            return Optional.of(Path.of(location));
        }
        URI url = parseUrl(location);
        return url.getScheme().equalsIgnoreCase("file") ? Optional.of(Path.of(url)) : Optional.empty();
    }

    private static URI parseUrl(String location) {
        if (location.contains("@") || location.contains("?")) {
            throw new IllegalArgumentException("The archive's URL must have neither credentials nor parameters. Give"
                    + " them to the store's own sources, such as AWS_ACCESS_KEY_ID, AWS_REGION and AWS_ENDPOINT_URL.");
        }
        URI url = URI.create(location.replace(" ", "%20"));
        if (url.getRawAuthority() == null && !url.getScheme().equalsIgnoreCase("file")) {
            throw new IllegalArgumentException("The archive's URL " + location + " is incomplete. " + FORMS);
        }
        return url;
    }

    /**
     * Returns the store, without contacting it.
     *
     * @throws IllegalArgumentException if the location is invalid, or no provider has its scheme
     */
    public static ArchiveStore open(String location) {
        Optional<Path> directory = directoryOf(location);
        if (directory.isPresent()) {
            return new DirectoryStore(directory.get().toAbsolutePath());
        }
        URI url = parseUrl(location);
        String scheme = url.getScheme().toLowerCase(Locale.ROOT);
        ClassLoader loader = ArchiveStore.class.getClassLoader();
        for (ArchiveStore.Provider provider : ServiceLoader.load(ArchiveStore.Provider.class, loader)) {
            if (provider.scheme().equals(scheme)) {
                return provider.open(url);
            }
        }
        throw new IllegalArgumentException(
                scheme.equals("s3")
                        ? "The archive " + location + " needs the dependency dev.pando:pando-s3. Add it."
                        : "The archive " + location + " has the unknown scheme " + scheme + ". " + FORMS);
    }
}
