package dev.pando.cli.recipes;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A child process and its descendants, which are killed when the tree is closed or this process dies. Not thread-safe.
 *
 * <p>A descendant whose parent has exited is found only if an earlier scan saw it, or through the child's process
 * group. The child gets its own group only if there is no terminal, because it would lose access to one.
 */
final class ProcessTree implements AutoCloseable {
    /**
     * A helper that does what Java cannot: it sends any signal, and at end of input kills the watched processes and
     * their latest children. It also notes the signals that it receives. Those went to its whole process group, so
     * {@code forward} does not send them again.
     */
    private static final String WATCHDOG = """
            trap '' QUIT USR2 ALRM TSTP TTIN TTOU
            for signal in HUP INT TERM USR1; do
              unset "got_$signal"
              trap "got_$signal=1 interrupted=1" "$signal"
            done
            kill_trees() {
              while [ $# -gt 0 ]; do
                kill -s STOP -- "$1"
                for file in /proc/"$1"/task/*/children; do
                  children=
                  read -r children <"$file"
                  kill_trees $children
                done
                kill -s KILL -- "$1"
                shift
              done
            }
            watched=
            while :; do
              interrupted=
              read -r action words || [ -n "$interrupted" ] || break
              case $action in
                watch) watched=$words ;;
                send) kill -s $words ;;
                forward)
                  eval "got=\\$got_${words%% *} got_${words%% *}="
                  [ -n "$got" ] || kill -s $words ;;
              esac
            done
            kill_trees $watched
            """;

    private final Child child;

    /** Null on a system without a POSIX shell. */
    private final @Nullable Process watchdog;

    /** The processes that were alive at the last scan, parents first. */
    private Set<ProcessHandle> processes = Set.of();

    /** @param prepared the process that is to run the command, or null to start one */
    ProcessTree(List<String> command, long token, @Nullable LauncherChild prepared) throws IOException {
        Spawner spawner = new Spawner();
        watchdog = spawner.startScript(WATCHDOG);
        try {
            child = prepared == null ? spawner.startCommand(command, token) : prepared.child();
            processes = Set.of(child.handle());
            watch();
            if (prepared != null) {
                prepared.start(command, token);
            }
        } catch (IOException e) {
            stopWatchdog();
            throw e;
        }
    }

    Child child() {
        return child;
    }

    /** Finds new descendants, and returns whether any process is alive. */
    boolean scan() {
        Set<ProcessHandle> found = new LinkedHashSet<>();
        for (ProcessHandle process : processes) {
            if (process.isAlive() && found.add(process)) {
                process.descendants().forEach(found::add);
            }
        }
        processes = found;
        watch();
        return !found.isEmpty();
    }

    private void watch() {
        send("watch " + ids() + " -" + child.handle().pid()); // the group exists only if the child has its own
    }

    /** Passes on a signal that this process received, unless the child received it too. */
    void forwardToChild(String signal) {
        if (child.isAlive()) {
            send(forwarding() + signal + " " + child.handle().pid());
        }
    }

    /** Passes on a signal that requests termination, unless the child received it too. */
    void forwardToAll(String signal) {
        requestTermination(forwarding() + signal);
    }

    void terminate() {
        requestTermination("send TERM");
    }

    void resume() {
        send("send CONT " + ids());
    }

    private void requestTermination(String action) {
        boolean isSent = send(action + " " + ids());
        if (!isSent) {
            processes.forEach(ProcessHandle::destroy);
        }
    }

    /** Returns the watchdog's action. A child in another process group has missed the signals sent to this one. */
    private String forwarding() {
        try {
            return groupOf(child.handle()).equals(groupOf(ProcessHandle.current())) ? "forward " : "send ";
        } catch (IOException e) { // the child has ended, or the system has no /proc
            return "forward ";
        }
    }

    private static String groupOf(ProcessHandle process) throws IOException {
        String status = Files.readString(Path.of("/proc/" + process.pid() + "/stat"), StandardCharsets.ISO_8859_1);
        return status.substring(status.lastIndexOf(')')).split(" ", -1)[3]; // after the name, state and parent
    }

    /** Lets the remaining processes run on. */
    void detach() {
        processes = Set.of();
        send("watch");
    }

    private String ids() {
        return processes.stream().map(process -> Long.toString(process.pid())).collect(Collectors.joining(" "));
    }

    /** Returns false if no watchdog runs. */
    private boolean send(String line) {
        if (watchdog == null) {
            return false;
        }
        try {
            watchdog.getOutputStream().write((line + "\n").getBytes(StandardCharsets.US_ASCII));
            watchdog.getOutputStream().flush();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private void stopWatchdog() throws IOException {
        if (watchdog != null && watchdog.isAlive()) {
            watchdog.getOutputStream().close();
            watchdog.onExit().join();
        }
    }

    @Override
    public void close() throws IOException {
        processes.forEach(ProcessHandle::destroyForcibly);
        stopWatchdog();
    }
}
