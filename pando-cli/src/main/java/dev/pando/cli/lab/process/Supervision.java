package dev.pando.cli.lab.process;

import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ErrorReport;
import dev.pando.cli.support.ShutdownHook;
import java.io.IOException;

/**
 * Whatever a command does with a cluster of processes: these end with it, or with this process. Where it fails its folder is kept,
 * and named.
 */
public final class Supervision {
    private Supervision() {}

    /** What is done. */
    public interface Story<R> {
        R tell() throws IOException, InterruptedException;
    }

    /**
     * Tells it, and closes the cluster.
     *
     * @param workspace with the members' folders; stays open
     * @throws CommandException if it fails
     */
    public static <R> R of(Cluster cluster, Workspace workspace, Story<R> story) throws InterruptedException {
        ShutdownHook hook = endWithProcess(cluster::killNow, workspace);
        try (cluster) {
            return story.tell();
        } catch (RuntimeException | IOException e) {
            if (hook.isRunning()) {
                throw new CommandException("interrupted: the members were ended");
            }
            workspace.keep();
            ErrorReport failure = ErrorReport.of(e);
            throw new CommandException(
                    failure.exitCode(), failure.message() + "; what the members said is in " + workspace.folder(), e);
        } finally {
            hook.remove();
        }
    }

    /**
     * Where a signal ends this process, has members end before their folder goes.
     *
     * @param endMembers returns when they have ended
     */
    public static ShutdownHook endWithProcess(Runnable endMembers, Workspace workspace) {
        return ShutdownHook.add("cluster-end", () -> {
            endMembers.run();
            try {
                workspace.close();
            } catch (IOException e) {
                // The process ends; what is left is in the folder for temporary files.
            }
        });
    }
}
