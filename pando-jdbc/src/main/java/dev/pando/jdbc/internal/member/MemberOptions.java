package dev.pando.jdbc.internal.member;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.backup.InitialData;
import dev.pando.backup.UsedFiles;
import dev.pando.internal.argument.DurationSyntax;
import dev.pando.internal.argument.SizeSyntax;
import dev.pando.jdbc.internal.connection.ConnectionOptions;
import dev.pando.runtime.bootstrap.InitialBackup;
import dev.pando.runtime.bootstrap.InitialFile;
import dev.pando.runtime.bootstrap.NoNetwork;
import dev.pando.runtime.bootstrap.PeerLauncher;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import dev.pando.transport.Address;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.tls.TlsDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts a member from the options of a URL, which have the names of the CLI's flags and the starter's properties. */
final class MemberOptions {
    private static final Logger log = LoggerFactory.getLogger(MemberOptions.class);

    /** The options that each change one value of the {@link RaftOptions}. */
    private static final Map<String, Setter> SETTERS = Map.ofEntries(
            Map.entry("advertise", (options, name, value) -> options.advertise(value)),
            Map.entry("peers", (options, name, value) -> options.peers(listOf(value))),
            Map.entry("priority", (options, name, value) -> options.priority(Integer.parseInt(value))),
            Map.entry(
                    "max-protocol-level", (options, name, value) -> options.maxProtocolLevel(Integer.parseInt(value))),
            Map.entry(
                    "election-timeout", (options, name, value) -> options.electionTimeout(DurationSyntax.parse(value))),
            Map.entry("join-timeout", (options, name, value) -> options.joinTimeout(DurationSyntax.parse(value))),
            Map.entry("max-entry-size", (options, name, value) -> options.maxEntryBytes(SizeSyntax.parseInt(value))),
            Map.entry("archive", (options, name, value) -> options.archive(value)),
            Map.entry(
                    "archive-interval", (options, name, value) -> options.archiveInterval(DurationSyntax.parse(value))),
            Map.entry(
                    "archive-retention",
                    (options, name, value) -> options.archiveRetention(DurationSyntax.parse(value))),
            Map.entry("restore-to", (options, name, value) -> options.restoreTo(value)),
            Map.entry("access-file", (options, name, value) -> options.accessFile(Path.of(value))),
            Map.entry("insecure", (options, name, value) -> isOn(name, value) ? options.insecure() : options),
            Map.entry("read-replica", (options, name, value) -> isOn(name, value) ? options.readReplica() : options),
            Map.entry(
                    "allow-no-policy",
                    (options, name, value) -> isOn(name, value) ? options.allowNoPolicy() : options));

    static final String DEFAULT_LEASE = "5s";

    static final List<String> NAMES = Stream.of(
                    SETTERS.keySet(), UrlTls.NAMES, List.of("listen", "join", "found", "import", "restore", "lease"))
            .flatMap(Collection::stream)
            .toList();

    private final Map<String, String> values;

    private interface Setter {
        RaftOptions apply(RaftOptions options, String name, String value);
    }

    MemberOptions(Map<String, String> values) {
        this.values = values;
    }

    Duration lease() {
        Duration lease = ConnectionOptions.durationOf("lease", values.getOrDefault("lease", DEFAULT_LEASE));
        if (lease.toMillis() == 0) {
            throw new IllegalArgumentException("The option lease must be positive, and at least 1ms.");
        }
        return lease;
    }

    RaftOptions applyTo(RaftOptions given, Path directory) {
        Path stated = given.dataDir();
        if (stated != null && !MemberSettings.resolved(stated).equals(MemberSettings.resolved(directory))) {
            throw new IllegalArgumentException("The URL names the data directory " + directory + ", but the member's"
                    + " options name " + stated + ". Remove the option, or use the same directory in both.");
        }
        RaftOptions options = given.dataDir(directory);
        for (Map.Entry<String, String> option : new TreeMap<>(values).entrySet()) {
            Setter setter = SETTERS.get(option.getKey());
            try {
                options = setter == null ? options : setter.apply(options, option.getKey(), option.getValue());
            } catch (IllegalArgumentException | ArithmeticException e) {
                throw ConnectionOptions.invalid(option.getKey(), e);
            }
        }
        return withTls(options);
    }

    private RaftOptions withTls(RaftOptions options) {
        TlsOptions tls =
                UrlTls.of(values, directory -> directory.chooseForMember(() -> ownHost(options, directory), null));
        return tls == null ? options : options.tls(tls);
    }

    /** Returns the host by which to choose a certificate, if the directory has those of several members. */
    private String ownHost(RaftOptions options, TlsDirectory directory) {
        String advertised = options.advertise();
        if (advertised != null) {
            return Address.parse(advertised).host();
        }
        String listen = values.get("listen");
        if (listen != null && !listen.startsWith(":")) {
            return Address.parse(listen).host();
        }
        throw new IllegalArgumentException("The TLS directory " + directory.path() + " has the keys of several members."
                + " Use this member's own directory from `pando certs`, or add the option advertise.");
    }

    /** With an address alone, the member only resumes, so that an unmounted disk cannot create a second cluster. */
    Member start(RaftOptions options, Path directory) {
        String listen = values.get("listen");
        String join = values.get("join");
        boolean hasPeers = !options.peers().isEmpty();
        boolean bootstraps = bootstraps();
        if (hasPeers && (join != null || bootstraps)) {
            throw new IllegalArgumentException("The option peers replaces found and join. Remove those two.");
        }
        if (join != null && (listen == null || bootstraps)) {
            throw new IllegalArgumentException("The option join needs listen, and excludes found.");
        }
        if (values.containsKey("import") && values.containsKey("restore")) {
            throw new IllegalArgumentException("The options import and restore exclude each other.");
        }
        boolean onlyResumes = listen != null && !hasPeers && join == null && !bootstraps;
        if (options.restoreTo() != null && onlyResumes && !holdsMember(directory)) {
            throw new IllegalArgumentException(
                    "The option restore-to creates a cluster, so with listen it needs peers or found.");
        }
        if (values.containsKey("restore")) {
            return startFrom(new InitialBackup(Path.of(values.get("restore")), 0), options, directory);
        }
        if (!values.containsKey("import")) {
            return startWithoutFile(options);
        }
        try (DatabaseImport imported = new DatabaseImport(Path.of(values.get("import")), options)) {
            if (holdsMember(directory)) {
                imported.readIfPossible();
            } else {
                imported.read();
            }
            return startFrom(imported, options, directory);
        }
    }

    private boolean bootstraps() {
        return isOn("found", values.getOrDefault("found", "false"));
    }

    private Member startWithoutFile(RaftOptions options) {
        String listen = values.get("listen");
        String join = values.get("join");
        if (!options.peers().isEmpty()) {
            return listen == null ? options.run() : options.run(listen);
        }
        if (listen == null) {
            return startWithoutNetwork(options);
        }
        if (join != null) {
            return options.join(listen, listOf(join));
        }
        return bootstraps() ? options.start(listen) : options.resume(listen);
    }

    /** A port would let every local user read and change the rows, so a member without an address has none. */
    private static Member startWithoutNetwork(RaftOptions options) {
        Member member = options.start(NoNetwork.ADDRESS);
        boolean needsOthers = member.roster().voters().stream()
                .anyMatch(voter -> !voter.id().equals(member.self().id()));
        if (needsOthers) {
            member.close();
            throw new IllegalArgumentException("The member in " + options.dataDir() + " belongs to a cluster with"
                    + " other members, which it cannot reach without an address. Add the option listen or peers.");
        }
        return member;
    }

    /** Peers use the file only if none of them has data. Otherwise this member joins their cluster. */
    private Member startFrom(InitialData data, RaftOptions options, Path directory) {
        String listen = values.get("listen");
        if (!options.peers().isEmpty()) {
            return PeerLauncher.run(options, listen, data);
        }
        Member member;
        if (holdsMember(directory)) {
            InitialFile.of(data).checkStored(options.disk(), directory);
            log.warn("The file {} is not used, because {} has data. Remove the option.", data.file(), directory);
            member = startWithoutFile(options);
        } else if (listen != null && !bootstraps()) {
            throw new IllegalArgumentException(
                    "The options import and restore create a cluster, so with listen they need peers or found.");
        } else {
            UsedFiles.checkUnused(data);
            member = options.restore(Objects.requireNonNullElse(listen, NoNetwork.ADDRESS), data.backup());
        }
        if (!options.isEphemeral()) {
            UsedFiles.record(data, member);
        }
        return member;
    }

    static boolean holdsMember(Path directory) {
        try {
            return Files.isDirectory(directory)
                    && DataDirectory.holdsMember(Raft.options().disk(), directory);
        } catch (IOException e) {
            throw new UncheckedIOException("Could not read the data directory " + directory + ".", e);
        }
    }

    /** Returns whether a join from this directory would replace its member by a new one. */
    static boolean holdsMemberThatLeft(Path directory) {
        try {
            return DataDirectory.identityIn(Raft.options().disk(), directory)
                    .filter(Identity::mayRejoin)
                    .isPresent();
        } catch (IOException e) {
            throw new UncheckedIOException("Could not read the data directory " + directory + ".", e);
        }
    }

    private static List<String> listOf(String addresses) {
        return Arrays.stream(addresses.split(",", -1)).map(String::strip).toList();
    }

    static boolean isOn(String name, String value) {
        if (!value.isEmpty() && !value.equalsIgnoreCase("true") && !value.equalsIgnoreCase("false")) {
            throw new IllegalArgumentException(
                    "The option " + name + " must be true or false, but is '" + value + "'.");
        }
        return !value.equalsIgnoreCase("false");
    }
}
