package dev.pando.jdbc.internal.member;

import static dev.pando.jdbc.internal.member.DriverUrl.PREFIX;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the data directory in a URL. A mistake there would start an empty database in another place. Stateless. */
final class UrlDirectory {
    private static final String EXAMPLE = PREFIX + "./data";
    private static final String NEEDS_DIRECTORY = "The URL must name the member's data directory";

    private static final String MEMBER_OPTION = "(?:" + String.join("|", MemberOptions.NAMES) + ")";

    /** Finds an option that has become a part of the directory's name. */
    private static final Pattern MISPLACED_OPTION =
            Pattern.compile("[;&,:#\\s][\\w.-]+=|/" + MEMBER_OPTION + "=|[;&]" + MEMBER_OPTION + "\\s*(?=[;&]|$)");

    /** Matches what remains of a URL whose prefix was not replaced. */
    private static final Pattern SECOND_PREFIX = Pattern.compile("(?i)(?:(?:jdbc:)?(pando|sqlite):)+(.*)");

    /** Matches attempts at a database in memory, including the spelling of H2. */
    private static final Pattern MEMORY = Pattern.compile("(?i):memory.*|memory:.*|(h2:)?mem:.*");

    /** Matches addresses with ports. A single letter before a colon is a drive of Windows. */
    private static final Pattern ADDRESSES =
            Pattern.compile("(?:[\\w.-]+,\\s*)*(?:\\w[\\w.-]+|\\[[\\p{XDigit}:.]+])?:\\d{1,5}(?:[,/].*)?");

    private static final Pattern OTHER_SCHEME = Pattern.compile("(?i)(jdbc:|classpath:|:|[a-z][\\w+.:-]+://).*");

    private UrlDirectory() {}

    /** @param path the text between the prefix and the question mark */
    static Path parse(String path) {
        if (path.startsWith(":resource:")) {
            throw new IllegalArgumentException(NEEDS_DIRECTORY
                    + ", and not a resource. Keep jdbc:sqlite: for a resource"
                    + " that is only read. Otherwise copy it to a file, and write " + EXAMPLE + "?import=FILE.");
        }
        if (path.isEmpty()) {
            throw new IllegalArgumentException(NEEDS_DIRECTORY + ", as in " + EXAMPLE + ".");
        }
        if (path.startsWith("~/")) {
            throw new IllegalArgumentException(
                    "The URL's directory " + path + " begins with ~, which only a shell expands. Write its full path.");
        }
        Matcher option = MISPLACED_OPTION.matcher(path);
        if (option.find()) {
            throw new IllegalArgumentException("The URL's directory contains '" + option.group() + "'. Options must"
                    + " follow the directory after a question mark, as in " + EXAMPLE
                    + "?lease=5s&consistency=local.");
        }
        Optional<String> mistake = mistakeIn(path);
        if (mistake.isPresent() && !holdsMember(path)) { // an earlier release may have stored data there
            throw new IllegalArgumentException(mistake.get());
        }
        return Path.of(path).toAbsolutePath().normalize();
    }

    private static Optional<String> mistakeIn(String path) {
        Matcher second = SECOND_PREFIX.matcher(path);
        if (second.matches()) {
            boolean isOfSqlite = second.group(1).equalsIgnoreCase("sqlite");
            return Optional.of("The URL has a second prefix. " + remedyFor(second.group(2), isOfSqlite));
        }
        if (path.startsWith("file:")) {
            return Optional.of(NEEDS_DIRECTORY + ", without file:. " + remedyFor(path, /* isFile= */ true));
        }
        if (MEMORY.matcher(path).matches()) {
            return Optional.of("The URL would create a directory named " + path + ". " + MemoryName.USAGE);
        }
        String withoutSlash = path.replaceFirst("^/", "");
        if (ADDRESSES.matcher(withoutSlash).matches()) {
            String addresses = withoutSlash.split("/", 2)[0];
            String option = addresses.contains(",") ? "?peers=" + addresses : "?listen=" + addresses + "&found=true";
            return Optional.of("The URL has an address without two slashes. Write " + PREFIX + "//" + addresses
                    + " to connect as a client, " + EXAMPLE + option + " to run a member in this process, or " + PREFIX
                    + "./" + withoutSlash + " for a directory of that name.");
        }
        if (OTHER_SCHEME.matcher(path).matches()) { // the text may hold a password, so the message omits it
            return Optional.of(NEEDS_DIRECTORY + ", as in " + EXAMPLE + ".");
        }
        return Optional.empty();
    }

    /** @param isFile whether the target probably is a SQLite file, and not a data directory */
    private static String remedyFor(String target, boolean isFile) {
        if (target.contains(":memory:")) {
            return MemoryName.USAGE;
        }
        String path = target.replaceFirst("^file:(//(localhost)?(?=/))?", "");
        if (path.isEmpty()) {
            return "Write " + EXAMPLE + ".";
        }
        if (!isFile) {
            return "Write " + PREFIX + path + ".";
        }
        return "Write " + EXAMPLE + "?import=" + path + " to start from that SQLite file, or " + PREFIX + path
                + " if it is the data directory.";
    }

    private static boolean holdsMember(String path) {
        try {
            return MemberOptions.holdsMember(Path.of(path));
        } catch (InvalidPathException e) {
            return false; // Windows allows no colon in a name
        }
    }
}
