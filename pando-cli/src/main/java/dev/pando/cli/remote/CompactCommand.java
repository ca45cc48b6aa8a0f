package dev.pando.cli.remote;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Compaction;
import dev.pando.Members;
import dev.pando.PandoClient;
import dev.pando.Peer;
import dev.pando.RaftException;
import dev.pando.cli.options.MemberSelector;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ErrorReport;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.TerminalText;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "compact",
        description = {
            "Compacts the log of every member now.",
            "With a map, each member takes a snapshot and deletes the log that it covers. A raw log needs --up-to, and"
                    + " loses those entries permanently. Only whole segments are deleted, so earlier entries may remain."
                    + " If a member fails, the others are still compacted, and the exit code is that of the first"
                    + " failure.",
            "With --json: one object per member with member, address, and either firstIndex, snapshotIndex and"
                    + " logBytes, or error."
        })
public final class CompactCommand extends RemoteCommand {
    @Option(names = "--up-to", paramLabel = "N", description = "The last index to delete from a raw log.")
    private @Nullable Long upTo;

    @Option(
            names = "--member",
            paramLabel = MemberSelector.LABEL,
            description = "Compact only this member: " + MemberSelector.DESCRIPTION)
    private @Nullable String only;

    @Option(names = "--json", description = "Print one JSON object per member.")
    private boolean json;

    public CompactCommand(CliContext environment) {
        super(environment);
    }

    @Override
    void run() {
        if (upTo != null && upTo < 1) {
            throw new CommandException(ExitCode.USAGE, "--up-to must be at least 1, not " + upTo);
        }
        try (PandoClient connected = connect()) {
            Members members = connected.members();
            checkIndex(members);
            List<Peer> targets = targets(members);
            List<ErrorReport> failures = new ArrayList<>();
            for (Peer member : targets) {
                try {
                    print(member, upTo == null ? connected.compact(member) : connected.compact(member, upTo));
                } catch (RaftException e) {
                    ErrorReport failure = ErrorReport.of(e);
                    failures.add(failure);
                    print(member, failure);
                }
            }
            if (!failures.isEmpty()) {
                throw new CommandException(
                        failures.get(0).exitCode(),
                        "compaction failed on " + failures.size() + " of " + targets.size() + " members: "
                                + failures.get(0).message());
            }
        }
    }

    private void checkIndex(Members members) {
        if (members.roster().witnesses().stream()
                .anyMatch(witness -> witness.id().equals(members.status().self()))) {
            return; // a witness's status does not show whether the log is raw; each member checks the request
        }
        boolean isRaw = members.status().machines().isEmpty();
        if (isRaw && upTo == null) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "compacting a raw log deletes entries permanently; give the last index to delete with --up-to."
                            + " The log is committed up to " + members.status().commitIndex());
        }
        if (!isRaw && upTo != null) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "--up-to applies only to a raw log; leave it out to compact up to the state machines' current"
                            + " state");
        }
    }

    private List<Peer> targets(Members members) {
        List<Peer> all = members.status().members().stream()
                .map(member -> new Peer(member.id(), member.address(), member.isWitness()))
                .toList();
        if (only == null) {
            return all;
        }
        MemberSelector selected = MemberSelector.find(only, members);
        if (selected.address() == null) {
            throw new CommandException(
                    ExitCode.USAGE, selected.id() + " is not a member; `pando members` lists the members");
        }
        return List.of(new Peer(selected.id(), selected.address()));
    }

    private void print(Peer member, Compaction log) {
        String kept = upTo != null && log.firstIndex() <= upTo
                ? "; entries " + log.firstIndex() + " to " + upTo
                        + " remain, because they share a segment with later entries, or a follower or backup needs them"
                : "";
        print(
                member,
                identify(member)
                        .put("firstIndex", log.firstIndex())
                        .put("snapshotIndex", log.snapshotIndex())
                        .put("logBytes", log.logBytes()),
                "the log starts at index " + log.firstIndex() + " and has " + log.logBytes() + " bytes" + kept);
    }

    private void print(Peer member, ErrorReport failure) {
        print(member, identify(member).put("error", failure.message()), "failed: " + failure.message());
    }

    private void print(Peer member, ObjectNode object, String text) {
        environment.println(json ? Json.line(object) : TerminalText.escape(member.toString()) + ": " + text);
    }

    private static ObjectNode identify(Peer member) {
        return Json.object().put("member", member.id().toString()).put("address", member.address());
    }
}
