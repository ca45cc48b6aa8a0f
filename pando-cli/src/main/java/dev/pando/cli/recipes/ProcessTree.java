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
 * The command that {@code pando lock} runs (the child), and its descendants. They must not keep running without the
 * lock, so they are killed when the tree is closed, or when this JVM dies. Used only by the thread of
 * {@link LockSupervisor}.
 *
 * <p>A descendant whose parent has exited is found only if an earlier {@link #scan} saw it, or through the child's
 * process group. The child gets its own group only if there is no terminal, because it would lose access to one.
 */
final class ProcessTree implements AutoCloseable {
    /**
     * A shell script that does what Java cannot: send any signal, and act after this JVM has died. It reads one action
     * per line from this JVM.
     *
     * <p>{@code watch PID...} replaces the list of watched processes. When its input ends, the script kills them and
     * their descendants. It suspends each process before it lists the children, so that no new child escapes.
     *
     * <p>{@code send SIGNAL PID...} sends a signal.
     *
     * <p>{@code forward SIGNAL PID...} does the same, unless the script has received that signal itself, which it notes
     * in {@code got_SIGNAL}. Such a signal went to the whole process group, as Ctrl+C does, so the child already has
     * it.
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

    /** Finds new descendants, and forgets the processes that have ended. */
    void scan() {
        Set<ProcessHandle> found = new LinkedHashSet<>();
        for (ProcessHandle process : processes) {
            if (process.isAlive() && !found.contains(process)) {
                found.add(process);
                process.descendants().forEach(found::add);
            }
        }
        processes = found;
        watch();
    }

    /** Returns whether the last scan found no live process. */
    boolean isEmpty() {
        return processes.isEmpty();
    }

    private void watch() {
        // A negative id means a process group. This one exists only if the child has its own.
        instructWatchdog("watch " + ids() + " -" + child.handle().pid());
    }

    /** Passes on a signal that this process received, unless the child received it too. */
    void forwardToChild(String signal) {
        if (child.isAlive()) {
            instructWatchdog(forwardingAction() + signal + " " + child.handle().pid());
        }
    }

    /** Passes on a signal that requests termination, unless the child received it too. */
    void forwardToAll(String signal) {
        requestTermination(forwardingAction() + signal);
    }

    void terminate() {
        requestTermination("send TERM");
    }

    void resume() {
        instructWatchdog("send CONT " + ids());
    }

    private void requestTermination(String action) {
        boolean isSent = instructWatchdog(action + " " + ids());
        if (!isSent) {
            processes.forEach(ProcessHandle::destroy);
        }
    }

    /** Returns the watchdog's action. A child in another process group has missed the signals sent to this one. */
    private String forwardingAction() {
        try {
            boolean sharesGroup = groupOf(child.handle()).equals(groupOf(ProcessHandle.current()));
            return sharesGroup ? "forward " : "send ";
        } catch (IOException e) { // the child has ended, or the system has no /proc
            return "forward ";
        }
    }

    private static String groupOf(ProcessHandle process) throws IOException {
        String status = Files.readString(Path.of("/proc/" + process.pid() + "/stat"), StandardCharsets.ISO_8859_1);
        // The format is "PID (NAME) STATE PARENT GROUP ...", and the name may contain spaces and parentheses.
        String[] fieldsFromEndOfName = status.substring(status.lastIndexOf(')')).split(" ", -1);
        return fieldsFromEndOfName[3];
    }

    /** Lets the remaining processes run on. */
    void detach() {
        processes = Set.of();
        instructWatchdog("watch");
    }

    private String ids() {
        return processes.stream().map(process -> Long.toString(process.pid())).collect(Collectors.joining(" "));
    }

    /** Returns false if no watchdog runs. */
    private boolean instructWatchdog(String line) {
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
