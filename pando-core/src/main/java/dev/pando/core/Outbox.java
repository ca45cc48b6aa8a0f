package dev.pando.core;

import dev.pando.core.message.Message;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the messages, request results and requests for entries or snapshots that go into the next {@link Ready}. */
final class Outbox extends ByValue {
    private final List<Message> messages = new ArrayList<>();
    private final List<Message> messagesAfterPersist = new ArrayList<>();
    private final List<Ready.Load> loads = new ArrayList<>();
    private final List<Ready.Fetch> fetches = new ArrayList<>();
    private final List<Outcome> outcomes = new ArrayList<>();

    Outbox copy() {
        Outbox copy = new Outbox();
        copy.messages.addAll(messages);
        copy.messagesAfterPersist.addAll(messagesAfterPersist);
        copy.loads.addAll(loads);
        copy.fetches.addAll(fetches);
        copy.outcomes.addAll(outcomes);
        return copy;
    }

    /** Sends a message of the current term: immediately if term and vote are durable, otherwise once they are. */
    void send(TermAndVote ballot, Message message) {
        (ballot.isDurable() ? messages : messagesAfterPersist).add(message);
    }

    /** Sends a message that promises nothing and so need not wait for the disk: a pre-vote request or response. */
    void sendImmediately(Message message) {
        messages.add(message);
    }

    void load(Ready.Load load) {
        loads.add(load);
    }

    /** Requests a snapshot. The latest request replaces earlier ones. */
    void fetch(Ready.Fetch fetch) {
        fetches.clear();
        fetches.add(fetch);
    }

    void report(Outcome outcome) {
        outcomes.add(outcome);
    }

    boolean isEmpty() {
        return messages.isEmpty()
                && messagesAfterPersist.isEmpty()
                && loads.isEmpty()
                && fetches.isEmpty()
                && outcomes.isEmpty();
    }

    Ready drain(Ready.@Nullable Persist persist, RaftLog log) {
        return new Ready(
                persist,
                take(messages),
                take(messagesAfterPersist),
                log.commitIndex(),
                log.takeCommitted(),
                take(loads),
                take(fetches),
                take(outcomes));
    }

    /** Empties a list. Most are empty already, and iterating over that result allocates nothing. */
    private static <T> List<T> take(List<T> list) {
        List<T> taken = list.isEmpty() ? Collections.emptyList() : List.copyOf(list);
        list.clear();
        return taken;
    }

    @Override
    @Nullable Object[] values() {
        // Rejections hold an enum, whose hash is identity-based; their text is the same in every run.
        return new Object[] {messages, messagesAfterPersist, loads, fetches, outcomes.toString()};
    }
}
