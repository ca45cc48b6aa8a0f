package dev.pando.cli.settings;

import dev.pando.cli.options.PathConverter;
import dev.pando.cli.options.PathOrUrl;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * A value from a variable or a configuration file. No shell has processed it, so this class removes quotes and expands
 * {@code ~}.
 *
 * @param text the value as it was written
 * @param origin the variable, or the file and line, for messages
 * @param directory the base of a relative path, or null for the working directory
 */
record Setting(String text, String origin, @Nullable Path directory) {
    private static final List<String> QUOTES = List.of("\"\"", "''", "\u201c\u201d", "\u2018\u2019");
    private static final Pattern STARTS_WITH_IPV6 = Pattern.compile("\\[[\\p{XDigit}.]*:[\\p{XDigit}.]*:[^],]*].*");

    /** An empty value leaves the option unset, because templates and container runtimes produce such values. */
    boolean isEmpty() {
        return plain().isEmpty();
    }

    /** Returns the value as it would be given to the argument on the command line. */
    String valueFor(ArgSpec argument) {
        if (argument.typeInfo().isBoolean()) {
            return switch (plain().toLowerCase(Locale.ROOT)) {
                case "yes", "on", "1" -> "true";
                case "no", "off", "0" -> "false";
                default -> plain();
            };
        }
        if (argument.isMultiValue() && !takesOneName(argument)) {
            return items().collect(Collectors.joining(","));
        }
        boolean isPath =
                argument.type() == Path.class || (argument.type() == PathOrUrl.class && !PathOrUrl.isUrl(text));
        return isPath ? path() : plain();
    }

    /** These flags can be repeated, but each value is one name, which may contain commas, spaces and brackets. */
    private static boolean takesOneName(ArgSpec argument) {
        return argument instanceof OptionSpec option
                && List.of("--map", "--locks").contains(option.longestName());
    }

    String path() {
        String path = plain();
        if (path.equals(PathConverter.STANDARD_STREAM)) {
            return path; // resolving it would turn it into a file name
        }
        if (path.equals("~") || path.startsWith("~/") || path.startsWith("~" + File.separator)) {
            return System.getProperty("user.home") + path.substring(1);
        }
        try {
            return directory == null ? path : directory.resolve(Path.of(path)).toString();
        } catch (IllegalArgumentException e) {
            return path; // the argument's converter reports it
        }
    }

    private String plain() {
        return unquoted(text.replaceAll("^[\\h\\v]+|[\\h\\v]+$", ""));
    }

    /** Splits a list at commas and spaces. The list may be in brackets, as in YAML and TOML. */
    Stream<String> items() {
        String list = plain();
        if (list.startsWith("[")
                && list.endsWith("]")
                && !STARTS_WITH_IPV6.matcher(list).matches()) {
            list = list.substring(1, list.length() - 1);
        }
        return Stream.of(list.split("[,\\h\\v]+")).map(Setting::unquoted).filter(item -> !item.isEmpty());
    }

    private static String unquoted(String text) {
        int length = quotedLength(text);
        return length > 0 && length == text.length() ? text.substring(1, length - 1) : text;
    }

    /** Returns the length of the quotation that starts the text, including its marks, or 0 if there is none. */
    static int quotedLength(String text) {
        for (String marks : QUOTES) {
            if (text.startsWith(marks.substring(0, 1))) {
                return text.indexOf(marks.charAt(1), 1) + 1;
            }
        }
        return 0;
    }
}
