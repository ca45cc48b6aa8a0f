package dev.pando.cli.certs;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.cli.certs.Issuance.Action;
import dev.pando.cli.certs.Issuance.Holder;
import dev.pando.cli.certs.Issuance.Outcome;
import dev.pando.cli.output.Json;
import dev.pando.cli.output.TextTable;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.transport.Address;
import dev.pando.transport.tls.CertificateHost;
import dev.pando.transport.tls.TlsDirectory;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "certs",
        description = {
            "Creates a CA and member and client certificates for --tls-dir.",
            "DIR holds every member's and client's key. Give each of them only its own directory in DIR-holders.",
            "Run it again to add hosts or clients under the same CA. Only --rekey replaces a key. Member certificates"
                    + " are also valid for localhost. The CA is valid for 10 years, and every certificate from a day"
                    + " ago, to allow for clock skew.",
            "With --json: one object with directory and certificates, each with role (ca, member or client), action"
                    + " (created, renewed, rekeyed or kept), certificate, key and expires. Members and clients also"
                    + " have directory, principal, serial and replacedSerials."
        },
        exitCodeList = {
            " 0:all requested certificates exist",
            " 1:failure; standard error gives the reason and the remedy",
            " 2:invalid options or arguments"
        })
public final class CertsCommand implements Callable<Integer> {
    /** Below 825 days, beyond which Apple's systems reject a server certificate. */
    private static final int DEFAULT_DAYS = 730;

    private final CliContext environment;

    @Parameters(
            paramLabel = "HOSTS",
            arity = "0..*",
            description = "Comma-separated member hosts: names, IP addresses, or wildcards such as"
                    + " '*.pando.default.svc'. Each gets one certificate. Ports are ignored.")
    private List<String> hosts = new ArrayList<>();

    @Option(
            names = "--client",
            paramLabel = "NAME",
            split = ",",
            description = "Create a certificate for each of these clients. Default: " + TlsDirectory.DEFAULT_CLIENT
                    + ", if the directory has no client.")
    private List<String> clients = new ArrayList<>();

    @Option(
            names = "--san",
            paramLabel = "HOST",
            split = ",",
            description = "Further names or addresses for each member certificate, such as a load balancer's.")
    private List<String> sharedHosts = new ArrayList<>();

    @Option(names = "--out", paramLabel = "DIR", description = "The directory to write. Default: pando-tls.")
    private Path out = Path.of("pando-tls");

    @Option(
            names = "--ca-key",
            paramLabel = "FILE",
            description = "The CA's private key, which must be outside DIR. Default: DIR-ca.key.")
    private @Nullable Path authorityKey;

    @Option(
            names = "--days",
            paramLabel = "N",
            description = "Validity of member and client certificates, at most until the CA expires. Default: "
                    + DEFAULT_DAYS + ".")
    private int days = DEFAULT_DAYS;

    @Option(
            names = "--renew",
            description = "Replace the certificates of the given hosts and clients, or all if none is given. The keys"
                    + " stay.")
    private boolean renews;

    @Option(
            names = "--rekey",
            description = "Like --renew, but also replace the keys. Prints the lines for the access file that withdraw"
                    + " the old certificates.")
    private boolean rekeys;

    @Option(names = "--json", description = "Print one JSON object.")
    private boolean json;

    public CertsCommand(CliContext environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws IOException {
        List<CertificateHost> members = parseHosts(hosts);
        List<Outcome> outcomes = issue(members, clientNames());
        if (json) {
            environment.out().println(Json.line(json(outcomes)));
        } else {
            print(outcomes, environment.out());
        }
        environment.out().flush();
        warn(outcomes);
        warnOfUnwritableDirectories();
        return ExitCode.OK.code();
    }

    private List<Outcome> issue(List<CertificateHost> members, List<String> names) throws IOException {
        require(
                days >= 1 && days <= Issuance.AUTHORITY_DAYS,
                "--days must be 1 to " + Issuance.AUTHORITY_DAYS + ", not " + days);
        require(Files.isDirectory(out) || !Files.exists(out), "--out " + out + " is not a directory");
        TlsDirectory directory = new TlsDirectory(out);
        List<TlsDirectory.Pair> existing = directory.list();
        boolean isForAll = members.isEmpty() && names.isEmpty();
        boolean replaces = renews || rekeys;
        require(replaces || !isForAll, "give the members' hosts, as in `pando certs host1,host2,host3`, or --client");
        require(
                !replaces || !existing.isEmpty(),
                out + " has no certificates to renew; give their directory with --out");
        require(sharedHosts.isEmpty() || isForAll || !members.isEmpty(), "--san requires the members' hosts");

        List<CertificateHost> shared = parseHosts(sharedHosts);
        Stream.concat(members.stream().filter(host -> !existing.contains(directory.member(host))), shared.stream())
                .forEach(host -> requireUsable(host, members.size() == 1 ? members : List.of(), shared));
        requireSameDeployment(members, directory, existing);
        Issuance issuance = new Issuance(directory, authorityKey(), days, shared, onExisting());
        for (CertificateHost host : members) {
            issuance.member(host);
        }
        boolean needsClient = names.isEmpty() && !replaces && existing.stream().allMatch(TlsDirectory.Pair::isMember);
        for (String name : needsClient ? List.of(TlsDirectory.DEFAULT_CLIENT) : names) {
            issuance.client(name);
        }
        if (isForAll) {
            for (TlsDirectory.Pair files : existing) {
                issuance.existing(files);
            }
        }
        return issuance.commit();
    }

    /**
     * A wildcard covers all members of a deployment, so a new one usually belongs to another deployment. Naming an
     * existing member beside it declares that it does not.
     */
    private void requireSameDeployment(
            List<CertificateHost> members, TlsDirectory directory, List<TlsDirectory.Pair> existing) {
        boolean hasMembers = existing.stream().anyMatch(TlsDirectory.Pair::isMember);
        boolean namesExistingMember = members.stream().map(directory::member).anyMatch(existing::contains);
        boolean hasWildcard = members.stream().anyMatch(CertificateHost::isWildcard);
        require(
                !hasMembers || !hasWildcard || namesExistingMember,
                out + " already has the CA of other members, and all members of one CA have all rights on each other."
                        + " For another deployment, use another working directory or --out. To extend this one, also"
                        + " give the host of one of its members");
    }

    private Action onExisting() {
        if (rekeys) {
            return Action.REKEYED;
        }
        return renews ? Action.RENEWED : Action.KEPT;
    }

    /** Members accept a short wildcard, but other clients need a longer one in the same certificate. */
    private static void requireUsable(
            CertificateHost host, List<CertificateHost> subject, List<CertificateHost> shared) {
        require(
                !host.isShortWildcard()
                        || Stream.concat(subject.stream(), shared.stream())
                                .anyMatch(other -> other.name().startsWith(host.name() + ".")),
                "OpenSSL, curl and Python ignore the wildcard " + host.name()
                        + ", which only one label follows; add the full names, as in --san '" + host.name()
                        + ".default.svc.cluster.local', or list each host");
    }

    private static List<CertificateHost> parseHosts(List<String> lists) {
        return entries(lists).stream().map(CertificateHost::parse).distinct().toList();
    }

    /** Splits at commas and white space, and removes the quotes that some shells pass on. */
    private static List<String> entries(List<String> lists) {
        return Address.split(lists.stream()
                .map(list -> list.replaceAll("[\\h\\v'\"\ufeff]", ","))
                .toList());
    }

    /** Returns the names in lower case, because some file systems ignore case. */
    private List<String> clientNames() {
        List<String> names = Address.split(clients).stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .distinct()
                .toList();
        for (String name : names) {
            require(
                    name.matches("[a-z0-9._@-]{1,64}"),
                    "--client takes names of up to 64 ASCII letters, digits and . _ @ -, not '" + name + "'");
        }
        return names;
    }

    /** Returns the file of the CA's key, which a copy of the directory must not include. */
    private Path authorityKey() {
        Path directory = out.toAbsolutePath().normalize();
        Path key = authorityKey == null ? HolderDirectories.beside(out, "-ca.key") : authorityKey;
        require(
                !key.toAbsolutePath().normalize().startsWith(directory),
                "the CA's key " + key + " would be copied to the hosts with " + out + "; give a --ca-key outside it");
        return key;
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new CommandException(ExitCode.USAGE, message);
        }
    }

    private void print(List<Outcome> outcomes, PrintStream stream) {
        TextTable table = new TextTable(List.of("CERTIFICATE", "KEY", "EXPIRES", "ACTION"));
        for (Outcome each : outcomes) {
            String expires = LocalDate.ofInstant(each.expires(), ZoneOffset.UTC).toString();
            table.row(List.of(each.certificate().toString(), each.key().toString(), expires, actionOf(each)));
        }
        stream.print(table);
        stream.println();
        printHolders(outcomes, stream);
        Outcome authority = outcomes.get(0);
        if (authority.action() == Action.CREATED) {
            stream.println("Keep " + authority.key() + " secret and off the hosts. You need it to add or renew"
                    + " certificates.");
        } else if (outcomes.stream().allMatch(each -> each.action() == Action.KEPT)) {
            stream.println("These certificates already exist; --renew replaces them.");
        } else {
            stream.println("Signed by the existing CA in " + authority.key() + ". Copy the new files to the hosts that"
                    + " use them; no restart is needed.");
        }
        if (rekeys) {
            printWithdrawals(outcomes, stream);
        }
    }

    private void printHolders(List<Outcome> outcomes, PrintStream stream) {
        TextTable table = new TextTable(List.of("DIRECTORY", "PRINCIPAL", "SERIAL"));
        for (Holder each : holdersOf(outcomes)) {
            table.row(List.of(Objects.toString(each.directory(), "-"), each.principal(), each.serial()));
        }
        stream.print(table);
        stream.println();
        stream.println("Give each member or client only its own directory, to pass as --tls-dir.");
        stream.println("Do not hand out " + out + " itself: it holds all of their keys.");
    }

    private static void printWithdrawals(List<Outcome> outcomes, PrintStream stream) {
        stream.println("The old keys work until their certificates expire. To withdraw them, add these lines to the"
                + " --access-file of every server:");
        for (Holder each : holdersOf(outcomes)) {
            each.replacedSerials().forEach(serial -> stream.println("deny serial:" + serial));
        }
    }

    private static List<Holder> holdersOf(List<Outcome> outcomes) {
        return outcomes.stream()
                .flatMap(each -> Stream.ofNullable(each.holder()))
                .toList();
    }

    private void warnOfUnwritableDirectories() {
        HolderDirectories holders = new HolderDirectories(new TlsDirectory(out));
        PrintStream err = environment.err();
        if (!HolderDirectories.canWrite(holders.root())) {
            err.println("pando certs: cannot write " + holders.root() + "; give each member or client only ca.crt and"
                    + " its own certificate and key from " + out);
        }
        if ((renews || rekeys) && !HolderDirectories.canWrite(holders.serialsRoot())) {
            err.println("pando certs: cannot write " + holders.serialsRoot() + ", so --rekey may not list all earlier"
                    + " certificates; create that directory with write permission");
        }
    }

    private void warn(List<Outcome> outcomes) {
        outcomes.stream()
                .filter(each -> each.expires().isBefore(Instant.now()))
                .forEach(each ->
                        environment.err().println("pando certs: " + each.certificate() + " has expired; add --renew"));
        Instant authorityExpires = outcomes.get(0).expires();
        if (outcomes.get(0).action() == Action.KEPT
                && authorityExpires.isBefore(Instant.now().plus(Duration.ofDays(days)))) {
            environment
                    .err()
                    .println("pando certs: the CA expires on " + LocalDate.ofInstant(authorityExpires, ZoneOffset.UTC)
                            + ", and --renew cannot extend a certificate beyond that; before then, create a new CA"
                            + " with another --out");
        }
    }

    private ObjectNode json(List<Outcome> outcomes) {
        ObjectNode node = Json.object().put("directory", out.toString());
        ArrayNode certificates = node.putArray("certificates");
        for (Outcome each : outcomes) {
            ObjectNode entry = certificates
                    .addObject()
                    .put("role", each.role())
                    .put("action", actionOf(each))
                    .put("certificate", each.certificate().toString())
                    .put("key", each.key().toString())
                    .put("expires", each.expires().toString());
            Holder holder = each.holder();
            if (holder != null) {
                entry.put("directory", Objects.toString(holder.directory(), ""))
                        .put("principal", holder.principal())
                        .put("serial", holder.serial());
                ArrayNode replaced = entry.putArray("replacedSerials");
                holder.replacedSerials().forEach(replaced::add);
            }
        }
        return node;
    }

    private static String actionOf(Outcome outcome) {
        return outcome.action().name().toLowerCase(Locale.ROOT);
    }
}
