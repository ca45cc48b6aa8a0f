package dev.pando.lab.process;

import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ErrorReport;
import dev.pando.cli.support.ShutdownHook;
import java.io.IOException;

/**
 * Runs a task against a cluster of processes and ensures that they stop when the task or this process ends. If the task
 * fails, the temporary directory with the members' files is kept and the error names it.
 */
public final class Supervision {
    private Supervision() {}

    /** The task to run. */
    public interface Task<R> {
        R run() throws IOException, InterruptedException;
    }

    /**
     * Runs the task, then closes the cluster.
     *
     * @param workspace holds the members' directories; stays open
     * @throws CommandException if the task fails
     */
    public static <R> R of(Processes cluster, Workspace workspace, Task<R> task) throws InterruptedException {
        ShutdownHook hook = endWithProcess(cluster::killNow, workspace);
        try (cluster) {
            return task.run();
        } catch (RuntimeException | IOException e) {
            if (hook.isRunning()) {
                throw new CommandException("interrupted: the members were stopped");
            }
            workspace.keep();
            ErrorReport failure = ErrorReport.of(e);
            throw new CommandException(
                    failure.exitCode(), failure.message() + "; the members' output is in " + workspace.folder(), e);
        } finally {
            hook.remove();
        }
    }

    /**
     * Adds a shutdown hook that stops the members before deleting their workspace.
     *
     * @param endMembers stops the members and waits for them
     */
    public static ShutdownHook endWithProcess(Runnable endMembers, Workspace workspace) {
        return ShutdownHook.add("cluster-end", () -> {
            endMembers.run();
            try {
                workspace.close();
            } catch (IOException e) {
                // The process is exiting. Any leftovers are in the temporary directory.
            }
        });
    }
}
