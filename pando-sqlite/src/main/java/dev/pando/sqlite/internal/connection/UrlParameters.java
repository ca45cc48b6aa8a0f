package dev.pando.sqlite.internal.connection;

import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Reads the settings in a JDBC URL and its properties, and rejects wrong separators and conflicts. Stateless. */
public final class UrlParameters {
    /** Finds what looks like the start of another parameter within a value. */
    private static final Pattern WRONG_SEPARATOR = Pattern.compile("[?;]|[,:#\\s][\\w.-]+=");

    /** The values that are compared without case. Others may be paths or date patterns, whose case matters. */
    private static final Pattern KEYWORD = Pattern.compile("(?i)true|false|on|off|integer|text|real|wal|normal|full");

    private UrlParameters() {}

    /**
     * Returns the parameters after a URL's question mark, by their names in lower case. A name without an equals sign
     * has the value {@code true}.
     *
     * @throws IllegalArgumentException if a separator is wrong, or a name has two different values
     */
    public static Map<String, String> of(String url) {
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
            add(name, value, values);
        }
        return values;
    }

    /**
     * Adds properties, including their defaults and those whose values are not strings.
     *
     * @throws IllegalArgumentException if a name already has another value
     */
    public static void addAll(Properties properties, Map<String, String> values) {
        Map<String, String> given = new TreeMap<>();
        properties.stringPropertyNames().forEach(name -> given.put(name, properties.getProperty(name)));
        properties.forEach((name, value) -> given.put(name.toString(), value.toString()));
        given.forEach((name, value) -> add(name, value.strip(), values));
    }

    private static void add(String name, String value, Map<String, String> values) {
        String earlier = values.putIfAbsent(name, value);
        if (earlier != null && !normalized(earlier).equals(normalized(value))) {
            throw new IllegalArgumentException("The property " + name + " is given twice, as '" + earlier + "' and as '"
                    + value + "'. Remove one of them.");
        }
    }

    private static String normalized(String value) {
        if (!KEYWORD.matcher(value).matches()) {
            return value;
        }
        String word = value.toLowerCase(Locale.ROOT);
        return switch (word) {
            case "on" -> "true";
            case "off" -> "false";
            default -> word;
        };
    }
}
