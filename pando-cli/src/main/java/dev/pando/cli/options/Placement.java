package dev.pando.cli.options;

import dev.pando.RaftOptions;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The options that say where a member listens and keeps its data. */
public sealed interface Placement permits FixedPlacement, PeerPlacement {
    /** Returns the address to listen on; null if the member picks it. */
    @Nullable
    String listen();

    /** Returns the data directory of the member that runs at this address. */
    Path data(String advertised);

    RaftOptions applyTo(RaftOptions options);
}
