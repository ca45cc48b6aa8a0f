package dev.pando.cli.remote;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Members;
import dev.pando.PandoClient;
import dev.pando.cli.options.MemberSelector;
import dev.pando.cli.output.Json;
import dev.pando.cli.output.MembersReport;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "reconfigure",
        description = {
            "Applies several membership changes atomically, and waits until they are committed. Uses"
                    + " joint consensus if more than one voter changes.",
            "With --json: one object with promoted, demoted and removed (ids), and the resulting"
                    + " rosterIndex and members."
        })
public final class ReconfigureCommand extends ReportingCommand {
    @Option(
            names = "--promote",
            paramLabel = MemberSelector.LABEL,
            split = ",",
            description = "Promote read replicas to voters. For each, give " + MemberSelector.DESCRIPTION)
    private List<String> promote = List.of();

    @Option(
            names = "--demote",
            paramLabel = MemberSelector.LABEL,
            split = ",",
            description = "Demote voters to read replicas, which receive the log but do not vote.")
    private List<String> demote = List.of();

    @Option(
            names = "--remove",
            paramLabel = MemberSelector.LABEL,
            split = ",",
            description = "Remove members. Running members stop, and their data cannot be reused.")
    private List<String> remove = List.of();

    @Option(
            names = "--if-roster",
            paramLabel = "INDEX",
            description = "Apply only if the rosterIndex shown by `pando members --json` is still INDEX.")
    private long ifRoster;

    @Option(
            names = "--force",
            description = "Apply even if the responding members would not form a quorum. Nothing commits"
                    + " until the others return, so use it only if they will.")
    private boolean isForced;

    public ReconfigureCommand(CliContext environment) {
        super(environment);
    }

    @Override
    void run() {
        if (ifRoster < 0) {
            throw new CommandException(ExitCode.USAGE, "--if-roster must be at least 1, not " + ifRoster);
        }
        if (promote.isEmpty() && demote.isEmpty() && remove.isEmpty()) {
            throw new CommandException(
                    ExitCode.USAGE, "nothing to change: give --promote, --demote or --remove with at least one member");
        }
        List<MemberSelector> promoted;
        List<MemberSelector> demoted;
        List<MemberSelector> removed;
        @Nullable Members updated;
        try (PandoClient connected = connect()) {
            Members members = connected.members();
            promoted = find(promote, members);
            demoted = find(demote, members);
            removed = find(remove, members);
            List<Change> changes = new ArrayList<>();
            add(changes, promoted, Change.Promote::new);
            add(changes, demoted, Change.Demote::new);
            add(changes, removed, Change.Remove::new);
            runOnMembers(() -> connected.reconfigure(new Reconfiguration(ifRoster, changes, isForced)));
            updated = json ? connected.members() : null;
        }
        if (updated != null) {
            ObjectNode node = Json.object();
            ids(node.putArray("promoted"), promoted);
            ids(node.putArray("demoted"), demoted);
            ids(node.putArray("removed"), removed);
            node.put("rosterIndex", updated.status().rosterIndex());
            MembersReport.members(node, updated);
            environment.out().println(Json.line(node));
        } else {
            print(promoted, " is a voter");
            print(demoted, " is a read replica");
            print(removed, " is removed");
        }
    }

    private static List<MemberSelector> find(List<String> names, Members members) {
        return names.stream().map(name -> MemberSelector.find(name, members)).toList();
    }

    private static void add(List<Change> changes, List<MemberSelector> members, Function<MemberId, Change> change) {
        members.forEach(member -> changes.add(change.apply(member.id())));
    }

    private static void ids(ArrayNode array, List<MemberSelector> members) {
        members.forEach(member -> array.add(member.id().toString()));
    }

    private void print(List<MemberSelector> members, String what) {
        members.forEach(member -> environment.out().println("member " + member + what));
    }
}
