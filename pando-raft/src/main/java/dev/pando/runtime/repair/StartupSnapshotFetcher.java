package dev.pando.runtime.repair;

import dev.pando.core.SnapshotPoint;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.storage.LogRepair;
import dev.pando.storage.SnapshotStore;
import dev.pando.transport.Packet;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Fetches another member's snapshot during {@link StartupRepair}, when the local log lacks entries that all other
 * members have compacted. Runs on the repair's event loop.
 */
final class StartupSnapshotFetcher {
    private final LogRepair repair;
    private final MemberLogger log;
    private Packet.@Nullable SnapshotOffer offer;
    private SnapshotStore.@Nullable Transfer transfer;

    /** The end of the requested range, which may arrive in several chunks. */
    private long requestedTo;

    StartupSnapshotFetcher(LogRepair repair, MemberLogger log) {
        this.repair = repair;
        this.log = log;
    }

    /**
     * Handles a packet from the other member.
     *
     * @return false if the packet is unexpected or invalid
     */
    boolean take(Packet packet) throws IOException {
        if (packet instanceof Packet.SnapshotOffer offered && offer == null) {
            offer = offered;
            SnapshotStore.Transfer begun = repair.receive(
                    new SnapshotStore.Snapshot(offered.point(), offered.snapshot(), offered.fileBytes()));
            transfer = begun;
            requestedTo = begun.received();
            return true;
        }
        SnapshotStore.Transfer open = transfer;
        Packet.SnapshotOffer offered = offer;
        if (!(packet instanceof Packet.SnapshotPiece chunk) || open == null || offered == null) {
            return false;
        }
        long after = open.received() + chunk.bytes().remaining();
        if (chunk.position() != open.received() || after == open.received() || after > offered.fileBytes()) {
            return false;
        }
        open.append(chunk.bytes().duplicate());
        return true;
    }

    /** Returns the number of bytes received. */
    long received() {
        return transfer == null ? 0 : transfer.received();
    }

    boolean isComplete() {
        return offer != null && transfer != null && transfer.received() == offer.fileBytes();
    }

    /** Returns the request for the next bytes, or null while requested bytes are still outstanding. */
    @Nullable Packet next(long requestId) {
        if (offer == null || transfer == null || transfer.received() < requestedTo) {
            return null;
        }
        long position = requestedTo;
        requestedTo = Math.min(offer.fileBytes(), position + Packet.SnapshotRead.MAX_BYTES);
        return new Packet.SnapshotRead(requestId, offer.snapshot(), position, Packet.SnapshotRead.MAX_BYTES);
    }

    /** Verifies the complete snapshot and installs it, so that the log may start after it. */
    void install() throws IOException {
        if (transfer == null) {
            throw new IllegalStateException("No snapshot has been offered yet.");
        }
        SnapshotPoint point = transfer.complete();
        repair.install(point);
        log.info(
                "Installed a snapshot up to index {} in place of log entries that other members have compacted.",
                point.index());
    }

    /** Stops the transfer. */
    void close() {
        if (transfer != null) {
            try {
                transfer.close();
            } catch (IOException e) {
                log.info("Could not close a partly received snapshot: {}", e.toString());
            }
        }
    }
}
