package dev.pando.jdbc.internal.member;

import dev.pando.RaftOptions;
import dev.pando.archive.ArchiveStores;
import dev.pando.internal.argument.DurationSyntax;
import dev.pando.internal.argument.PeerList;
import dev.pando.internal.argument.SizeSyntax;
import dev.pando.transport.Address;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Compares the options of a member by what they mean, and not by their spelling. Stateless. */
final class MemberSettings {
    private MemberSettings() {}

    /**
     * Returns the sorted names of the options in which two URLs differ.
     *
     * @param base has the values of the options that a URL omits
     */
    static List<String> differences(Map<String, String> first, Map<String, String> second, RaftOptions base) {
        Map<String, Object> firstValues = valuesOf(first, base);
        Map<String, Object> secondValues = valuesOf(second, base);
        return Stream.concat(first.keySet().stream(), second.keySet().stream())
                .distinct()
                .filter(name -> !Objects.equals(firstValues.get(name), secondValues.get(name)))
                .sorted()
                .toList();
    }

    private static Map<String, Object> valuesOf(Map<String, String> stated, RaftOptions base) {
        Map<String, Object> values = new HashMap<>();
        values.put("lease", valueOf("lease", MemberOptions.DEFAULT_LEASE));
        values.put("found", false);
        values.put("peers", base.peers());
        values.put("priority", base.priority());
        values.put("max-protocol-level", base.maxProtocolLevel());
        values.put("election-timeout", Duration.ofMillis(base.electionTimeoutMs()));
        values.put("join-timeout", base.joinTimeout());
        values.put("max-entry-size", base.maxEntryBytes());
        values.put("archive-interval", base.archiveInterval());
        values.put("archive-retention", base.archiveRetention());
        Optional.ofNullable(base.archive()).ifPresent(location -> values.put("archive", valueOf("archive", location)));
        Optional.ofNullable(base.restoreTo()).ifPresent(point -> values.put("restore-to", point));
        values.put("insecure", base.isInsecure());
        values.put("read-replica", base.isReadReplica());
        values.put("allow-no-policy", base.allowsNoPolicy());
        stated.forEach((name, text) -> values.put(name, valueOf(name, text)));
        return values;
    }

    /** Returns an object that is equal for all spellings of an option's value. An invalid value equals only itself. */
    static Object valueOf(String name, String text) {
        try {
            return switch (name) {
                case "lease", "election-timeout", "join-timeout", "archive-interval", "archive-retention" ->
                    DurationSyntax.parse(text);
                case "max-entry-size" -> SizeSyntax.parseInt(text);
                case "priority", "max-protocol-level" -> Integer.parseInt(text);
                case "found", "insecure", "read-replica", "allow-no-policy" -> MemberOptions.isOn(name, text);
                case "peers", "join" -> PeerList.normalize(List.of(text));
                case "listen", "advertise" -> Address.parse(text.toLowerCase(Locale.ROOT));
                case "access-file", "import", "restore", "tls-dir", "tls-cert", "tls-key", "tls-ca" ->
                    resolved(Path.of(text));
                case "archive" -> ArchiveStores.isUrl(text) ? text : resolved(Path.of(text));
                default -> text;
            };
        } catch (IllegalArgumentException | ArithmeticException e) {
            return text;
        }
    }

    /** Returns the absolute path, without symbolic links if the file exists. */
    static Path resolved(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException e) {
            return path.toAbsolutePath().normalize();
        }
    }
}
