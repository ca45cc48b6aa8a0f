package dev.pando.testkit.world;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Archive;
import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.MachineType;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import dev.pando.archive.ArchiveReader;
import dev.pando.backup.BackupReader;
import dev.pando.runtime.bootstrap.OptionsConverter;
import dev.pando.runtime.env.InMemoryDisk;
import dev.pando.runtime.statemachine.instance.MachineDirectories;
import dev.pando.runtime.statemachine.offline.BackupReplay;
import dev.pando.runtime.statemachine.offline.ReplaySource;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A state machine that keeps all its commands, and returns how many it has. */
final class LineMachine implements StateMachine<String, String> {
    static final MachineType<String, String> TYPE = new MachineType<>("lines", Codec.strings(), Codec.strings());

    final List<String> lines = new ArrayList<>();

    /** Applies an archive's point to a new instance, as a restore does, and returns its lines. */
    static List<String> restore(ArchiveReader archive, Archive.Point point) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        archive.writeBackup(point, backup -> backup.writeTo(bytes), Archive.Progress.NONE);
        BackupReader.Source source = new BackupReader.Source() {
            @Override
            public InputStream open() {
                return new ByteArrayInputStream(bytes.toByteArray());
            }

            @Override
            public String name() {
                return point.toString();
            }
        };
        LineMachine restored = new LineMachine();
        RaftOptions options = Raft.options().machine(TYPE, () -> restored);
        try (BackupReplay replay = new BackupReplay(
                ReplaySource.of(ReplaySource.Purpose.RESTORE, source, BackupReader.check(source)),
                OptionsConverter.toNodeOptions(options),
                new MachineDirectories(new InMemoryDisk(), null, Path.of("unused")))) {
            replay.run();
        }
        return restored.lines;
    }

    /** The result is the command's index, and the number of lines. */
    @Override
    public String apply(CommandContext context, String command) {
        lines.add(command);
        return context.index() + " " + lines.size();
    }

    @Override
    public String query(String unused) {
        return String.join("\n", lines);
    }

    @Override
    public void snapshot(OutputStream out) throws IOException {
        out.write(query("").getBytes(UTF_8));
    }

    @Override
    public void restore(InputStream in) throws IOException {
        lines.clear();
        lines.addAll(new String(in.readAllBytes(), UTF_8).lines().toList());
    }
}
