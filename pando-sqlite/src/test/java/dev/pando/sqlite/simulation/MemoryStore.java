package dev.pando.sqlite.simulation;

import dev.pando.ConcurrentQueryable;
import dev.pando.MachineContext;
import dev.pando.internal.service.EffectMismatchException;
import dev.pando.service.store.Attempt;
import dev.pando.service.store.EffectStore;
import dev.pando.service.store.Records;
import dev.pando.service.store.StoreProvider;
import dev.pando.testkit.world.SimulatedMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Keeps the ledger on the heap, so that a seed is fast. It also checks that its two kinds of batches never overlap. */
final class MemoryStore implements EffectStore<Lines, Lines>, Records {
    private static final String FILE = "ledger";

    /** An empty file that only a closed store's directory has. */
    private static final String CLOSED = "closed";

    private static final int LINE_BYTES = 5 * Long.BYTES;

    private final SimulatedMachine machine;
    private final BooleanSupplier disagrees;
    private final Path directory;
    private final @Nullable Update<Lines> migration;
    private final NavigableMap<String, byte[]> records = new TreeMap<>();

    /** The applied lines, followed by those of the current evaluations. */
    private final List<Line> lines = new ArrayList<>();

    private int appliedCount;
    private int migratedVersion;
    private boolean isApplying;

    /**
     * @param migration the migration to version 1; null if the release has none
     * @param disagrees decides for each effect whether this member computes another result than the leader
     */
    record Provider(
            SimulatedMachine machine, @Nullable Update<Lines> migration, Evidence evidence, BooleanSupplier disagrees)
            implements StoreProvider<Lines, Lines> {
        @Override
        public int lastMigration() {
            return migration == null ? 0 : 1;
        }

        @Override
        public EffectStore<Lines, Lines> open(MachineContext context) {
            MemoryStore store = new MemoryStore(this, context.directory());
            Path file = context.directory().resolve(FILE);
            if (Files.exists(file)) {
                store.load(file);
            }
            evidence.reachedIf(Files.exists(context.directory().resolve(CLOSED)), Evidence.Goal.FILES_KEPT);
            return store;
        }
    }

    private MemoryStore(Provider provider, Path directory) {
        this.machine = provider.machine();
        this.migration = provider.migration();
        this.disagrees = provider.disagrees();
        this.directory = directory;
    }

    private static final class View implements Lines {
        private final List<Line> visible;
        private byte[] changes = {};

        View(List<Line> visible) {
            this.visible = visible;
        }

        @Override
        public Line last() {
            return visible.isEmpty() ? Line.START : visible.get(visible.size() - 1);
        }

        @Override
        public List<Line> all() {
            return visible;
        }

        @Override
        public void add(Line line, int paddingBytes) {
            visible.add(line);
            changes = Arrays.copyOf(encode(line), LINE_BYTES + Long.BYTES + paddingBytes);
        }
    }

    @Override
    public byte[] evaluate(Attempt attempt, Update<Lines> handler) throws Exception {
        long dateMs = machine.date().toEpochMilli();
        View view = new View(new ArrayList<>(lines)); // a copy, because the handler may be abandoned
        handler.run(view);
        attempt.checkLimits(view.changes.length);
        lines.addAll(view.visible.subList(lines.size(), view.visible.size()));
        return ByteBuffer.wrap(view.changes).putLong(LINE_BYTES, dateMs).array();
    }

    @Override
    public <T> T inspect(Attempt attempt, Lookup<Lines, T> lookup) throws Exception {
        return lookup.run(new View(lines));
    }

    @Override
    public int migratedVersion() {
        return migratedVersion;
    }

    @Override
    public OptionalInt nextMigration() {
        return migration != null && migratedVersion == 0 ? OptionalInt.of(1) : OptionalInt.empty();
    }

    @Override
    public byte[] evaluateMigration(Attempt attempt, int targetVersion) throws Exception {
        return evaluate(attempt, migration);
    }

    @Override
    public void rollBack() {
        lines.subList(appliedCount, lines.size()).clear();
        requireNoBatch();
    }

    @Override
    public void apply(byte[] changes, long dateMs) {
        requireNoEvaluation();
        if (ByteBuffer.wrap(changes).getLong(LINE_BYTES) != dateMs) {
            throw new IllegalStateException("An effect's date is not the one at which its leader began the run.");
        }
        isApplying = true;
        if (disagrees.getAsBoolean()) {
            addApplied(new byte[LINE_BYTES]); // no caller may see this line
            throw new EffectMismatchException("A deliberate mismatch.", null);
        }
        addApplied(changes);
    }

    private void addApplied(byte[] encoded) {
        ByteBuffer in = ByteBuffer.wrap(encoded);
        Line line = new Line(in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong());
        lines.add(line);
        appliedCount++;
        if (line.id() == Line.MIGRATION) {
            migratedVersion = 1;
        }
    }

    private static byte[] encode(Line line) {
        return ByteBuffer.allocate(LINE_BYTES)
                .putLong(line.position())
                .putLong(line.id())
                .putLong(line.nonce())
                .putLong(line.previousNonce())
                .putLong(line.dueMs())
                .array();
    }

    @Override
    public void endBatch() {
        requireNoEvaluation();
        isApplying = false;
    }

    private void requireNoEvaluation() {
        if (lines.size() != appliedCount) {
            throw new IllegalStateException("An evaluation was not rolled back.");
        }
    }

    private void requireNoBatch() {
        requireNoEvaluation();
        if (isApplying) {
            throw new IllegalStateException("A batch of applied changes was not ended.");
        }
    }

    @Override
    public <T> ConcurrentQueryable.Read<T> beginRead(Lookup<Lines, T> query) {
        requireNoBatch();
        View pinned = new View(List.copyOf(lines));
        return () -> query.run(pinned);
    }

    @Override
    public Records records() {
        return this;
    }

    @Override
    public byte @Nullable [] read(String name) {
        return records.get(name);
    }

    @Override
    public List<String> list(String from, int limit) {
        return records.tailMap(from).keySet().stream().limit(limit).toList();
    }

    @Override
    public void write(Map<String, byte[]> written, List<String> deleted) {
        deleted.forEach(records::remove);
        records.putAll(written);
    }

    @Override
    public Callable<Set<Path>> checkpoint(Path empty) throws IOException {
        requireNoBatch();
        byte[] state = encodeState();
        return () -> {
            Files.write(empty.resolve(FILE), state);
            return Set.of();
        };
    }

    private byte[] encodeState() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeInt(lines.size());
        for (Line line : lines) {
            out.write(encode(line));
        }
        for (Map.Entry<String, byte[]> entry : records.entrySet()) {
            out.writeUTF(entry.getKey());
            out.writeInt(entry.getValue().length);
            out.write(entry.getValue());
        }
        return bytes.toByteArray();
    }

    private void load(Path file) {
        try {
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(Files.readAllBytes(file)));
            int lineCount = in.readInt();
            for (int i = 0; i < lineCount; i++) {
                addApplied(in.readNBytes(LINE_BYTES));
            }
            while (in.available() > 0) {
                String name = in.readUTF();
                records.put(name, in.readNBytes(in.readInt()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public boolean hasCostlyReplay() {
        return true;
    }

    /** Until now, the directory has held an outdated state, which no start after a crash may use. */
    @Override
    public void close() {
        try {
            Files.write(directory.resolve(FILE), encodeState());
            Files.write(directory.resolve(CLOSED), new byte[0]);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
