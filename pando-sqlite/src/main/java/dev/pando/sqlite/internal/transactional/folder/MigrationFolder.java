package dev.pando.sqlite.internal.transactional.folder;

import dev.pando.core.encoding.Utf8Text;
import dev.pando.sqlite.internal.migration.DeclaredMigration;
import dev.pando.sqlite.internal.migration.Script;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which files of a folder are migrations, and in which order they run, by the conventions of schema tools. Runs
 * on the thread that declares the migrations.
 *
 * <p>A file's version is its position, because versions are ints while files have numbers such as 1.1 or timestamps.
 */
public final class MigrationFolder {
    private static final Logger LOG = LoggerFactory.getLogger(MigrationFolder.class);

    private static final String DRIZZLE_JOURNAL = "meta/_journal.json";
    private static final Pattern JOURNAL_TAG = Pattern.compile("\"tag\"\\s*:\\s*\"([^\"]+)\"");

    private static final Pattern HIDDEN = Pattern.compile("(^|/)\\.");
    private static final Pattern NOTE_OR_BACKUP = Pattern.compile("(?i)(\\.(json|md|toml|conf|bak|orig)|~)$");
    private static final Pattern UNDO =
            Pattern.compile("(?i)(^|/)U\\d[\\d._]*__[^/]*$|[./](down|undo|rollback)\\.sql$|\\d\\.undo\\.");
    private static final Pattern FORWARD = Pattern.compile("(?i)\\d\\.do\\.|\\.up\\.sql$");

    /** Marks an undo script only if the folder has its counterpart, because a description may end with such a word. */
    private static final Pattern UNDO_SUFFIX = Pattern.compile("(?i)([_-])(down|undo|rollback)(\\.sql)$");

    /** The name of a script whose directory has the number. */
    private static final Pattern IN_OWN_DIRECTORY = Pattern.compile("(?i)/(migration|up)\\.sql$");

    private static final Pattern FLYWAY_NUMBER = Pattern.compile("[Vv](\\d+(?:[._]\\d+)*)__");
    private static final Pattern NUMBER =
            Pattern.compile("(?:[Vv]|(?i:migration|schema|patch|upgrade)[_-]?[Vv]?)?(\\d+(?:[._-]\\d+(?![^._ -]))*)");
    private static final Pattern TIMESTAMP = Pattern.compile("(20\\d\\d)[_-]?([01]\\d)[_-]?([0-3]\\d)(\\d*)(.*)");
    private static final int TIME_DIGITS = 6;

    private static final Comparator<String> BY_NUMBER =
            Comparator.comparing(MigrationFolder::numberOf, Arrays::compare);

    private final String location;
    private final SortedMap<String, byte[]> files;

    public MigrationFolder(String location, SortedMap<String, byte[]> files) {
        this.location = location;
        this.files = files;
    }

    public List<DeclaredMigration> migrations() {
        List<String> scripts = files.keySet().stream().filter(this::isMigration).toList();
        byte[] journal = files.get(DRIZZLE_JOURNAL);
        List<String> ordered = journal == null ? orderByNumber(scripts) : orderByJournal(scripts, journal);
        if (ordered.isEmpty()) {
            throw new IllegalArgumentException("The class path has no migration in the folder " + location
                    + ". Put files such as V1__init.sql into that folder below src/main/resources.");
        }
        return ordered.stream().map(this::load).toList();
    }

    private DeclaredMigration load(String path) {
        byte[] content = files.get(path);
        if (content == null) {
            throw invalid(path, "It is listed in " + DRIZZLE_JOURNAL + ", but does not exist.");
        }
        try {
            String sql = MigrationFile.sqlOf(content);
            MigrationFile.wordWithNoBreakSpace(sql).ifPresent(word -> warnOfNoBreakSpace(path, word));
            return new DeclaredMigration(path, new Script(sql));
        } catch (IllegalArgumentException e) {
            throw invalid(path, String.valueOf(e.getMessage()));
        }
    }

    /** Rejecting the file would strand a database that has run it, because a correction changes its checksum. */
    private void warnOfNoBreakSpace(String path, String word) {
        LOG.warn(
                "{} in {} has a no-break space in \"{}\", which SQLite reads as one name. Unless the migration has"
                        + " already run, replace it with a plain space.",
                path,
                location,
                word);
    }

    static boolean isSql(String path) {
        return path.toLowerCase(Locale.ROOT).endsWith(".sql");
    }

    private boolean isMigration(String path) {
        if (HIDDEN.matcher(path).find() || NOTE_OR_BACKUP.matcher(path).find()) {
            return false;
        }
        if (!isSql(path) && numberOf(path).length > 0) {
            throw invalid(
                    path,
                    "It has a number, but is not a .sql file. Rename it, or move it out of the folder."
                            + " Declare a migration in Java with Sqlite.migration().");
        }
        return isSql(path) && (FORWARD.matcher(path).find() || !isUndo(path));
    }

    private boolean isUndo(String path) {
        Matcher suffix = UNDO_SUFFIX.matcher(path);
        if (suffix.find()
                && (files.containsKey(suffix.replaceFirst("$1up$3")) || files.containsKey(suffix.replaceFirst("$3")))) {
            return true;
        }
        return UNDO.matcher(path).find();
    }

    private List<String> orderByJournal(List<String> scripts, byte[] journal) {
        List<String> listed = JOURNAL_TAG
                .matcher(Utf8Text.decode(journal, DRIZZLE_JOURNAL + " in " + location))
                .results()
                .map(tag -> tag.group(1) + ".sql")
                .toList();
        for (String path : scripts) {
            if (!listed.contains(path)) {
                LOG.warn("{} in {} does not run, because {} does not list it.", path, location, DRIZZLE_JOURNAL);
            }
        }
        return listed;
    }

    private List<String> orderByNumber(List<String> scripts) {
        List<String> ordered = scripts.stream().sorted(BY_NUMBER).toList();
        for (int i = 0; i < ordered.size(); i++) {
            String path = ordered.get(i);
            if (numberOf(path).length == 0) {
                throw invalid(
                        path,
                        "Its name does not begin with a number. Each migration runs once, so give it a"
                                + " name such as V7__views.sql, or move it out of the folder.");
            }
            if (i > 0 && isAmbiguous(ordered.get(i - 1), path)) {
                throw invalid(path, "It has the same number as " + ordered.get(i - 1) + ". Renumber or remove one.");
            }
        }
        return ordered;
    }

    /** Prisma runs directories with equal numbers in the order of their names. */
    private static boolean isAmbiguous(String first, String second) {
        boolean arePrismas = Stream.of(first, second).allMatch(path -> path.matches("[^/]+/migration\\.sql"));
        return BY_NUMBER.compare(first, second) == 0 && !arePrismas;
    }

    /** Returns the parts of a file's number, after those of its directories; none if the file has no number. */
    private static BigInteger[] numberOf(String path) {
        String numbered = IN_OWN_DIRECTORY.matcher(path).replaceFirst("");
        String name = numbered.substring(numbered.lastIndexOf('/') + 1);
        Matcher flyway = FLYWAY_NUMBER.matcher(name);
        if (flyway.lookingAt()) {
            return partsOf(flyway.group(1)).toArray(BigInteger[]::new); // Flyway ignores the directories
        }
        if (!NUMBER.matcher(name).lookingAt()) {
            return new BigInteger[0];
        }
        List<BigInteger> parts = new ArrayList<>();
        for (String segment : numbered.split("/", -1)) {
            Matcher number = NUMBER.matcher(segment);
            if (number.lookingAt()) {
                partsOf(splitTimestamp(number.group(1))).forEach(parts::add);
                parts.add(BigInteger.ONE.negate()); // so that all of 1/ precedes 1.1/
            }
        }
        return parts.toArray(BigInteger[]::new);
    }

    /** Separates the date from the time, because one folder may have 20240131, 20240131120000 and 2024-01-31-120000. */
    private static String splitTimestamp(String number) {
        Matcher timestamp = TIMESTAMP.matcher(number);
        if (!timestamp.matches()) {
            return number;
        }
        int digits = timestamp.group(4).length();
        String padding = digits == 0 ? "" : "0".repeat(Math.max(0, TIME_DIGITS - digits));
        String date = timestamp.group(1) + timestamp.group(2) + timestamp.group(3);
        return date + "." + timestamp.group(4) + padding + timestamp.group(5);
    }

    private static Stream<BigInteger> partsOf(String number) {
        return Arrays.stream(number.split("[._-]+")).map(BigInteger::new);
    }

    private IllegalArgumentException invalid(String path, String reason) {
        return new IllegalArgumentException(path + " in " + location + " cannot be a migration. " + reason);
    }
}
