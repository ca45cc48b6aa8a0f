package dev.pando.sqlite.simulation;

import dev.pando.service.Command;
import dev.pando.service.Handlers;
import dev.pando.service.Outbox;
import dev.pando.service.Query;
import dev.pando.service.Service;
import java.util.ArrayList;
import java.util.List;

/** Declares the simulated service, an append-only list of {@link Line}s, and its releases. */
final class Ledger {
    /** A second ledger, whose handler every member runs. Callers mix the commands of both in one session. */
    static final Service ORDINARY = named("ordinary");

    static final Outbox<Receipt> RECEIPTS = Outbox.of("receipts", Receipt.class);
    static final Outbox<Receipt> ORDERED_RECEIPTS = RECEIPTS.strictlyOrdered();

    private static final Service FIRST_API = named("ledger")
            .command("remind", Remind.class)
            .command("beat", Beat.class)
            .command("hang", Hang.class)
            .query("stall", Stall.class);
    private static final Service SECOND_API = FIRST_API.command("added", Added.class);
    private static final Service THIRD_API =
            SECOND_API.command("gated", Gated.class).since(1, Gated.class);

    private Ledger() {}

    /** Where the transactional ledger keeps its lines. */
    enum Place {
        MEMORY,
        SQLITE,
        /** These have no migrations. */
        TABLES;

        /** A fleet's operator creates groups at any time. One that starts with a migration can never roll back. */
        List<Release> releases(boolean isFleet) {
            if (this == TABLES) {
                return List.of(Release.FIRST, Release.CHANGED);
            }
            return isFleet ? List.of(Release.FIRST, Release.CHANGED, Release.CORRECTED) : List.of(Release.values());
        }
    }

    enum Release {
        FIRST(FIRST_API),
        /** Changes a handler and adds a command, without a version. */
        CHANGED(SECOND_API),
        /** Has a migration to version 1, which fails after its first change. */
        BROKEN(THIRD_API),
        /** Corrects that migration. */
        CORRECTED(THIRD_API);

        @SuppressWarnings("ImmutableEnumChecker") // a service is immutable
        final Service service;

        Release(Service service) {
            this.service = service;
        }

        boolean hasMigration() {
            return this == BROKEN || this == CORRECTED;
        }
    }

    /** What a handler does besides adding its line. */
    enum Behaviour {
        PLAIN,
        SETS_DEADLINE,
        SLOW,
        TOO_SLOW,
        OVERSIZED,
        DECLARED_ERROR,
        /** Throws an undeclared exception or error in half of its runs. */
        UNRELIABLE
    }

    record Post(long id, Behaviour behaviour) implements Command<Line> {}

    record Added(long id) implements Command<Line> {}

    record Gated(long id) implements Command<Line> {}

    /** A command whose handler returns only after it was abandoned, or never. */
    record Hang(long id) implements Command<Line> {}

    /** Only a schedule runs this command, which sends some {@link Receipt}s. */
    record Remind(long nonce) implements Command<Void> {}

    /** The command of a repeating job. */
    record Beat() implements Command<Void> {}

    /** @param position 0 or less for the reminders of a line */
    record Receipt(long position, long nonce) {}

    /** A query like {@link Hang}. */
    record Stall() implements Query<Line> {}

    record Last() implements Query<Line> {}

    record All() implements Query<List<Line>> {}

    @SuppressWarnings("serial") // sent as JSON
    static final class Declined extends RuntimeException {
        /** The last line that the handler saw. */
        final Line seen;

        Declined(Line seen) {
            super("Declined.");
            this.seen = seen;
        }
    }

    static final class OrdinaryState {
        final List<Line> lines = new ArrayList<>();

        Line last() {
            return lines.isEmpty() ? Line.START : lines.get(lines.size() - 1);
        }

        Line post(Post post) {
            lines.add(last().next(post.id(), post.id(), 0));
            return last();
        }
    }

    static final Handlers<OrdinaryState, OrdinaryState> ORDINARY_HANDLERS = ORDINARY.onHeap(OrdinaryState::new)
            .onCommand(Post.class, OrdinaryState::post)
            .onQuery(Last.class, (state, query) -> state.last())
            .onQuery(All.class, (state, query) -> state.lines);

    private static Service named(String name) {
        return Service.named(name)
                .command("post", Post.class)
                .query("last", Last.class)
                .query("all", All.class)
                .error("declined", Declined.class);
    }
}
