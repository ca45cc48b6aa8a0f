package dev.pando.testkit.faulty;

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

/** Downloads one backup with the requests of {@code pando backup}, but without blocking. It gives up at any failure. */
final class BackupClient {
    private final ExportConnection export;
    private final ClusterId cluster;
    private final long committedIndex;
    private final Consumer<Downloaded> onDone;
    private final ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    private final List<LogEntry> entries = new ArrayList<>();
    private SnapshotPoint point = SnapshotPoint.NONE;

    /** The number of the connection that has opened the snapshot; 0 before that. */
    private int connection;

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
            new BackupClient(export, source, onDone).request(id -> new Packet.ExportOpen(id, true));
        });
    }

    private void request(LongFunction<Packet> request) {
        CompletableFuture<?> unused = export.call(request, connection).thenAccept(this::received);
    }

    private void received(ExportConnection.Response response) {
        connection = response.connection();
        if (response.packet() instanceof Packet.ExportOpened opened) {
            point = opened.point();
            proceed(point.index() > 0);
        } else if (response.packet() instanceof Packet.ExportChunk chunk) {
            byte[] bytes = new byte[chunk.bytes().remaining()];
            chunk.bytes().duplicate().get(bytes);
            snapshot.writeBytes(bytes);
            proceed(bytes.length > 0);
        } else if (response.packet() instanceof Packet.TailEntries batch) {
            entries.addAll(batch.entries());
            proceed(false);
        } else {
            export.close();
        }
    }

    private void proceed(boolean isInSnapshot) {
        long lastIndex = point.index() + entries.size();
        if (isInSnapshot) {
            request(Packet.ExportRead::new);
        } else if (lastIndex < committedIndex) {
            request(id -> new Packet.ExportEntries(id, lastIndex + 1, committedIndex));
        } else {
            export.close();
            onDone.accept(new Downloaded(write(), cluster, lastIndex));
        }
    }

    private ByteArrayOutputStream write() {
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
