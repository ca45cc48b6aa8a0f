package dev.pando.cli.offline;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Peer;
import dev.pando.Recovery;
import dev.pando.Recovery.Recovered;
import dev.pando.cli.options.ReplicaSelector;
import dev.pando.cli.options.ViaConverter;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.OldHostsQuestion;
import dev.pando.cli.support.TerminalText;
import dev.pando.client.groups.HostAliases;
import dev.pando.core.membership.ClusterId;
import dev.pando.internal.Failures;
import dev.pando.runtime.offline.HostDeclarations;
import dev.pando.runtime.offline.HostRecovery;
import dev.pando.runtime.offline.LocalRecovery;
import dev.pando.storage.Disk;
import dev.pando.storage.FileDisk;
import dev.pando.storage.ancestry.Quarantine;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.offline.OfflineHost;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "recover",
        description = {
            "Creates a new cluster from one stopped member's data after a quorum is permanently lost."
                    + " Without --yes, only reports what the data holds and what may be lost.",
            "The old data is kept next to the directory, or inside it if it is a mount point or its parent"
                    + " is not writable. Other surviving members cannot reuse their"
                    + " data: they must join as new members with empty directories. A witness's directory"
                    + " becomes that of a full member, on which you then start the application.",
            "With --json: one object with member, cluster, lastIndex, lastTerm, commitIndex, givenUp (each with id"
                    + " and address), displacedBy (a cluster to which this member gave way, or null), diverged"
                    + " (names of state machines), witness (whether the data is a witness's), needAdvance (names of"
                    + " state machines whose versions or tokens are log indexes), advanceIndexBy, recovered"
                    + " (true or false), newCluster and aside (the old data's path). The last two are null"
                    + " without --yes.",
            "Given a stopped host's directory and --lost, recovers every group that has no majority without those"
                    + " hosts, and prints the commands that follow. Running it again is harmless. With --json: one"
                    + " object with lost, next (the commands), failed (each with group and problem) and groups, each with"
                    + " group, action (keep, recover, done, shared, elsewhere, excepted or fenced), survivors, and the fields above"
                    + " except member, givenUp, displacedBy, diverged and witness.",
            "A host's directory needs no --lost with --give-up-old, for a host that moves to a new address, or with"
                    + " --clone, which makes an unrelated host with all its groups (action clone)."
        })
public final class RecoverCommand implements Callable<Integer> {
    private final CliContext environment;

    @Option(
            names = "--data",
            required = true,
            paramLabel = "DIR",
            description = "The data directory of a stopped member or host.")
    private Path data = Path.of("");

    @Mixin
    private ReplicaSelector replica = new ReplicaSelector();

    @Option(
            names = "--lost",
            split = ",",
            paramLabel = ViaConverter.LABEL,
            converter = ViaConverter.class,
            description = "All hosts that are permanently lost, spelled as `pando groups list` does.")
    private List<String> lost = List.of();

    @Option(
            names = "--include-shared",
            description = "With --lost, also recover a group that has several surviving voters, if this host's address"
                    + " sorts first among them. Entries that only the others have are lost.")
    private boolean includesShared;

    @Option(
            names = "--except",
            split = ",",
            paramLabel = "GROUP",
            description = "With --lost, leave these groups as they are.")
    private List<String> except = List.of();

    @Option(
            names = "--accept-diverged",
            description = "Recover one member or group although its state has diverged from that of the other members.")
    private boolean acceptsDiverged;

    @Option(
            names = "--give-up-old",
            description = "Declare that the old cluster is given up. Its members stop when they meet the new cluster,"
                    + " even if they have a quorum.")
    private boolean givesUpOld;

    @Option(
            names = "--clone",
            description = "Declare that the directory is a copy, as in a rehearsal. It becomes an unrelated cluster,"
                    + " which never contacts the old addresses.")
    private boolean isClone;

    @Mixin
    private AdvanceOption advance = new AdvanceOption();

    @Option(names = "--no-copy", description = "Keep no copy of the old data, for a disk that has no space for one.")
    private boolean skipsCopy;

    @Option(names = "--dry-run", description = "Only print the plan, which is the default without --yes.")
    private boolean isDryRun;

    @Option(names = "--yes", description = "Perform the recovery.")
    private boolean isConfirmed;

    @Option(names = "--json", description = "Print one JSON object.")
    private boolean json;

    public RecoverCommand(CliContext environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        if (isDryRun) {
            isConfirmed = false;
        }
        if (givesUpOld && isClone) {
            throw new CommandException(
                    ExitCode.USAGE, "a clone leaves the old cluster running; give either --give-up-old or --clone");
        }
        boolean isWholeHost = OfflineHost.isHost(data) && replica.group() == null;
        if (isWholeHost && lost.isEmpty() && !givesUpOld && !isClone) {
            throw new CommandException(
                    ExitCode.USAGE,
                    data + " is the data directory of a host; name the permanently lost hosts with --lost to recover"
                            + " all groups that need it, or give --group NAME. For a rehearsal on a copy, give --clone");
        }
        if (isClone && (replica.group() != null || includesShared || !except.isEmpty())) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "--clone applies to all groups of a host; leave out --group, --except and --include-shared");
        }
        if (!isWholeHost && (includesShared || !lost.isEmpty() || !except.isEmpty())) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "--except, --lost and --include-shared need the data directory of a host, and no --group");
        }
        if (isWholeHost && lost.isEmpty() && advance.isGiven()) {
            throw new CommandException(
                    ExitCode.USAGE, "--advance-index applies to the groups that are recovered; give --lost or --group");
        }
        if (isWholeHost && acceptsDiverged) {
            throw new CommandException(ExitCode.USAGE, "--accept-diverged applies to one group; give --group NAME");
        }
        if (isWholeHost && isClone) {
            cloneHost();
        } else if (isWholeHost) {
            recoverHost();
        } else {
            recoverMember();
        }
        return ExitCode.OK.code();
    }

    private void cloneHost() {
        HostDeclarations.Clone clone;
        try {
            clone = isConfirmed
                    ? HostDeclarations.makeClone(new FileDisk(), new SecureRandom(), data)
                    : HostDeclarations.planClone(new FileDisk(), new SecureRandom(), data);
        } catch (IOException e) {
            throw new CommandException(ExitCode.FAILED, Failures.messageOf(e), e);
        }
        if (json) {
            environment.println(Json.line(HostCloneReport.json(clone)));
        } else {
            HostCloneReport.print(clone, isConfirmed, environment.out());
        }
        environment.out().flush();
        if (!clone.failures().isEmpty()) {
            throw new CommandException(clone.failures().size() + " group(s) cannot be cloned; see the report");
        }
    }

    private void recoverHost() {
        HostRecovery host;
        try {
            host = planAndRun();
        } catch (IOException e) {
            throw new CommandException(ExitCode.FAILED, Failures.messageOf(e), e);
        }
        if (json) {
            environment.println(Json.line(HostRecoveryReport.json(host, givesUpOld, advance)));
        } else {
            HostRecoveryReport.printResult(host, isConfirmed, givesUpOld, environment.out());
            if (givesUpOld && lost.isEmpty()) {
                environment.println(
                        isConfirmed
                                ? "the old hosts are given up; start this host with the new addresses in --peers"
                                : "add --yes to give up the old hosts");
            }
        }
        environment.out().flush();
        long left = host.failures().size() + (isConfirmed ? host.count(HostRecovery.Action.SHARED) : 0);
        if (left > 0) {
            throw new CommandException(left + " group(s) are shared or have failed; see the report");
        }
    }

    private HostRecovery planAndRun() throws IOException {
        HostRecovery.Request request =
                new HostRecovery.Request(lost, Set.copyOf(except), includesShared, skipsCopy, advance::applyTo);
        Disk disk = new FileDisk();
        SecureRandom random = new SecureRandom();
        HostRecovery plan = HostRecovery.plan(disk, random, data, request);
        List<String> resolved = resolveLost(plan.knownHosts());
        if (!resolved.equals(lost)) {
            environment.err().println("--lost resolves to " + String.join(",", resolved));
            request = new HostRecovery.Request(resolved, request.except(), includesShared, skipsCopy, advance::applyTo);
            plan = HostRecovery.plan(disk, random, data, request);
        }
        checkSpelling(plan);
        if (!json) {
            HostRecoveryReport.printPlan(plan, environment.out());
            advance.explain(plan).forEach(environment::println);
            if (givesUpOld || plan.count(HostRecovery.Action.RECOVER) > 0 || plan.isMetadataLost()) {
                OldHostsQuestion.lines(givesUpOld).forEach(environment::println);
            }
            if (plan.count(HostRecovery.Action.RECOVER) > 0) {
                environment.println(OldHostsQuestion.EARLY_RETURN);
            }
        }
        checkSpace(plan.bytesToCopy());
        if (!isConfirmed) {
            return plan;
        }
        HostRecovery done = HostRecovery.run(disk, random, data, request);
        if (givesUpOld) {
            HostDeclarations.giveUpOld(disk, data, System.currentTimeMillis());
        }
        return done;
    }

    /** Fails a confirmed recovery whose copy cannot fit, before it changes anything. A plan only warns. */
    private void checkSpace(long bytes) throws IOException {
        long usableBytes = new FileDisk().usableBytes(data);
        if (bytes == 0 || DataDirectory.copiesFit(bytes, usableBytes)) {
            return;
        }
        String problem = "the copy of the old data needs " + bytes + " bytes, and only " + usableBytes
                + " are free; free some space, or add --no-copy";
        if (isConfirmed) {
            throw new CommandException(ExitCode.FAILED, problem + "; nothing was changed");
        }
        (json ? environment.err() : environment.out()).println(problem);
    }

    private void check(Recovery recovery) {
        if (!(recovery instanceof LocalRecovery local)) {
            return;
        }
        try {
            checkSpace(local.bytesToCopy());
            if (!isConfirmed) {
                local.checkAdvance();
            }
        } catch (IOException e) {
            throw new CommandException(ExitCode.FAILED, Failures.messageOf(e), e);
        }
    }

    private List<String> resolveLost(Set<String> known) {
        return lost.stream().map(host -> HostAliases.resolve(host, known)).toList();
    }

    /** A misspelled host recovers too few groups, which is harmless. A misspelled group would recover one too many. */
    private void checkSpelling(HostRecovery plan) {
        for (String group : except) {
            if (!plan.outcomes().containsKey(group) && !plan.failures().containsKey(group)) {
                throw new CommandException(
                        ExitCode.USAGE,
                        "--except names " + group + ", but this host has no such group; nothing was changed");
            }
        }
        List<String> unknown = plan.request().lost().stream()
                .filter(each -> !plan.knownHosts().contains(each))
                .toList();
        if (!unknown.isEmpty()) {
            environment
                    .err()
                    .println("no group here has a member on " + String.join(", ", unknown)
                            + "; check the spelling of --lost against " + plan.knownHosts());
        }
    }

    private void recoverMember() {
        try (Recovery recovery = environment.library().recovery(replica.resolve(data))) {
            if (!json) {
                printPlan(recovery);
            }
            if (acceptsDiverged) {
                recovery.acceptDivergedState();
            }
            if (givesUpOld) {
                recovery.giveUpOldCluster();
            }
            if (isClone) {
                recovery.makeClone();
            }
            if (skipsCopy) {
                recovery.skipCopy();
            }
            advance.applyTo(recovery);
            check(recovery);
            Recovered done = isConfirmed ? recovery.run() : null;
            if (json) {
                environment.println(Json.line(json(recovery, done)));
            } else {
                printResult(done, recovery);
            }
        }
    }

    private ObjectNode json(Recovery recovery, @Nullable Recovered done) {
        ObjectNode node = Json.object();
        node.put("member", recovery.member().toString());
        node.put("cluster", recovery.cluster().toString());
        node.put("lastIndex", recovery.lastIndex());
        node.put("lastTerm", recovery.lastTerm());
        node.put("commitIndex", recovery.commitIndex());
        ArrayNode givenUp = node.putArray("givenUp");
        for (Peer peer : recovery.givenUp()) {
            givenUp.addObject().put("id", peer.id().toString()).put("address", peer.address());
        }
        node.put("displacedBy", recovery.displacedBy().map(ClusterId::toString).orElse(null));
        recovery.divergedMachines().forEach(node.putArray("diverged")::add);
        node.put("witness", recovery.isWitness());
        advance.addTo(node, AdvanceOption.machinesOf(recovery), /* applies= */ true);
        node.put("recovered", done != null);
        node.put("newCluster", done == null ? null : done.cluster().toString());
        node.put("aside", done == null || skipsCopy ? null : done.aside().toString());
        return node;
    }

    private void printPlan(Recovery recovery) {
        if (recovery instanceof LocalRecovery local && local.isAlreadyRecovered()) {
            environment.println("this directory was already recovered, and is its cluster's only member;"
                    + " another recovery creates yet another cluster");
        }
        if (recovery instanceof LocalRecovery local && local.quarantine() != Quarantine.NONE) {
            environment.println(
                    local.quarantine() == Quarantine.DUPLICATE
                            ? "this directory was refused as a duplicate; the member's other copy may have newer data"
                            : "this member has another history than its cluster; a recovery gives up the cluster's");
        }
        for (String machine : recovery.divergedMachines()) {
            environment.println("the state of " + TerminalText.escape(machine) + " has diverged on this member;"
                    + " use another member's data, or give --accept-diverged if none is left");
        }
        long last = recovery.lastIndex();
        environment.println("member " + recovery.member() + " of cluster " + recovery.cluster() + " has entries up to "
                + last + " of term " + recovery.lastTerm());
        environment.println(
                recovery.commitIndex() < last
                        ? "entries up to " + recovery.commitIndex()
                                + " are known to be committed; later entries may be uncommitted,"
                                + " but the new cluster includes them"
                        : "all of these entries are known to be committed");
        environment.println("any entries that the lost members committed after " + last
                + " are lost: recover from the member with the highest last term, then the"
                + " highest last index");
        if (recovery.isWitness()) {
            environment.println("this member is a witness: writes that the full members acknowledged without it may be"
                    + " missing");
            environment.println("the recovery turns this directory into that of a full member");
        }
        if (isClone) {
            environment.println("makes an unrelated clone, which neither contacts nor stops the old cluster");
        } else {
            advance.explain(AdvanceOption.machinesOf(recovery)).forEach(environment::println);
            printReplacement(recovery);
        }
        environment.out().flush();
    }

    private void printReplacement(Recovery recovery) {
        for (Peer peer : recovery.givenUp()) {
            environment.println("gives up member " + peer + ", which can return only as a new member");
        }
        recovery.displacedBy()
                .ifPresent(other -> environment.println("gives up cluster " + other
                        + ", which has displaced this member and may have newer data: stop its members first"));
        if (givesUpOld) {
            environment.println("gives up the old cluster: its members stop when they meet the new one,"
                    + " even if they have a quorum");
        } else {
            environment.println("is the old cluster lost, or is this a rehearsal on a copy?");
            environment.println("  --give-up-old  it is lost: its members stop when they return, even with a quorum");
            environment.println("  --clone        it stays in use: this becomes an unrelated cluster");
            environment.println("  neither        old members that return stop, unless this member also runs among"
                    + " them; then both clusters raise an alarm");
        }
    }

    private void printResult(@Nullable Recovered done, Recovery recovery) {
        if (done == null) {
            environment.println("nothing was changed; add --yes to create a new cluster from this data");
        } else {
            if (replica.group() == null && !isClone) {
                environment.println(
                        "move the other members' old directories away, and keep them: they may hold later writes");
            }
            environment.println(
                    skipsCopy ? "no copy of the old data was kept" : "the old data was saved in " + done.aside());
            environment.println(
                    "this is now the only member of the new cluster " + done.cluster() + ": " + nextSteps(recovery));
        }
    }

    private String nextSteps(Recovery recovery) {
        if (recovery.isWitness()) {
            return "move " + data + " to a host of the application and start the application on it, without --witness;"
                    + " then join the other full members and a witness with empty data directories";
        }
        String group = replica.group();
        if (group == null && isClone) {
            return "run `pando resume --data " + data + " --listen [HOST]:PORT` with an address of its own and the"
                    + " cluster's flags, such as --map and --access-file, then join other members with empty data directories; give it no address of the old cluster";
        }
        return group == null
                ? "start it with its usual `pando run`, or with `pando resume --data " + data
                        + " --listen [HOST]:PORT` and the cluster's flags, such as --map and --access-file; then join other members with empty data directories"
                : "start the host, then add voters with "
                        + HostRecoveryReport.adviceToAddVoters(group, recovery, givesUpOld);
    }
}
