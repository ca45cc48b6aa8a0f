package dev.pando.cli.remote;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.PandoClient;
import dev.pando.Status;
import dev.pando.cli.options.MemberSelector;
import dev.pando.cli.output.Json;
import dev.pando.cli.output.MembersReport;
import dev.pando.cli.support.CliContext;
import dev.pando.core.membership.MemberId;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "transfer",
        description = {
            "Transfers leadership to the given voter, or to the one with the longest log, and waits"
                    + " until it is the leader. Appends continue under the new leader without duplicates.",
            "With --json: one object with the resulting term and leader (an id)."
        })
public final class TransferCommand extends ReportingCommand {

    @Parameters(
            arity = "0..1",
            paramLabel = MemberSelector.LABEL,
            description = "The new leader: " + MemberSelector.DESCRIPTION + " Default: any other voter.")
    private @Nullable String name;

    public TransferCommand(CliContext environment) {
        super(environment);
    }

    @Override
    void run() {
        Status updated;
        try (PandoClient connected = connect()) {
            Runnable operation = connected::transferLeadership;
            if (name != null) {
                MemberId target = MemberSelector.find(name, connected.members()).id();
                operation = () -> connected.transferLeadership(target);
            }
            runOnMembers(operation);
            updated = connected.status();
        }
        ObjectNode node = Json.object();
        node.put("term", updated.term());
        node.put("leader", updated.leader().map(MemberId::toString).orElse(null));
        report(node, MembersReport.leader(updated));
    }
}
