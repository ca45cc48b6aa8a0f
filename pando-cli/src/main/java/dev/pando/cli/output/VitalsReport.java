package dev.pando.cli.output;

import dev.pando.MemberEvent;
import dev.pando.Status;
import dev.pando.Vitals;
import dev.pando.cli.support.TerminalText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Renders a member's metrics and recent events as text that fits an 80-column terminal. */
final class VitalsReport {
    private static final int WIDTH = 79;
    private static final int LATEST_EVENTS = 8;
    private static final List<String> UNITS = List.of("bytes", "kB", "MB", "GB", "TB");

    private VitalsReport() {}

    /** @param before the same member's previous status, or null if there is none */
    static String text(Status status, @Nullable Status before) {
        Vitals now = status.vitals();
        List<String> lines = new ArrayList<>();
        lines.add("reported by " + status.self().brief() + ", uptime " + duration(now.uptimeMs()));
        lines.add("log         " + log(now.storage()));
        lines.add("appends     " + appends(now, before == null ? null : before.vitals()));
        lines.add("commit      " + latency(now.appends().commit()));
        lines.add("sync        " + latency(now.writes().sync()));
        lines.add("network     " + known(now.network().connections()) + " connections, "
                + bytes(now.network().sentBytes()) + " sent, "
                + bytes(now.network().receivedBytes()) + " received");
        lines.add("waiting     " + known(now.waiting().appends()) + " appends; "
                + known(now.waiting().uncommitted()) + " uncommitted entries, "
                + known(now.waiting().unapplied()) + " unapplied");
        if (now.archive().lagMs() >= 0) {
            lines.add("archive     " + archive(now.archive()));
        }
        if (now.divergedMachines() > 0) {
            lines.add("diverged    " + now.divergedMachines() + " of the state machines; see this member's log");
        }
        if (now.partlyComparedMachines() > 0) {
            lines.add("compared    " + now.partlyComparedMachines()
                    + " of the state machines only in part, as during an upgrade");
        }
        events(status, lines);
        return String.join(System.lineSeparator(), lines) + System.lineSeparator();
    }

    private static String log(Vitals.Storage storage) {
        String snapshot = storage.snapshotIndex() <= 0
                ? "no snapshot"
                : "snapshot up to " + known(storage.snapshotIndex()) + ", " + bytes(storage.snapshotBytes());
        return bytes(storage.logBytes()) + " from entry " + known(storage.firstIndex()) + "; " + snapshot;
    }

    private static String archive(Vitals.Archive archive) {
        String reach = archive.lastIndex() == 0
                ? "no entry is known to be archived"
                : "up to entry " + known(archive.lastIndex());
        return reach + (archive.lagMs() == 0 ? "; up to date" : "; lag " + duration(archive.lagMs()));
    }

    private static String appends(Vitals now, @Nullable Vitals before) {
        String total = known(now.appends().count()) + ", " + bytes(now.appends().bytes());
        long passedMs = before == null ? 0 : now.uptimeMs() - before.uptimeMs();
        if (before == null || passedMs <= 0) {
            return total;
        }
        long count = now.appends().count() - before.appends().count();
        long bytes = now.appends().bytes() - before.appends().bytes();
        return total + "; " + known(count * 1_000 / passedMs) + " per second, " + bytes(bytes * 1_000 / passedMs);
    }

    private static String latency(Vitals.Latency latency) {
        if (latency.maxMicros() <= 0) {
            return "no recent samples";
        }
        return "p50 " + millis(latency.p50Micros()) + ", p99 " + millis(latency.p99Micros()) + ", max "
                + millis(latency.maxMicros());
    }

    /** Adds the most recent events at the end of the report, truncating long lines. */
    private static void events(Status status, List<String> lines) {
        List<MemberEvent> events = status.events();
        if (events.isEmpty()) {
            return;
        }
        lines.add("");
        for (MemberEvent event : events.subList(Math.max(0, events.size() - LATEST_EVENTS), events.size())) {
            String ago = duration(Math.max(0, status.vitals().uptimeMs() - event.atMs())) + " ago";
            String line = String.format(Locale.ROOT, "%14s  %s", ago, TerminalText.escape(event.detail()));
            lines.add(line.length() <= WIDTH ? line : line.substring(0, WIDTH - 1) + "…");
        }
    }

    static String millis(long micros) {
        if (micros < 0) {
            return "-";
        }
        return String.format(Locale.ROOT, micros < 10_000 ? "%.1f ms" : "%.0f ms", micros / 1e3);
    }

    static String duration(long ms) {
        long seconds = ms / 1_000;
        if (ms < 0) {
            return "-";
        } else if (seconds < 120) {
            return seconds + " s";
        } else if (seconds < 2 * 3_600) {
            return seconds / 60 + " min";
        }
        return seconds < 2 * 86_400 ? seconds / 3_600 + " h" : seconds / 86_400 + " days";
    }

    static String bytes(long bytes) {
        if (bytes < 0) {
            return "-";
        }
        double value = bytes;
        int unit = 0;
        while (value >= 1_000 && unit < UNITS.size() - 1) {
            value /= 1_000;
            unit++;
        }
        return String.format(Locale.ROOT, unit == 0 || value >= 100 ? "%.0f %s" : "%.1f %s", value, UNITS.get(unit));
    }

    private static String known(long value) {
        return value < 0 ? "-" : TextTable.number(value);
    }
}
