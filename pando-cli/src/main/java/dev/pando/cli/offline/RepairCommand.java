package dev.pando.cli.offline;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.cli.options.OfflineOptions;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.storage.StorageException;
import dev.pando.storage.offline.OfflineDirectory;
import dev.pando.storage.offline.Repair;
import java.io.IOException;
import java.io.PrintStream;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "repair",
        description = {
            "Does to a member's data what its next start would do to what a crash has left: cuts off a write that is half done,"
                    + " and deletes what is left over. Copies the directory first, if there is anything to do, and says what it"
                    + " did. What was once durable and is damaged it never cuts: it says where that is, and what can be done.",
            "With --json: one object with cuts (file, offset, index, what), deleted, lastIndex, commitIndex, repaired (true or"
                    + " false) and copy (null where nothing was changed)."
        },
        exitCodeList = {
            " 0:repaired, or nothing was to be repaired",
            " 1:it can't be repaired here: the line on standard error says why, and what to do",
            " 2:wrong options or arguments; or a member runs there"
        })
public final class RepairCommand implements Callable<Integer> {
    private final CliContext environment;

    @Mixin
    private OfflineOptions offline = new OfflineOptions();

    @Option(names = "--dry-run", description = "Only tell what would be done.")
    private boolean isTrial;

    public RepairCommand(CliContext environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        Repair repair = repair();
        if (offline.json) {
            environment.out().println(Json.line(json(repair)));
        } else {
            print(repair, environment.out());
        }
        environment.out().flush();
        return ExitCode.OK.code();
    }

    private Repair repair() {
        try {
            offline.open().close(); // what can't be looked at is refused as by the other commands
            return OfflineDirectory.repair(offline.directory, isTrial);
        } catch (StorageException e) {
            throw new CommandException(
                    ExitCode.FAILED,
                    e.getMessage() + " `pando dump " + offline.directory + "` shows which entries can still be read.",
                    e);
        } catch (IOException e) {
            throw offline.unreadable(e);
        }
    }

    private void print(Repair repair, PrintStream out) {
        String would = repair.copy() == null ? "would be " : "";
        repair.cuts().forEach(cut -> out.println(would + "cut off: " + OfflineOptions.text(cut)));
        repair.deletes().forEach(path -> out.println(would + "deleted: " + path));
        if (!repair.isNeeded()) {
            out.println("nothing is to be repaired");
        }
        out.println("the member goes on after entry " + repair.lastIndex() + ", with entries up to "
                + repair.commitIndex() + " known to be committed");
        if (repair.copy() != null) {
            out.println("everything as it was before is in " + repair.copy());
        }
    }

    private static ObjectNode json(Repair repair) {
        ObjectNode node = Json.object();
        ArrayNode cuts = node.putArray("cuts");
        repair.cuts().forEach(cut -> cuts.add(OfflineOptions.json(cut)));
        ArrayNode deleted = node.putArray("deleted");
        repair.deletes().forEach(path -> deleted.add(path.toString()));
        node.put("lastIndex", repair.lastIndex());
        node.put("commitIndex", repair.commitIndex());
        node.put("repaired", repair.copy() != null);
        node.put("copy", repair.copy() == null ? null : repair.copy().toString());
        return node;
    }
}
