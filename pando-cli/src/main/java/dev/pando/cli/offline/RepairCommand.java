package dev.pando.cli.offline;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.cli.options.OfflineOptions;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.internal.Failures;
import dev.pando.runtime.offline.DuplicateOverride;
import dev.pando.storage.FileDisk;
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
            "Runs crash recovery on a stopped member's data directory, as the next start would:"
                    + " truncates a torn write and deletes leftover files. Copies the directory before changing"
                    + " it. Never truncates corrupt data that was once durable; reports its location and the"
                    + " remedy instead.",
            "With --json: one object with cuts (truncations: file, offset, index, what), deleted,"
                    + " lastIndex, commitIndex, repaired (true or false) and copy (null if none was made)."
        },
        exitCodeList = {
            " 0:repaired, or no repair was needed",
            " 1:cannot be repaired offline; standard error gives the reason and the remedy",
            " 2:invalid options or arguments, or the directory is in use"
        })
public final class RepairCommand implements Callable<Integer> {
    private final CliContext environment;

    @Mixin
    private OfflineOptions offline = new OfflineOptions();

    @Option(names = "--dry-run", description = "Report what would be done without changing anything.")
    private boolean isDryRun;

    @Option(
            names = "--override-duplicate",
            description = "Instead of a repair, let a directory that was refused as a duplicate start again. First stop"
                    + " the process that runs on the other copy, and never start that copy again. With --json: one"
                    + " object with overridden (true or false).")
    private boolean overridesDuplicate;

    @Option(names = "--no-copy", description = "Keep no copy of the directory, for a disk that has no space for one.")
    private boolean skipsCopy;

    public RepairCommand(CliContext environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        if (overridesDuplicate) {
            overrideDuplicate();
            return ExitCode.OK.code();
        }
        Repair repair = repair();
        if (offline.json) {
            environment.out().println(Json.line(json(repair)));
        } else {
            print(repair, environment.out());
        }
        environment.out().flush();
        return ExitCode.OK.code();
    }

    private void overrideDuplicate() {
        if (isDryRun) {
            throw new CommandException(
                    ExitCode.USAGE, "--override-duplicate has no dry run; `pando verify` reports a refusal");
        }
        boolean wasRefused;
        try {
            wasRefused = DuplicateOverride.run(new FileDisk(), offline.memberDirectory());
        } catch (IOException e) {
            throw offline.unreadable(e);
        }
        if (offline.json) {
            environment.println(Json.line(Json.object().put("overridden", wasRefused)));
        } else if (wasRefused) {
            environment.println("the directory may start again; never start the other copy");
        } else {
            environment.println("the directory is not refused as a duplicate; nothing was changed");
        }
        environment.out().flush();
    }

    private Repair repair() {
        try {
            offline.open().close(); // rejects an unreadable directory as the other commands do
            return skipsCopy && !isDryRun
                    ? OfflineDirectory.repairWithoutCopy(offline.memberDirectory())
                    : OfflineDirectory.repair(offline.memberDirectory(), isDryRun);
        } catch (StorageException e) {
            throw new CommandException(ExitCode.FAILED, Failures.messageOf(e), e);
        } catch (IOException e) {
            throw offline.unreadable(e);
        }
    }

    private void print(Repair repair, PrintStream out) {
        String would = isDryRun ? "would be " : "";
        repair.cuts().forEach(cut -> out.println(would + "truncated: " + OfflineOptions.text(cut)));
        repair.deletes().forEach(path -> out.println(would + "deleted: " + path));
        if (!repair.isNeeded()) {
            out.println("no repair is needed");
        }
        out.println("the log ends at entry " + repair.lastIndex() + ", with entries up to " + repair.commitIndex()
                + " known to be committed");
        if (repair.copy() != null) {
            out.println("the original directory was copied to " + repair.copy());
        }
    }

    private ObjectNode json(Repair repair) {
        ObjectNode node = Json.object();
        ArrayNode cuts = node.putArray("cuts");
        repair.cuts().forEach(cut -> cuts.add(OfflineOptions.json(cut)));
        ArrayNode deleted = node.putArray("deleted");
        repair.deletes().forEach(path -> deleted.add(path.toString()));
        node.put("lastIndex", repair.lastIndex());
        node.put("commitIndex", repair.commitIndex());
        node.put("repaired", repair.isNeeded() && !isDryRun);
        node.put("copy", repair.copy() == null ? null : repair.copy().toString());
        return node;
    }
}
