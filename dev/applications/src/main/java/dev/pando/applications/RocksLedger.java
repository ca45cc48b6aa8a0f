package dev.pando.applications;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.CommandContext;
import dev.pando.MachineContext;
import dev.pando.applications.Request.Audit;
import dev.pando.applications.Result.Totals;
import dev.pando.rocksdb.RocksBatch;
import dev.pando.rocksdb.RocksReader;
import dev.pando.rocksdb.RocksStateMachine;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.FlushJobInfo;
import org.rocksdb.RocksDB;

/** The ledger in RocksDB. The default family holds all postings, and a second family the last one of each account. */
final class RocksLedger extends RocksStateMachine<Request, Result, Audit, Totals> {
    static final Application APPLICATION = Application.inDirectory(
            TextCodecs.TYPES, (context, rules) -> new RocksLedger(context, rules, new SlowFlush(rules.work())));

    private static final String LAST = "last";

    static {
        RocksDB.loadLibrary(); // SlowFlush is a native object, and is created before the database
    }

    private final Rules rules;
    private final SlowFlush slowFlush;

    private RocksLedger(MachineContext context, Rules rules, SlowFlush slowFlush) {
        super(context, TextCodecs.AUDITS, (family, options) -> options.setListeners(List.of(slowFlush)), LAST);
        this.rules = rules;
        this.slowFlush = slowFlush;
    }

    @Override
    protected Result apply(CommandContext context, Request command, RocksBatch batch) {
        return rules.apply(context, command, new BatchPostings(batch));
    }

    @Override
    public Result query(Request query) {
        return Objects.requireNonNull(read((Audit) query));
    }

    @Override
    protected Totals read(Audit audit, RocksReader reader) {
        try (Tally tally = new Tally(audit, rules.work())) {
            for (int pass = 1; pass <= audit.passes(); pass++) {
                tally.enter(pass);
                reader.scanPrefix(audit.prefix().getBytes(UTF_8))
                        .map(entry -> TextCodecs.POSTINGS.decode(entry.getValue()))
                        .forEach(row -> tally.add(row.account(), row.amount(), row.note()));
            }
            return tally.totals();
        }
    }

    @Override
    public void close() {
        super.close();
        slowFlush.close();
    }

    private record BatchPostings(RocksBatch batch) implements Rules.Postings {
        @Override
        public Optional<Posting> last(String account) {
            byte[] row = batch.family(LAST).get(account.getBytes(UTF_8));
            return Optional.ofNullable(row).map(TextCodecs.POSTINGS::decode);
        }

        @Override
        public void add(Posting posting) {
            byte[] row = TextCodecs.POSTINGS.encode(posting);
            batch.put("%s/%016x".formatted(posting.account(), posting.index()).getBytes(UTF_8), row);
            batch.family(LAST).put(posting.account().getBytes(UTF_8), row);
        }
    }

    /** A checkpoint waits for RocksDB to flush its memtables, so a slow flush makes a slow snapshot. */
    private static final class SlowFlush extends AbstractEventListener {
        private final Work work;

        SlowFlush(Work work) {
            super(EnabledEventCallback.ON_FLUSH_BEGIN);
            this.work = work;
        }

        @Override
        public void onFlushBegin(RocksDB db, FlushJobInfo flush) {
            work.onSnapshot();
        }
    }
}
