package dev.pando.host.agent;

import dev.pando.InvalidDataException;
import dev.pando.StorageFailedException;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.metadata.RecordCodec;
import dev.pando.internal.Failures;
import dev.pando.storage.host.FormerMetadataFile;
import java.io.IOException;

/**
 * The newest state of a host's earlier replicas of the metadata group. It may be the last record of a name or an
 * adoption, so it is kept until the host has {@linkplain Claims#submitForgotten submitted} it. Runs on the fleet's loop.
 */
final class FormerMetadata {
    private final FormerMetadataFile file;
    private Metadata state;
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

    /** Like {@link #remember}, but durably. Called before the host gives up the replica's files. */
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
        if (savedIndex != 0) {
            try {
                file.delete();
            } catch (IOException e) {
                throw failure(e);
            }
        }
        state = Metadata.EMPTY;
        savedIndex = 0;
    }

    private StorageFailedException failure(IOException cause) {
        return new StorageFailedException(file.path() + " cannot be changed: " + Failures.messageOf(cause), cause);
    }
}
