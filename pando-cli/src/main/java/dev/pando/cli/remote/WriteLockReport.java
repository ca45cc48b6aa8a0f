package dev.pando.cli.remote;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.MachinesStatus.MachineStatus;
import dev.pando.PandoClient;
import dev.pando.RaftException;
import dev.pando.Status;
import dev.pando.cli.support.TerminalText;
import dev.pando.service.store.SharedStore;
import dev.pando.service.tools.ExactJson;
import dev.pando.service.tools.RemoteService;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The part of {@code pando status} that shows the JDBC driver's write lock.
 *
 * @param lock null if the cluster has no such lock, or if the member cannot report it
 */
record WriteLockReport(SharedStore.@Nullable LockStatus lock) {
    private static final String SERVICE = "jdbc";

    /** Short, because an operator needs the rest of the status most when the service does not respond. */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    static WriteLockReport of(PandoClient client, Status status) {
        boolean hasService = status.machines().stream()
                .flatMap(machines -> machines.details().stream())
                .anyMatch(WriteLockReport::isOfDriver);
        if (!hasService) {
            return new WriteLockReport(null);
        }
        try {
            RemoteService service = new RemoteService(client, SERVICE);
            return new WriteLockReport(service.describe(TIMEOUT).writeLock());
        } catch (RaftException e) {
            return new WriteLockReport(null);
        }
    }

    private static boolean isOfDriver(MachineStatus machine) {
        return machine.name().equals(SERVICE) && RemoteService.isService(machine.kind());
    }

    ObjectNode addTo(ObjectNode status) {
        return lock == null ? status : status.set("writeLock", ExactJson.treeOf(lock));
    }

    /** Returns one line with its line break, or an empty string if there is no lock to report. */
    String text() {
        if (lock == null) {
            return "";
        }
        if (lock.holder().isEmpty()) {
            return "JDBC write lock: free\n";
        }
        return "JDBC write lock: held by " + TerminalText.escape(lock.holder()) + " for " + lock.heldMs() + " ms; "
                + lock.waiting() + " waiting" + describe(lock.commit()) + "\n";
    }

    private static String describe(SharedStore.@Nullable CommitProgress commit) {
        if (commit == null) {
            return "";
        }
        return "; its commit is " + TerminalText.escape(commit.step()) + ", at " + commit.bytes() + " of "
                + commit.totalBytes() + " bytes";
    }
}
