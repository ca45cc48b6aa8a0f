package dev.pando.lab.demo;

import dev.pando.Entry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Compares one member's Raft log with the demo's input file in a streaming pass, keeping only a digest. Reports the
 * appending clients (senders) whose entries differ from their share of the file; {@link DifferenceFinder} then computes
 * how. Not thread-safe.
 */
final class LogCheck implements Consumer<Entry>, AutoCloseable {
    private final Map<Long, Integer> senderOfSession;
    private final List<SenderLines> shares = new ArrayList<>();
    private final Set<Integer> differing = new TreeSet<>();
    private final MessageDigest digest = Sha256.create();
    private long entries;
    private long unknownSessionEntries;

    /** @param senderOfSession maps each client session to its sender */
    LogCheck(Input input, int senders, Map<Long, Integer> senderOfSession) throws IOException {
        this.senderOfSession = senderOfSession;
        for (int sender = 0; sender < senders; sender++) {
            shares.add(input.linesOf(sender, senders));
        }
    }

    @Override
    public void accept(Entry entry) {
        entries++;
        digest.update(entry.record());
        if (entry.kind() != Entry.Kind.DATA) {
            return;
        }
        Integer sender = senderOfSession.get(entry.session());
        if (sender == null) {
            unknownSessionEntries++;
        } else if (!differing.contains(sender) && !Arrays.equals(nextLine(sender), entry.payload())) {
            differing.add(sender);
        }
    }

    /** Returns the result. Call this after the last entry. */
    Result finish() {
        for (int sender = 0; sender < shares.size(); sender++) {
            if (nextLine(sender) != null) {
                differing.add(sender);
            }
        }
        return new Result(entries, Sha256.hex(digest.digest(), 32), unknownSessionEntries, Set.copyOf(differing));
    }

    @Override
    public void close() throws IOException {
        for (SenderLines share : shares) {
            share.close();
        }
    }

    private byte @Nullable [] nextLine(int sender) {
        try {
            return shares.get(sender).next();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * The result of checking one log.
     *
     * @param entries the number of entries of all kinds
     * @param digest the digest of the encoded entries; equal for equal logs
     * @param unknownSessionEntries the number of data entries whose session belongs to no sender
     * @param differing the senders whose entries are not exactly their lines, in order
     */
    record Result(long entries, String digest, long unknownSessionEntries, Set<Integer> differing) {}
}
