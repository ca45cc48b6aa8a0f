package dev.pando.lab.demo;

import dev.pando.Entry;
import dev.pando.Listener;
import dev.pando.PandoClient;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.PandoFacade;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/** A member's Raft log, which can be read from the first entry more than once. */
interface EntrySource {

    /** Reads all entries up to {@code lastIndex} in order, waiting until the log has them. */
    void read(long lastIndex, Consumer<Entry> consumer);

    /** Returns one member's own copy of the log. */
    static EntrySource of(PandoFacade library, String address, Duration timeout) {
        return (lastIndex, consumer) -> {
            try (PandoClient client = library.connect(List.of(address), timeout);
                    Listener entries = client.tail(1, true)) {
                for (long index = 1; index <= lastIndex; index++) {
                    long expected = index;
                    Entry entry = entries.poll(timeout)
                            .orElseThrow(() -> new CommandException(String.format(
                                    Locale.ROOT,
                                    "the member at %s did not return entry %,d within %d s",
                                    address,
                                    expected,
                                    timeout.toSeconds())));
                    if (entry.index() != expected) {
                        throw new CommandException(String.format(
                                Locale.ROOT,
                                "the member at %s returned entry %,d instead of entry %,d",
                                address,
                                entry.index(),
                                expected));
                    }
                    consumer.accept(entry);
                }
            }
        };
    }
}
