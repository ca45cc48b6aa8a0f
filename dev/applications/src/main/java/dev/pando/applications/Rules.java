package dev.pando.applications;

import dev.pando.CommandContext;
import dev.pando.CommandRejectedException;
import dev.pando.applications.Request.Post;
import dev.pando.applications.Request.Settle;
import dev.pando.applications.Result.Booked;
import dev.pando.applications.Result.Declined;
import java.time.Instant;
import java.util.Optional;

/** The ledger's business rules in one release. They are the same on every store, and run on the state machine thread. */
record Rules(Release release, Work work) {
    /** A store's postings, as a command sees them. */
    interface Postings {
        Optional<Posting> last(String account);

        void add(Posting posting);
    }

    Result apply(CommandContext context, Request command, Postings postings) {
        if (command instanceof Post post) {
            work.onCommand(post);
            return book(context, post, postings);
        }
        if (command instanceof Settle settle && release == Release.NEW && context.version() >= 1) {
            long balance = postings.last(settle.account()).map(Posting::balance).orElse(0L);
            return book(context, new Post(settle.account(), -balance, "settled"), postings);
        }
        throw new CommandRejectedException("Unknown command.");
    }

    private Result book(CommandContext context, Post post, Postings postings) {
        if (post.amount() == 0) {
            throw new CommandRejectedException("The amount is zero.");
        }
        Optional<Posting> last = postings.last(post.account());
        long before = last.map(Posting::balance).orElse(0L);
        long after = before + post.amount();
        if (after < 0) {
            return new Declined(before);
        }
        Instant at = Instant.ofEpochMilli(context.timeMs());
        postings.add(new Posting(context.index(), post.account(), post.amount(), after, at, post.note()));
        return new Booked(after, at, last.map(Posting::at), release == Release.NEW ? "EUR" : null);
    }
}
