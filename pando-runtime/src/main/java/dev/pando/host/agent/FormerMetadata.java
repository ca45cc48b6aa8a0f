package dev.pando.host.agent;

import dev.pando.InvalidDataException;
import dev.pando.StorageFailedException;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.metadata.RecordCodec;
import dev.pando.internal.Failures;
import dev.pando.storage.host.FormerMetadataFile;
import java.io.IOException;

/**
 * Keeps the state of a replica of the metadata group that its host has given up. Runs on the fleet's loop.
 *
 * <p>A host replaces that replica when it enters a rebuilt fleet, or rejoins one whose disks went back in time. The old
 * state may be the last record of which cluster owns a name. It is therefore kept in a file until the host has
 * {@linkplain Claims#submitForgotten submitted} it to the fleet.
 */
final class FormerMetadata {
    private static final long NOT_SAVED = 0;

    private final FormerMetadataFile file;

    /** {@link Metadata#EMPTY} if there is nothing to submit. */
    private Metadata state;

    /** The index of the state in the file, or {@link #NOT_SAVED}, which is also the index of the empty state. */
    private long savedIndex;

    FormerMetadata(FormerMetadataFile file) {
        this.file = file;
        try {
            state = file.read()
                    .map(bytes -> new RecordCodec<>(Metadata.class).decode(bytes))
                    .orElse(Metadata.EMPTY);
        } catch (IOException | IllegalArgumentException e) {
            throw new InvalidDataException(
                    "The host cannot read its former metadata: " + Failures.messageOf(e) + " Check with `pando groups"
                            + " list` that each name has the right cluster, and then delete " + file.path() + ".",
                    e);
        }
        savedIndex = state.index();
    }

    Metadata state() {
        return state;
    }

    /** Keeps the state of a replica that has stopped, and whose files still exist. */
    void remember(Metadata latest) {
        if (latest.index() > state.index()) {
            state = latest.excerpt(latest.groups().keySet());
        }
    }

    /**
     * Like {@link #remember}, but durably. Called if the replica has failed, and before the host gives up its files.
     */
    void save(Metadata latest) {
        remember(latest);
        if (state.index() == savedIndex) {
            return;
        }
        try {
            file.write(new RecordCodec<>(Metadata.class).encode(state));
        } catch (IOException e) {
            throw failure(e);
        }
        savedIndex = state.index();
    }

    /** Forgets the state, unless it is newer than the submitted one. */
    void onSubmitted(Metadata submitted) {
        if (submitted.index() != state.index()) {
            return;
        }
        if (savedIndex != NOT_SAVED) {
            try {
                file.delete();
            } catch (IOException e) {
                throw failure(e);
            }
        }
        state = Metadata.EMPTY;
        savedIndex = NOT_SAVED;
    }

    private StorageFailedException failure(IOException cause) {
        return new StorageFailedException(file.path() + " cannot be changed: " + Failures.messageOf(cause), cause);
    }
}
