package dev.pando.applications;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.ConcurrentQueryable;
import dev.pando.QueryType;
import dev.pando.StateMachine;
import dev.pando.applications.Request.Audit;
import dev.pando.applications.Result.Totals;
import dev.pando.json.JsonCodec;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The ledger as objects on the heap. Commands, results and snapshots are JSON, written by the default mapper. */
final class HeapLedger implements StateMachine<Request, Result>, ConcurrentQueryable<Audit, Totals>, Rules.Postings {
    private static final QueryType<Audit, Totals> AUDITS =
            new QueryType<>(JsonCodec.of(Audit.class), JsonCodec.of(Totals.class));
    private static final Codec<State> STATES = JsonCodec.of(State.class);
    private static final Types TYPES = Types.of(JsonCodec.of(Request.class), JsonCodec.of(Result.class), AUDITS);

    static final Application APPLICATION = Application.onHeap(TYPES, HeapLedger::new);

    record State(List<Posting> postings) {}

    private final Rules rules;
    private final List<Posting> postings = new ArrayList<>();
    private final Map<String, Posting> lastByAccount = new HashMap<>();

    private HeapLedger(Rules rules) {
        this.rules = rules;
    }

    @Override
    public Result apply(CommandContext context, Request command) {
        return rules.apply(context, command, this);
    }

    @Override
    public Optional<Posting> last(String account) {
        return Optional.ofNullable(lastByAccount.get(account));
    }

    @Override
    public void add(Posting posting) {
        postings.add(posting);
        lastByAccount.put(posting.account(), posting);
    }

    @Override
    public Result query(Request query) {
        return scan((Audit) query, postings);
    }

    @Override
    public QueryType<Audit, Totals> queryType() {
        return AUDITS;
    }

    @Override
    public Read<Totals> beginRead(Audit audit) {
        List<Posting> pinned = List.copyOf(postings);
        return () -> scan(audit, pinned);
    }

    private Totals scan(Audit audit, List<Posting> rows) {
        try (Tally tally = new Tally(audit, rules.work())) {
            for (int pass = 1; pass <= audit.passes(); pass++) {
                tally.enter(pass);
                if (Thread.interrupted()) {
                    throw new IllegalStateException("The audit was interrupted.");
                }
                rows.stream()
                        .filter(row -> row.account().startsWith(audit.prefix()))
                        .forEach(row -> tally.add(row.account(), row.amount(), row.note()));
            }
            return tally.totals();
        }
    }

    @Override
    public Optional<View> view() {
        State state = new State(List.copyOf(postings));
        return Optional.of(out -> {
            rules.work().onSnapshot();
            out.write(STATES.encode(state));
        });
    }

    @Override
    public void snapshot(OutputStream out) throws IOException {
        out.write(STATES.encode(new State(postings)));
    }

    @Override
    public void restore(InputStream in) throws IOException {
        postings.clear();
        lastByAccount.clear();
        STATES.decode(in.readAllBytes()).postings().forEach(this::add);
    }
}
