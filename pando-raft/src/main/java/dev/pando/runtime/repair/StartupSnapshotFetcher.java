package dev.pando.runtime.repair;

import dev.pando.core.SnapshotPoint;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.storage.LogRepair;
import dev.pando.storage.SnapshotStore;
import dev.pando.transport.Packet;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Another member's snapshot, on its way to one whose log lacks what everybody else has dropped. Owned by the repair's loop. */
final class StartupSnapshotFetcher {
    private final LogRepair repair;
    private final MemberLogger log;
    private Packet.@Nullable SnapshotOffer offer;
    private SnapshotStore.@Nullable Transfer transfer;

    /** Where what was asked for ends; it may come in several pieces. */
    private long askedTo;

    StartupSnapshotFetcher(LogRepair repair, MemberLogger log) {
        this.repair = repair;
        this.log = log;
    }

    /**
     * What the other member has said.
     *
     * @return false if it makes no sense
     */
    boolean take(Packet packet) throws IOException {
        if (packet instanceof Packet.SnapshotOffer offered && offer == null) {
            offer = offered;
            SnapshotStore.Transfer begun = repair.receive(
                    new SnapshotStore.Snapshot(offered.point(), offered.snapshot(), offered.fileBytes()));
            transfer = begun;
            askedTo = begun.received();
            return true;
        }
        SnapshotStore.Transfer open = transfer;
        Packet.SnapshotOffer offered = offer;
        if (!(packet instanceof Packet.SnapshotPiece piece) || open == null || offered == null) {
            return false;
        }
        long after = open.received() + piece.bytes().remaining();
        if (piece.position() != open.received() || after == open.received() || after > offered.fileBytes()) {
            return false;
        }
        open.append(piece.bytes().duplicate());
        return true;
    }

    /** Bytes. */
    long received() {
        return transfer == null ? 0 : transfer.received();
    }

    boolean isComplete() {
        return offer != null && transfer != null && transfer.received() == offer.fileBytes();
    }

    /** Asks for the next bytes; null while some are still to come that were asked for. */
    @Nullable Packet next(long requestId) {
        if (offer == null || transfer == null || transfer.received() < askedTo) {
            return null;
        }
        long position = askedTo;
        askedTo = Math.min(offer.fileBytes(), position + Packet.SnapshotRead.MAX_BYTES);
        return new Packet.SnapshotRead(requestId, offer.snapshot(), position, Packet.SnapshotRead.MAX_BYTES);
    }

    /** All of it is here: if it is right the log may begin after it. */
    void install() throws IOException {
        if (transfer == null) {
            throw new IllegalStateException("Nothing was offered yet.");
        }
        SnapshotPoint point = transfer.complete();
        repair.install(point);
        log.info(
                "What is missing from the log was dropped by the others; the snapshot of entry {} stands for it.",
                point.index());
    }

    /** It is not gone on with now. */
    void close() {
        if (transfer != null) {
            try {
                transfer.close();
            } catch (IOException e) {
                log.info("What was received of a snapshot could not be closed: {}", e.toString());
            }
        }
    }
}
