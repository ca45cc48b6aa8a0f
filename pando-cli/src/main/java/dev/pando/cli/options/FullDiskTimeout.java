package dev.pando.cli.options;

import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import java.time.Duration;
import picocli.CommandLine.Model.CommandSpec;

/**
 * {@code pando status --wait-to-stop} and {@code pando groups wait-to-stop} poll until a server can stop without
 * costing a quorum. Most reasons to wait pass by themselves, but another voter's full disk needs an operator. This
 * class therefore fails the command once a disk has been full for the whole {@code --timeout}. Runs on the command's
 * thread.
 */
public final class FullDiskTimeout {
    public static final String HELP = " If --timeout is given and another voter's disk stays full for that long, exits"
            + " with 1. It keeps waiting if the address to stop is $PANDO_ADVERTISE, as in a preStop hook.";

    private final Duration timeout;
    private final boolean isEnabled;
    private long hadSpaceNanos = System.nanoTime();

    /** @param stopping the member or host, as the command line names it */
    public FullDiskTimeout(CommandSpec command, CliContext environment, String stopping, Duration timeout) {
        // A pod's preStop hook passes the pod's own address. Kubernetes stops the pod as soon as the hook fails,
        // so there only waiting protects the quorum.
        boolean isHook = stopping.equals(environment.variables().get("PANDO_ADVERTISE"));
        this.timeout = timeout;
        this.isEnabled = !isHook && command.commandLine().getParseResult().hasMatchedOption("--timeout");
    }

    /**
     * Called after each poll that finds a reason to wait.
     *
     * @param isFull whether the reasons include a full disk
     */
    public void check(boolean isFull, String reasons) {
        long nowNanos = System.nanoTime();
        if (!isFull) {
            hadSpaceNanos = nowNanos;
            return;
        }
        Duration fullFor = Duration.ofNanos(nowNanos - hadSpaceNanos);
        if (isEnabled && fullFor.compareTo(timeout) >= 0) {
            throw new CommandException(
                    ExitCode.FAILED,
                    "stopping is not safe, because a voter's disk is full: " + reasons
                            + "; free some space there, then run this command again");
        }
    }
}
