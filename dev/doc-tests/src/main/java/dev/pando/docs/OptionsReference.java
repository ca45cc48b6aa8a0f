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
import org.jspecify.annotations.Nullable;

/**
 * {@code docs/configuration.md}: each option of a member. Defaults are asked of the options, and what is allowed is tried out on them,
 * so that neither can differ from what the library does.
 */
final class OptionsReference {
    static final String PAGE = "docs/configuration.md";

    private static final String SOURCE = "pando-raft/src/main/java/dev/pando/RaftOptions.java";

    private static final String HEAD = """
        # Configuration

        <!-- Written from the code by `dev/doc-tests/site --references`: change the Javadoc of RaftOptions instead. -->

        `Raft.options()` has defaults that suit a local network. Each method gives changed options back, and refuses at once what can't
        work. The options of the program are in [cli.md](cli.md).

        ```java
        RaftOptions options = Raft.options()
                .dataDir(dir)
                .electionTimeout(Duration.ofSeconds(2))
                .maxPendingBytes(16 << 20);
        ```

        Options that all members must have alike say so. The others may differ from member to member, and change when it is
        started again.

        | option | default | allowed | |
        | --- | --- | --- | --- |
        """;

    private OptionsReference() {}

    static String write(Path root) throws IOException {
        JavadocText javadoc = JavadocText.read(List.of(root.resolve(SOURCE)));
        return HEAD
                + Arrays.stream(RaftOptions.class.getMethods())
                        .filter(method -> method.getReturnType() == RaftOptions.class)
                        .sorted(Comparator.comparing(Method::getName).thenComparing(Method::getParameterCount))
                        .map(method -> row(method, javadoc))
                        .collect(Collectors.joining());
    }

    private static String row(Method option, JavadocText javadoc) {
        String parameters = Arrays.stream(option.getParameters())
                .map(each -> each.getType().getSimpleName() + " " + each.getName())
                .collect(Collectors.joining(", "));
        String text = javadoc.of("RaftOptions." + option.getName()).replace("|", "\\|");
        return "| `%s(%s)` | %s | %s | %s |\n"
                .formatted(option.getName(), parameters, defaultOf(option), allowed(option), text);
    }

    private static String defaultOf(Method option) {
        Object value = valueOf(option.getName());
        if (value instanceof Duration duration) {
            return time(duration.toMillis());
        }
        if (value instanceof Number number) {
            // An amount that can't be asked for says that there is no limit.
            return isTaken(option, number.longValue()) ? amount(option, number.longValue()) : "";
        }
        return "";
    }

    private static @Nullable Object valueOf(String option) {
        String capital = option.substring(0, 1).toUpperCase(Locale.ROOT) + option.substring(1);
        for (String getter : List.of(option, option + "Ms", "is" + capital)) {
            try {
                Object value = RaftOptions.class.getMethod(getter).invoke(Raft.options());
                return value instanceof RaftOptions ? null : value;
            } catch (NoSuchMethodException e) {
                // Another name, then.
            } catch (IllegalAccessException | InvocationTargetException e) {
                throw new IllegalStateException("Can't ask for " + getter, e);
            }
        }
        return null;
    }

    /** The least and the most that the option takes; empty where it is no amount. */
    private static String allowed(Method option) {
        if (!isAmount(option)) {
            return "";
        }
        long most = option.getParameterTypes()[0] == int.class ? Integer.MAX_VALUE : Long.MAX_VALUE / 1_000_000;
        LongPredicate isTaken = amount -> isTaken(option, amount);
        long within = 0;
        for (long amount = 1; !isTaken.test(within) && amount <= most / 2; amount *= 2) {
            within = amount;
        }
        long least = edge(isTaken, within, -1);
        boolean isBounded = !isTaken.test(most);
        String from = amount(option, least);
        return isBounded ? from + " to " + amount(option, edge(isTaken, within, most)) : from + " or more";
    }

    /** The last amount that is taken on the way from one that is to one that is not. */
    private static long edge(LongPredicate isTaken, long taken, long refused) {
        long good = taken;
        long bad = refused;
        while (Math.abs(bad - good) > 1) {
            long middle = good + (bad - good) / 2;
            if (isTaken.test(middle)) {
                good = middle;
            } else {
                bad = middle;
            }
        }
        return good;
    }

    private static boolean isTaken(Method option, long amount) {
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
            throw new IllegalStateException("Can't try " + option, e);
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
            return ms / 60_000 + " min";
        }
        return ms != 0 && ms % 1_000 == 0 ? ms / 1_000 + " s" : ms + " ms";
    }

    private static String bytes(long bytes) {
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
