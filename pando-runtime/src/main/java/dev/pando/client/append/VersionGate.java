package dev.pando.client.append;

import dev.pando.AccessDeniedException;
import dev.pando.NotDoneException;
import dev.pando.RaftException;
import dev.pando.internal.command.SendQueue;
import dev.pando.transport.Packet;
import java.util.Iterator;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds back a command that is newer than the {@link KnownVersions}, and asks a member for the current versions. The
 * command fails if it is still too new then. Runs on the client's event loop.
 */
final class VersionGate {
    private final SendQueue<ClientAppend> waiting;
    private final AppendCompleter completer;
    private final BiConsumer<Consumer<Packet.StatusReply>, Consumer<RaftException>> fetcher;
    private final Runnable proceed;
    private final KnownVersions known = new KnownVersions();

    private boolean isFetching;

    /**
     * @param fetcher asks a member for its status, until one responds or the client is closed
     * @param proceed sends the queued appends
     */
    VersionGate(
            SendQueue<ClientAppend> waiting,
            AppendCompleter completer,
            BiConsumer<Consumer<Packet.StatusReply>, Consumer<RaftException>> fetcher,
            Runnable proceed) {
        this.waiting = waiting;
        this.completer = completer;
        this.fetcher = fetcher;
        this.proceed = proceed;
    }

    /** @param next the next queued append, or null if there is none */
    boolean allows(@Nullable ClientAppend next) {
        return !(next instanceof ClientCommand<?> command) || known.allows(command);
    }

    /** Requests the current versions, unless a request is in flight. */
    void fetch() {
        if (!isFetching) {
            isFetching = true;
            fetcher.accept(this::onFetched, this::onFailure);
        }
    }

    private void onFailure(RaftException failure) {
        if (failure instanceof AccessDeniedException) {
            completer.failAllUnsent(waiting, String.valueOf(failure.getMessage()), AccessDeniedException::new);
        }
        onFetched(null);
    }

    /** Fails the queued commands that some member could not decode, and sends the others. */
    private void onFetched(Packet.@Nullable StatusReply status) {
        isFetching = false;
        if (status != null) {
            known.update(status);
        }
        for (Iterator<ClientAppend> queued = waiting.iterator(); queued.hasNext(); ) {
            if (queued.next() instanceof ClientCommand<?> command && !known.allows(command)) {
                queued.remove();
                completer.failUnsent(command, new NotDoneException(known.whyNot(command)));
            }
        }
        proceed.run();
    }
}
