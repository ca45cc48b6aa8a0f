package dev.pando.docs;

import dev.pando.Raft;
import dev.pando.RaftOptions;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Generates the tables of {@link RaftOptions} for the configuration reference. Defaults are read from the options and
 * ranges are found by probing them, so neither can drift from the code.
 */
final class OptionsReference {
    private static final String SOURCE = "pando-runtime/src/main/java/dev/pando/RaftOptions.java";

    private OptionsReference() {}

    /** Returns the table of the numeric options. */
    static String ranges() {
        return options()
                .filter(OptionsReference::isAmount)
                .map(option -> "| `%s` | %s | %s |\n".formatted(option.getName(), defaultOf(option), allowed(option)))
                .collect(Collectors.joining("", "| Option | Default | Range |\n| --- | --- | --- |\n", ""));
    }

    /** Returns a section with the Javadoc of every option. */
    static String descriptions(Path root) throws IOException {
        JavadocText javadoc = JavadocText.read(List.of(root.resolve(SOURCE)));
        return options()
                .map(option -> row(option, javadoc))
                .collect(Collectors.joining("", "\n## All options\n\n| Option | Description |\n| --- | --- |\n", ""));
    }

    private static Stream<Method> options() {
        return Arrays.stream(RaftOptions.class.getMethods())
                .filter(method -> method.getReturnType() == RaftOptions.class)
                .sorted(Comparator.comparing(Method::getName)
                        .thenComparing(Method::getParameterCount)
                        .thenComparing(Method::toString)); // reflection returns overloads in any order
    }

    private static String row(Method option, JavadocText javadoc) {
        String parameters = Arrays.stream(option.getParameters())
                .map(each -> each.getType().getSimpleName() + " " + each.getName())
                .collect(Collectors.joining(", "));
        String text = javadoc.of("RaftOptions." + option.getName()).replace("|", "\\|");
        return "| `%s(%s)` | %s |\n".formatted(option.getName(), parameters, text);
    }

    private static String defaultOf(Method option) {
        Object value = valueOf(option.getName());
        if (value instanceof Duration duration) {
            return time(duration.toMillis());
        }
        if (value instanceof Number number) {
            // A default outside the valid range means that there is no limit.
            return isAccepted(option, number.longValue()) ? amount(option, number.longValue()) : "None";
        }
        return "None";
    }

    private static @Nullable Object valueOf(String option) {
        String capital = option.substring(0, 1).toUpperCase(Locale.ROOT) + option.substring(1);
        for (String getter : List.of(option, option + "Ms", "is" + capital)) {
            try {
                Object value = RaftOptions.class.getMethod(getter).invoke(Raft.options());
                return value instanceof RaftOptions ? null : value;
            } catch (NoSuchMethodException e) {
                // Try the next name.
            } catch (IllegalAccessException | InvocationTargetException e) {
                throw new IllegalStateException("Cannot call the getter " + getter, e);
            }
        }
        return null;
    }

    /** Returns the valid range of a numeric option. */
    private static String allowed(Method option) {
        long most = option.getParameterTypes()[0] == int.class ? Integer.MAX_VALUE : Long.MAX_VALUE / 1_000_000;
        LongPredicate isAccepted = amount -> isAccepted(option, amount);
        long within = 0;
        for (long amount = 1; !isAccepted.test(within) && amount <= most / 2; amount *= 2) {
            within = amount;
        }
        long least = edge(isAccepted, within, -1);
        boolean isBounded = !isAccepted.test(most);
        String from = amount(option, least);
        return isBounded ? from + " to " + amount(option, edge(isAccepted, within, most)) : from + " or more";
    }

    /** Finds the last accepted value between an accepted and a rejected one, by binary search. */
    private static long edge(LongPredicate isAccepted, long accepted, long rejected) {
        long good = accepted;
        long bad = rejected;
        while (Math.abs(bad - good) > 1) {
            long middle = good + (bad - good) / 2;
            if (isAccepted.test(middle)) {
                good = middle;
            } else {
                bad = middle;
            }
        }
        return good;
    }

    private static boolean isAccepted(Method option, long amount) {
        Object argument = amount;
        if (isTime(option)) {
            argument = Duration.ofMillis(amount);
        } else if (option.getParameterTypes()[0] == int.class) {
            argument = (int) amount;
        }
        try {
            option.invoke(Raft.options(), argument);
            return true;
        } catch (InvocationTargetException e) {
            return false;
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("Cannot call the option " + option, e);
        }
    }

    private static boolean isAmount(Method option) {
        return option.getParameterCount() == 1
                && List.of(int.class, long.class, Duration.class).contains(option.getParameterTypes()[0]);
    }

    private static boolean isTime(Method option) {
        return option.getParameterCount() == 1 && option.getParameterTypes()[0] == Duration.class;
    }

    private static boolean isBytes(Method option) {
        return option.getName().contains("Bytes");
    }

    private static String amount(Method option, long amount) {
        if (isTime(option)) {
            return time(amount);
        }
        return isBytes(option) ? bytes(amount) : Long.toString(amount);
    }

    private static String time(long ms) {
        if (ms != 0 && ms % 60_000 == 0) {
            return ms % 86_400_000 == 0 && ms > 0 ? ms / 86_400_000 + " days" : ms / 60_000 + " min";
        }
        return ms != 0 && ms % 1_000 == 0 ? ms / 1_000 + " s" : ms + " ms";
    }

    static String bytes(long bytes) {
        List<String> units = List.of("bytes", "KiB", "MiB", "GiB");
        int unit = 0;
        long amount = bytes;
        while (amount != 0 && amount % 1024 == 0 && unit < units.size() - 1) {
            amount /= 1024;
            unit++;
        }
        return amount == 1 && unit == 0 ? "1 byte" : amount + " " + units.get(unit);
    }
}
