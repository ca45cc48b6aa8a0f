package dev.pando.cli.recipes;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.cli.support.CliContext;
import dev.pando.recipes.LockStatus;
import dev.pando.recipes.ReplicatedLock;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code pando locks}: prints the held locks page by page, and stops early if standard output fails. */
@Command(
        name = "locks",
        description = {
            "Lists the held locks and elections.",
            "Each line has the name, the owner, the token and the number of waiters, separated by tabs.",
            "With --json: name, owner, token, expiresAtMs in replicated time, waiting, and the first 100 waiters."
        })
public final class LocksCommand extends LockTableCommand {
    @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "List only the names that start with this.")
    private String prefix = "";

    public LocksCommand(CliContext environment) {
        super(environment);
    }

    @Override
    protected boolean isWrite() {
        return false;
    }

    @Override
    protected void run() {
        ReplicatedLock locks = open();
        List<LockStatus> page = locks.list(prefix, null, PAGE_SIZE);
        if (page.isEmpty()) {
            LockHints.forName(prefix).ifPresent(this::hint);
        }
        while (!page.isEmpty() && !environment.out().checkError()) {
            for (LockStatus lock : page) {
                report(
                        () -> json(lock),
                        lock.name(),
                        lock.holder().owner(),
                        lock.holder().token(),
                        lock.waiting());
            }
            String lastName = page.get(page.size() - 1).name();
            page = locks.list(prefix, lastName, PAGE_SIZE);
        }
    }

    private static ObjectNode json(LockStatus lock) {
        ObjectNode line = json(lock.name(), lock.holder().owner(), lock.holder().token())
                .put("expiresAtMs", lock.holder().expiresAtMs())
                .put("waiting", lock.waiting());
        lock.waiters().forEach(line.putArray("waiters")::add);
        return line;
    }
}
