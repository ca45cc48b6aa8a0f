package dev.pando.http.access;

import dev.pando.AccessRole;
import dev.pando.access.Permission;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Limits metrics in Prometheus text format to the groups and state machines that a caller may monitor. Stateless. */
public final class MetricsFilter {
    /** Matches {@code name="value"}, and captures both. The value may contain backslash escapes. */
    private static final Pattern LABEL = Pattern.compile("(\\w++)=\"((?:[^\"\\\\]++|\\\\.)*+)\"");

    private MetricsFilter() {}

    public static String visible(String text, Rights rights) {
        if (rights.allows(Permission.onEverything(AccessRole.MONITOR))) {
            return text;
        }
        return text.lines()
                .filter(line -> line.startsWith("#") || isVisible(line, rights))
                .collect(Collectors.joining("\n", "", "\n"));
    }

    /** A series without a group describes the whole process, which includes other teams' groups. */
    private static boolean isVisible(String series, Rights rights) {
        Map<String, String> labels = new HashMap<>();
        LABEL.matcher(series).results().forEach(label -> labels.put(label.group(1), label.group(2)));
        String group = labels.get("group");
        String machine = labels.get("machine");
        if (group == null) {
            return false;
        }
        return machine == null
                ? rights.seesGroup(group)
                : rights.allows(Permission.onMachine(AccessRole.MONITOR, group, machine.translateEscapes()));
    }
}
