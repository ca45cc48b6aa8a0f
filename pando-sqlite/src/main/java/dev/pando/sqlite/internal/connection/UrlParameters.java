package dev.pando.sqlite.internal.connection;

import dev.pando.sqlite.internal.changes.DateSettings;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Reads the settings in a JDBC URL and its properties, and rejects wrong separators and conflicts. Stateless. */
public final class UrlParameters {
    /** Finds what looks like the start of another parameter within a value. */
    private static final Pattern WRONG_SEPARATOR = Pattern.compile("[?;]|[,:#\\s][\\w.-]+=");

    /** Returns an object that is equal for all spellings of a setting's value. */
    public interface Meaning {
        Object of(String name, String text);
    }

    private UrlParameters() {}

    /**
     * Returns the parameters after a URL's question mark, by their names in lower case. A name without an equals sign
     * has the value {@code true}.
     *
     * @throws IllegalArgumentException if a separator is wrong, or a name has two different values
     */
    public static Map<String, String> of(String url) {
        return of(url, UrlParameters::valueOf);
    }

    /** Like {@link #of(String)}, for a caller that has settings of its own. */
    public static Map<String, String> of(String url, Meaning meaning) {
        Map<String, String> values = new TreeMap<>();
        int query = url.indexOf('?');
        if (query < 0) {
            return values;
        }
        for (String parameter : url.substring(query + 1).split("&", -1)) {
            if (parameter.isBlank()) {
                continue;
            }
            String[] parts = parameter.split("=", 2);
            String name = parts[0].strip().toLowerCase(Locale.ROOT);
            String value = parts.length == 1 ? "true" : parts[1].strip();
            if (WRONG_SEPARATOR.matcher(name).find()
                    || WRONG_SEPARATOR.matcher(value).find()) {
                throw new IllegalArgumentException("The URL's parameter " + name + " has a second question mark or"
                        + " another wrong separator. Separate parameters with &, as in ?foreign_keys=on&date_class=TEXT."
                        + " Pass a value that needs such a character as a property.");
            }
            add(name, value, values, meaning);
        }
        return values;
    }

    /**
     * Adds properties, including their defaults and those whose values are not strings.
     *
     * @throws IllegalArgumentException if a name already has another value
     */
    public static void addAll(Properties properties, Map<String, String> values) {
        addAll(properties, values, UrlParameters::valueOf);
    }

    /** Like {@link #addAll(Properties, Map)}, for a caller that has settings of its own. */
    public static void addAll(Properties properties, Map<String, String> values, Meaning meaning) {
        Map<String, String> given = new TreeMap<>();
        properties.stringPropertyNames().forEach(name -> given.put(name, properties.getProperty(name)));
        properties.forEach((name, value) -> given.put(name.toString(), value.toString()));
        given.forEach((name, value) -> add(name, value.strip(), values, meaning));
    }

    private static void add(String name, String value, Map<String, String> values, Meaning meaning) {
        String earlier = values.putIfAbsent(name, value);
        if (earlier != null && !meaning.of(name, earlier).equals(meaning.of(name, value))) {
            throw new IllegalArgumentException("The property " + name + " is given twice, as '" + earlier + "' and as '"
                    + value + "'. Remove one of them.");
        }
    }

    /** The {@link Meaning} of sqlite-jdbc's properties. SQLite accepts a number in place of many keywords. */
    public static Object valueOf(String name, String text) {
        if (name.equals(DateSettings.PATTERN)) {
            return text;
        }
        String word = DriverProperties.unquoted(text).toLowerCase(Locale.ROOT);
        List<String> numbered = switch (name) {
            case "synchronous" -> List.of("off", "normal", "full", "extra");
            case "temp_store" -> List.of("default", "file", "memory");
            case "auto_vacuum" -> List.of("none", "full", "incremental");
            default -> List.of();
        };
        if (numbered.contains(word)) {
            return Integer.toString(numbered.indexOf(word));
        }
        return switch (word) {
            case "on", "yes", "true" -> "1";
            case "off", "no", "false" -> "0";
            default -> word;
        };
    }
}
