package dev.pando.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Entry;
import dev.pando.Member;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;

/**
 * Issues tickets, numbered from 1 in request order. Each log payload is the name of a customer who wants a ticket.
 * Every member of the cluster assigns the same ticket to the same name.
 */
public class TicketDesk implements Flow.Subscriber<Entry> {
    private final Member member;
    private final List<Ticket> tickets = new ArrayList<>();

    /** A ticket and its owner. */
    public record Ticket(long number, String owner) {}

    /** Creates a desk that consumes the log from the first entry. */
    @SuppressWarnings("this-escape") // the subscription is the last step, and a subclass adds no state
    public TicketDesk(Member member, Executor executor) {
        this.member = member;
        member.log().publisher(1, executor).subscribe(this);
    }

    /** Returns the tickets issued so far, in order. */
    public List<Ticket> tickets() {
        return Collections.unmodifiableList(tickets);
    }

    /** Returns the ticket number for the request in this entry. */
    protected long numberFor(Entry entry) {
        return tickets.size() + 1L;
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
        subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(Entry entry) {
        if (entry.kind() == Entry.Kind.DATA) {
            tickets.add(new Ticket(numberFor(entry), new String(entry.payload(), UTF_8)));
        }
        member.sync().ack(entry.index());
    }

    @Override
    public void onError(Throwable failure) {
        // The member has stopped; member.closed() reports the cause.
    }

    @Override
    public void onComplete() {
        // The log does not end while its member is running.
    }
}
