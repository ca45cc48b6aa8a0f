package dev.pando.campaigns.faulty;

import dev.pando.backup.BackupWriter;
import dev.pando.client.connection.KnownAddresses;
import dev.pando.client.tail.ExportConnection;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.ClusterId;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.transport.Packet;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Downloads a backup inside the simulation. The code of {@code pando backup} blocks, so it cannot run on the
 * simulation's only thread. This class sends the same requests without blocking: it opens a member's snapshot, reads
 * the snapshot in chunks, and then reads the committed entries that follow. After any failure, it gives up silently.
 */
final class BackupClient {
    private static final int ANY_CONNECTION = 0;

    private final ExportConnection export;
    private final ClusterId cluster;
    private final long committedIndex;
    private final Consumer<Downloaded> onDone;
    private final ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    private final List<LogEntry> entries = new ArrayList<>();
    private SnapshotPoint point = SnapshotPoint.NONE;

    /** The number of the connection that has opened the snapshot. All later requests must use that connection. */
    private int connection = ANY_CONNECTION;

    record Downloaded(ByteArrayOutputStream bytes, ClusterId cluster, long lastIndex) {}

    private BackupClient(ExportConnection export, LocalMember source, Consumer<Downloaded> onDone) {
        this.export = export;
        this.cluster = source.cluster();
        this.committedIndex = source.briefStatus().commitIndex();
        this.onDone = onDone;
    }

    /** Starts a download on a client's machine, in place of any earlier one. */
    static void start(SimulatedMachine machine, SeededRandom random, LocalMember source, Consumer<Downloaded> onDone) {
        String address = source.self().address();
        machine.kill();
        machine.startClient((loop, transport) -> {
            ExportConnection export = new ExportConnection(
                    loop, transport, random, new KnownAddresses(List.of(address)), () -> address, closed -> {});
            BackupClient client = new BackupClient(export, source, onDone);
            client.request(id -> new Packet.ExportOpen(id, /* forBackup= */ true));
        });
    }

    private void request(LongFunction<Packet> request) {
        CompletableFuture<?> unused = export.call(request, connection).thenAccept(this::received);
    }

    private void received(ExportConnection.Response response) {
        connection = response.connection();
        if (response.packet() instanceof Packet.ExportOpened opened) {
            point = opened.point();
            boolean hasSnapshot = point.index() > 0;
            requestNext(hasSnapshot);
        } else if (response.packet() instanceof Packet.ExportChunk chunk) {
            byte[] bytes = new byte[chunk.bytes().remaining()];
            chunk.bytes().duplicate().get(bytes);
            snapshot.writeBytes(bytes);
            boolean mayHaveMoreChunks = bytes.length > 0; // an empty chunk ends the snapshot
            requestNext(mayHaveMoreChunks);
        } else if (response.packet() instanceof Packet.TailEntries batch) {
            entries.addAll(batch.entries());
            requestNext(/* needsChunk= */ false);
        } else {
            export.close();
        }
    }

    /** Requests the next chunk or the next entries. If nothing is missing, delivers the backup. */
    private void requestNext(boolean needsChunk) {
        long lastIndex = point.index() + entries.size();
        if (needsChunk) {
            request(Packet.ExportRead::new);
        } else if (lastIndex < committedIndex) {
            request(id -> new Packet.ExportEntries(id, lastIndex + 1, committedIndex));
        } else {
            export.close();
            onDone.accept(new Downloaded(encodeBackup(), cluster, lastIndex));
        }
    }

    private ByteArrayOutputStream encodeBackup() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            BackupWriter writer =
                    new BackupWriter(out, cluster, point, new ByteArrayInputStream(snapshot.toByteArray()));
            for (LogEntry entry : entries) {
                writer.write(entry);
            }
            writer.finish();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out;
    }
}
