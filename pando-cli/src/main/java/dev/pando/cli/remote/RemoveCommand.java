package dev.pando.cli.remote;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.PandoClient;
import dev.pando.cli.options.MemberSelector;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.core.membership.MemberId;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "remove",
        description = {
            "Removes a permanently lost member, and waits until the removal is committed. Its data"
                    + " cannot be reused. A running member is also removed and stops, but prefer `pando leave` if"
                    + " it is reachable.",
            "With --json: one object with removed (the id) and address (null if no member had that id)."
        })
public final class RemoveCommand extends ReportingCommand {

    @Parameters(paramLabel = MemberSelector.LABEL, description = "The member to remove: " + MemberSelector.DESCRIPTION)
    private String name = "";

    public RemoveCommand(CliContext environment) {
        super(environment);
    }

    @Override
    void run() {
        MemberSelector member;
        try (PandoClient connected = connect()) {
            member = MemberSelector.find(name, connected.members());
            MemberId id = member.id();
            runOnMembers(() -> connected.remove(id));
        }
        ObjectNode result = Json.object().put("removed", member.id().toString()).put("address", member.address());
        report(result, "member " + member + " is removed");
    }
}
