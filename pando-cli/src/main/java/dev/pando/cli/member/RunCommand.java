package dev.pando.cli.member;

import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.cli.options.PeerPlacement;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.PandoFacade;
import dev.pando.cli.support.ShutdownHook;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs one of a list of peers, with a command line that is the same on every host and at every start. */
@Command(
        name = "run",
        description = {
            "Runs a member in the foreground, with the same command line on every host and at every start. Resumes"
                    + " the member if it has data. Otherwise joins the peers' cluster, replacing a member that was at"
                    + " this address and lost its data.",
            "If all peers run and none has data, one of them bootstraps the cluster, from --restore if all were"
                    + " given it. Waits for the peers without a timeout."
        })
public final class RunCommand extends MemberCommand {
    private final PeerPlacement placement;

    @Mixin
    private RestoreOptions restore = new RestoreOptions();

    @Option(
            names = "--replica",
            description = "Join as a read replica, which does not vote. Needs an --advertise that is not in --peers.")
    private boolean isReplica;

    public RunCommand(CliContext environment) {
        this(environment, new PeerPlacement());
    }

    private RunCommand(CliContext environment, PeerPlacement placement) {
        super(environment, placement);
        this.placement = placement;
    }

    @Override
    Member open(PandoFacade library, RaftOptions raftOptions) {
        options().rejectOnWitness(isReplica, "--replica", "votes");
        RaftOptions withRole = isReplica ? raftOptions.readReplica() : raftOptions;
        // Stopping a member that still waits for its peers is no failure. Its data is safe at any point.
        ShutdownHook hook =
                ShutdownHook.add("pando-stop", () -> Runtime.getRuntime().halt(ExitCode.OK.code()));
        try {
            return library.run(withRole, placement.listen(), restore.backup(), restore.advanceIndexBy());
        } finally {
            hook.remove();
        }
    }

    @Override
    String restartAdvice() {
        return "restart it with the same command";
    }
}
