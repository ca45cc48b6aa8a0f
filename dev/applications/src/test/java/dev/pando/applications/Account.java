package dev.pando.applications;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.CommandRejectedException;
import dev.pando.Machine;
import dev.pando.applications.Request.Audit;
import dev.pando.applications.Request.Post;
import dev.pando.applications.Result.Booked;
import dev.pando.applications.Result.Declined;
import dev.pando.applications.Result.Totals;
import java.time.Instant;
import java.util.Optional;

/** What an account must hold. Only one thread at a time writes to the account, so it can predict every result. */
final class Account {
    /** No name is a prefix of another, so an audit can select one account. */
    final String name;

    private volatile Totals totals = Totals.NONE;
    private Optional<Instant> lastPosting = Optional.empty();
    private int commands;

    Account(String name) {
        this.name = name;
    }

    Totals totals() {
        return totals;
    }

    Audit audit() {
        return new Audit(name, 1);
    }

    /** Returns a new command. Most are deposits, and some are withdrawals, of which half exceed the balance. */
    Post next(int noteLength) {
        commands++;
        long amount = switch (commands % 8) {
            case 3 -> -1;
            case 7 -> -Integer.MAX_VALUE;
            default -> commands;
        };
        return new Post(name, amount, "für " + commands + "x".repeat(noteLength));
    }

    /** Checks a command's result, and notes its effect. Call it in the order in which the commands were submitted. */
    void check(Post post, Result result) {
        long balance = totals.amount() + post.amount();
        if (balance < 0) {
            assertThat(result).as(name).isEqualTo(new Declined(totals.amount()));
            return;
        }
        assertThat(result).as(name).isInstanceOf(Booked.class);
        Booked booked = (Booked) result;
        assertThat(booked).as(name).isEqualTo(new Booked(balance, booked.at(), lastPosting, booked.currency()));
        assertThat(booked.at()).as(name).isAfterOrEqualTo(lastPosting.orElse(Instant.MIN));
        lastPosting = Optional.of(booked.at());
        totals = totals.plus(Totals.of(name, post.amount(), post.note()));
    }

    void post(Machine<Request, Result> ledger, int noteLength) {
        Post post = next(noteLength);
        check(post, ledger.submit(post));
    }

    /** Submits a command that the application rejects. Any other failure reaches the caller. */
    void postZero(Machine<Request, Result> ledger) {
        try {
            Result result = ledger.submit(new Post(name, 0, ""));
            throw new AssertionError("A zero amount for " + name + " returned " + result + ".");
        } catch (CommandRejectedException e) {
            assertThat(e).hasMessageContaining("The amount is zero.");
        }
    }
}
