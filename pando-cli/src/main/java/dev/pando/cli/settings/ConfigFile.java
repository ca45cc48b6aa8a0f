package dev.pando.cli.settings;

import dev.pando.cli.options.PathConverter;
import dev.pando.core.encoding.Utf8Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses a configuration file of {@code key = value} or {@code key: value} lines.
 *
 * <p>{@link java.util.Properties} is not used: it drops the backslashes of Windows paths, accepts duplicate keys and
 * reports no line numbers.
 */
final class ConfigFile {
    private static final int MAX_KIB = 64;
    private static final Pattern IGNORED = Pattern.compile("|[#!;].*|---");
    private static final Pattern COMMENT = Pattern.compile("(?:^| )#");
    private static final Pattern ASSIGNMENT =
            Pattern.compile("(?:export +)?(?<key>(?:--)?\\p{L}[\\p{L}\\d_.-]{0,63})(?: *=|:| +: | |$)(?<value>.*)");

    private final Path file;
    private final SettingKeys keys;
    private final List<String> lines;
    private final Map<String, Setting> settings = new HashMap<>();

    /** The number of lines consumed, which is also the number of the current line. */
    private int position;

    private ConfigFile(Path file, SettingKeys keys, String text) {
        this.file = file;
        this.keys = keys;
        this.lines =
                text.lines().map(line -> line.replaceAll("\\h", " ").strip()).toList();
    }

    /**
     * Returns the file's settings by key.
     *
     * @param name the file's name, and the flag or variable that gave it
     * @throws IllegalArgumentException if the file is unreadable or invalid; the message is for the user
     */
    static Map<String, Setting> read(Setting name, SettingKeys keys) {
        Path file;
        try {
            file = PathConverter.parse(name.path());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(name.origin() + ": " + e.getMessage(), e);
        }
        return new ConfigFile(file, keys, textOf(file, name.origin())).parse();
    }

    private static String textOf(Path file, String origin) {
        String subject = "the configuration file " + file + " (from " + origin + ")";
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes((MAX_KIB << 10) + 1);
        } catch (NoSuchFileException e) {
            throw new IllegalArgumentException(subject + " does not exist", e);
        } catch (AccessDeniedException e) {
            throw new IllegalArgumentException(subject + " cannot be read; check its permissions", e);
        } catch (IOException e) {
            throw new IllegalArgumentException(subject + " cannot be read: " + e.getMessage(), e);
        }
        if (bytes.length > MAX_KIB << 10) {
            throw new IllegalArgumentException(subject + " exceeds " + MAX_KIB + " KiB; check its name");
        }
        return Utf8Text.decode(bytes, subject);
    }

    private Map<String, Setting> parse() {
        // A pipe has no directory that its relative paths could refer to.
        Path directory = Files.isRegularFile(file) ? file.getParent() : null;
        for (String line = nextLine(); line != null; line = nextLine()) {
            String origin = file + ":" + position;
            Matcher assignment = ASSIGNMENT.matcher(line);
            if (!assignment.matches()) {
                throw new IllegalArgumentException(origin + ": expected `key = value`");
            }
            String key = knownKey(assignment.group("key"), origin);
            boolean isBare = withoutComment(line).equals(assignment.group("key"));
            if (isBare && !keys.isSwitch(key)) {
                throw new IllegalArgumentException(
                        origin + ": '" + key + "' has no value; write `" + key + " = VALUE`");
            }
            String value = isBare ? "true" : continued(withoutComment(assignment.group("value")));
            Setting earlier = settings.put(key, new Setting(value, origin, directory));
            if (earlier != null) {
                throw new IllegalArgumentException(origin + ": '" + key + "' is already set at " + earlier.origin()
                        + "; remove one of them, or " + listAdvice(key));
            }
        }
        settings.values().removeIf(Setting::isEmpty);
        return settings;
    }

    private static String listAdvice(String key) {
        return switch (key) {
            case "map" -> "list several maps as `maps = a, b`";
            case "locks" -> "list several lock tables as `lock-tables = a, b`";
            default -> "separate the values of a list with commas";
        };
    }

    private @Nullable String nextLine() {
        while (position < lines.size()) {
            String line = lines.get(position++);
            if (!IGNORED.matcher(line).matches()) {
                return line;
            }
        }
        return null;
    }

    private String knownKey(String name, String origin) {
        String key = SettingKeys.normalized(name);
        if (keys.isFlagOnly(key)) {
            throw new IllegalArgumentException(
                    origin + ": '" + name + "' is not a setting; give --" + key + " on the command line");
        }
        if (!keys.contains(key)) {
            throw new IllegalArgumentException(origin + ": unknown key '" + name + "'"
                    + keys.suggestion(key)
                            .map(similar -> ". Did you mean `" + similar + "`?")
                            .orElse(""));
        }
        return key;
    }

    /**
     * Adds the lines that continue a list: after a backslash that follows a comma or a space, or as YAML items. Any other
     * final backslash ends a Windows path.
     */
    private String continued(String start) {
        String value = start;
        while (true) {
            int before = position;
            String next = nextLine();
            if (next != null && (value.equals("\\") || value.endsWith(",\\") || value.endsWith(" \\"))) {
                value = value.substring(0, value.length() - 1) + withoutComment(next);
            } else if (next != null && next.startsWith("- ") && start.isEmpty()) {
                value = (value.isEmpty() ? "" : value + ",") + withoutComment(next.substring(2));
            } else {
                position = before;
                return value;
            }
        }
    }

    /** A comment starts at a {@code #} that follows a space and is outside quotes. */
    private static String withoutComment(String text) {
        String value = text.strip();
        Matcher comment = COMMENT.matcher(value);
        return comment.find(Setting.quotedLength(value))
                ? value.substring(0, comment.start()).strip()
                : value;
    }
}
